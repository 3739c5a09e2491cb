#pragma once
#include <string>
#include <vector>

#include "config/config.hpp"
#include "config/web.hpp"
#include "daemon/alerting/rules/rule_file.hpp"

namespace qw {

/// The contents of the files that the command line names.
struct Inputs {
  config::Config config;
  std::vector<rules::RuleGroup> rules;
  std::vector<std::string> idle_rules;  ///< entries of rules.files that load nothing
  config::WebConfig web;
  std::vector<config::Problem> problems;       ///< of all files; the rest is usable only when this is empty
  std::vector<config::Problem> warnings = {};  ///< of setting_warnings()
  std::vector<std::string> unreadable_rules = {};  ///< entries of rules.files that cannot be listed
};

/// Blocks. Without a configuration file this host is monitored; without a web configuration there are no
/// users and no TLS.
Inputs read_inputs(const std::string& config_file, const std::string& web_config_file,
                   config::Secrets secrets = config::Secrets::read);

}  // namespace qw
