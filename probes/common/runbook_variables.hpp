#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/model/labels.hpp"
#include "daemon/net/address.hpp"

namespace qw::probes {

/// Builds the `export NAME='value'` lines that a runbook page shows for one alert. The variables are listed
/// in dashboards/runbooks/VARIABLES.md; each system adds its own in ProbeKind::runbook_variables.
class RunbookVariables {
 public:
  /// A target's keys as written in the configuration file (config::WrittenTarget).
  using Keys = std::map<std::string, std::vector<std::string>, std::less<>>;
  using Addresses = std::vector<net::HostPort>;

  /// All arguments must outlive this object. `keys` is null if the alert has no configured target.
  RunbookVariables(std::string_view page, const Labels& alert_labels, const Keys* keys);

  /// Adds the variable if the page refers to it and the value is not empty.
  void add(std::string_view name, std::string_view value);
  /// Adds a variable that `tool` reads from its environment, if the page mentions that tool.
  void add_for_tool(std::string_view tool, std::string_view name, std::string_view value);
  std::string take() { return std::move(out_); }

  std::string_view label(std::string_view name) const { return labels_.get(name); }
  /// The alert's `member` or `peer` label, without a scheme; empty if it has neither.
  std::string_view member() const;
  std::string member_host() const;

  bool has_key(std::string_view key) const { return keys_ != nullptr && keys_->contains(key); }
  /// Empty if the key is not set.
  std::string_view value(std::string_view key) const;
  /// The addresses listed under `key`, without those discovered from files or DNS.
  Addresses addresses(std::string_view key, std::uint16_t default_port) const;

  static std::string join(const Addresses& all, std::string_view separator, std::string_view scheme = {});
  static std::string join_hosts(const Addresses& all, std::string_view separator);

 private:
  bool is_used(std::string_view name) const;
  void write(std::string_view name, std::string_view value);

  std::string_view page_;
  const Labels& labels_;
  const Keys* keys_;
  std::string out_;
};

}  // namespace qw::probes
