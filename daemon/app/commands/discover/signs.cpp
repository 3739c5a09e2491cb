#include "daemon/app/commands/discover/signs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "daemon/core/base/text.hpp"

namespace qw::discover {
namespace {

constexpr std::size_t kMaxArgumentsSearched = 200;

bool is_configuration_name(std::string_view path) {
  constexpr std::string_view kEndings[] = {".conf", ".cfg", ".hcl", ".json", ".yaml", ".yml"};
  return std::ranges::any_of(kEndings, [path](std::string_view ending) { return path.ends_with(ending); });
}

}  // namespace

Signs::Signs(const Process& process, HostFiles& files) {
  for (const auto& argument : process.args | std::views::take(kMaxArgumentsSearched)) {
    lines_.push_back(argument);
    const auto path = argument.substr(argument.find('=') + 1);
    if (is_configuration_name(path)) {
      add_file(process, path, files);
    } else if (path.ends_with(".d")) {
      for (const auto& name : files.list(process, path)) {
        if (is_configuration_name(name)) add_file(process, fmt::format("{}/{}", path, name), files);
      }
    }
  }
}

void Signs::add_file(const Process& process, const std::string& path, HostFiles& files) {
  const auto text = files.read(process, path);
  if (!text) return;
  for (const auto line : split(*text, '\n')) {
    const auto setting = trim(line.substr(0, line.find('#')));
    if (setting.empty() || setting.starts_with("//")) continue;
    // YAML, HCL and JSON allow quotes around keys and values.
    std::erase_if(lines_.emplace_back(setting), [](char c) { return c == '"' || c == '\''; });
  }
}

bool Signs::has_any(std::string_view signs) const {
  return std::ranges::any_of(split(signs, '|'), [this](std::string_view sign) {
    return !sign.empty() &&
           std::ranges::any_of(lines_, [sign](const std::string& line) { return line.contains(sign); });
  });
}

}  // namespace qw::discover
