#include "daemon/app/commands/discover/server_settings.hpp"

#include <algorithm>
#include <ranges>

#include "daemon/app/commands/discover/addresses.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::discover {
namespace {

constexpr std::size_t kMaxArgumentsSearched = 200;
constexpr std::size_t kMaxSettingItems = 200;

bool is_configuration_name(std::string_view path) {
  constexpr std::string_view kEndings[] = {".cnf", ".conf", ".cfg", ".hcl", ".json", ".yaml", ".yml"};
  return std::ranges::any_of(kEndings, [path](std::string_view ending) { return path.ends_with(ending); });
}

std::string_view without_leading(std::string_view text, std::string_view characters) {
  return text.substr(std::min(text.find_first_not_of(characters), text.size()));
}

/// What follows the key in "key = value", "key: value" or "--key=value".
std::optional<std::string_view> after_key(std::string_view line, std::string_view key) {
  line = without_leading(line, "-");
  for (auto at = line.find(key); !key.empty() && at != std::string_view::npos; at = line.find(key, at + 1)) {
    const auto rest = line.substr(at + key.size());
    const bool begins_word = at == 0 || std::string_view(" \t{,").contains(line[at - 1]);
    const auto value = without_leading(rest, " \t=:");
    if (begins_word && (rest.empty() || value != rest)) return value;
  }
  return std::nullopt;
}

}  // namespace

ServerSettings::ServerSettings(const Process& process, HostFiles& files, std::string_view usual_paths) {
  for (const auto& argument : process.args | std::views::take(kMaxArgumentsSearched)) {
    lines_.push_back(argument);
    add_path(process, argument.substr(argument.find('=') + 1), files);
  }
  if (has_any("--no-defaults|--defaults-file") && !has_any("!includedir")) return;
  for (const auto path : split(usual_paths, '|')) add_path(process, std::string(path), files);
}

void ServerSettings::add_path(const Process& process, const std::string& path, HostFiles& files) {
  if (is_configuration_name(path)) {
    add_text(files.read(process, path).value_or(""));
  } else if (path.ends_with(".d") || path.ends_with(".d/")) {
    for (const auto& name : files.list(process, path)) {
      if (is_configuration_name(name)) add_path(process, path + "/" + name, files);
    }
  }
}

void ServerSettings::add_text(std::string_view text) {
  for (const auto line : split(text, '\n')) {
    const auto setting = trim(line.substr(0, line.find('#')));
    if (setting.empty() || setting.starts_with("//") || setting.starts_with(';')) continue;
    // YAML, HCL and JSON allow quotes around keys and values.
    std::erase_if(lines_.emplace_back(setting), [](char c) { return c == '"' || c == '\''; });
  }
}

bool ServerSettings::has_any(std::string_view signs) const {
  return std::ranges::any_of(split(signs, '|'), [this](std::string_view sign) {
    return !sign.empty() &&
           std::ranges::any_of(lines_, [sign](const std::string& line) { return line.contains(sign); });
  });
}

std::string ServerSettings::value_at(std::size_t line, std::string_view rest) const {
  constexpr std::size_t kLongestValue = 8192;
  std::string value(rest.substr(0, kLongestValue));
  const bool is_flag = lines_[line].starts_with('-');
  while (++line < lines_.size() && value.size() < kLongestValue) {
    const auto& next = lines_[line];
    const bool is_open = std::ranges::count(value, '[') > std::ranges::count(value, ']');
    if (!is_open && (is_flag ? !value.empty() : !rest.empty() || !next.starts_with("- "))) break;
    value.append(",").append(without_leading(next, "- ").substr(0, kLongestValue));
  }

  // Other settings may follow on the same line. Brackets also enclose IPv6 addresses.
  int depth = 0;
  for (std::size_t i = 0; value.starts_with('[') && i < value.size(); ++i) {
    if (value[i] == '[') ++depth;
    if (value[i] != ']' || --depth > 0) continue;
    if (value[i + 1] != ':') return value.substr(1, i - 1);
  }
  return value.substr(0, value.find_first_of("?}"));
}

std::vector<std::string> ServerSettings::items(std::string_view keys) const {
  std::vector<std::string> out;
  for (const auto key : split(keys, '|')) {
    for (std::size_t i = 0; i < lines_.size() && out.size() < kMaxSettingItems; ++i) {
      const auto rest = after_key(lines_[i], key);
      if (!rest) continue;
      const auto value = value_at(i, *rest);
      for (const auto item : split(value, ',')) out.emplace_back(trim(item));
    }
  }
  out.resize(std::min(out.size(), kMaxSettingItems));
  return out;
}

std::vector<std::uint16_t> ServerSettings::ports(std::string_view keys) const {
  std::vector<std::uint16_t> out;
  for (const std::string_view item : items(keys)) {
    if (const auto port = read_port(item.substr(item.rfind(':') + 1))) out.push_back(*port);
  }
  return out;
}

std::vector<std::string> ServerSettings::hosts(std::string_view keys) const {
  std::vector<std::string> out;
  for (auto item : items(keys)) {
    if (const auto scheme = item.find("://"); scheme != std::string::npos) item.erase(0, scheme + 3);
    // Consul's "provider=aws secret_access_key=..." is no address.
    if (item.contains(' ')) continue;
    if (const auto url = read_url("tcp://" + item.substr(item.rfind('@') + 1)))
      out.push_back(url->place.host);
  }
  return out;
}

}  // namespace qw::discover
