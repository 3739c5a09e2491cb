#include "daemon/app/inputs.hpp"

#include <cstdio>
#include <utility>

#include "config/document.hpp"
#include "daemon/alerting/loading/rule_files.hpp"
#include "daemon/app/default_config.hpp"
#include "daemon/app/settings/warnings.hpp"
#include "daemon/targets/target_plan.hpp"

namespace qw {
namespace {

config::Loaded load_standard_input(config::Secrets secrets) {
  // One byte more than the limit, so that the reader reports a text that is too long.
  std::string text(config::kMaxText + 1, '\0');
  text.resize(std::fread(text.data(), 1, text.size(), stdin));
  return config::load_text(text, "<stdin>", config_kinds(), secrets);
}

}  // namespace

Inputs read_inputs(const std::string& config_file, const std::string& web_config_file,
                   config::Secrets secrets) {
  Inputs out;
  const auto add = [&out](const std::vector<config::Problem>& problems) {
    out.problems.insert(out.problems.end(), problems.begin(), problems.end());
  };
  if (config_file.empty()) {
    out.config = default_config();
  } else {
    auto loaded = config_file == "-" ? load_standard_input(secrets)
                                     : config::load_file(config_file, config_kinds(), secrets);
    out.config = std::move(loaded.config);
    add(loaded.problems);
  }
  auto rules = load_rules(out.config);
  out.rules = std::move(rules.groups);
  out.idle_rules = std::move(rules.idle);
  out.unreadable_rules = std::move(rules.unreadable);
  add(rules.problems);
  if (!web_config_file.empty()) {
    auto loaded = config::load_web_file(web_config_file, secrets);
    out.web = std::move(loaded.config);
    add(loaded.problems);
  }
  if (out.problems.empty()) out.warnings = setting_warnings(out.config, out.rules);
  return out;
}

}  // namespace qw
