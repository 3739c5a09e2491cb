#pragma once
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "config/config.hpp"
#include "config/document.hpp"
#include "config/file_fields.hpp"
#include "config/reader.hpp"
#include "daemon/core/model/tuning.hpp"

/// Reads one entry of `targets`.
namespace qw::config {

struct Period {
  Nanoseconds interval{};
  Nanoseconds timeout{};
};

/// `interval` and `timeout` of a target or of `defaults`, on top of `inherited`.
Period read_period(Fields& fields, const CommonFields& common, Period inherited);

/// What the rest of the configuration contributes to each target.
struct TargetDefaults {
  Period period;
  Thresholds thresholds;
  std::shared_ptr<const HostNames> hosts;
  std::vector<Kind> kinds;
  Secrets secrets = Secrets::read;
};

/// Where a target is defined.
struct TargetDefinition {
  std::string file;
  std::string path;  ///< "targets[3]"
  std::shared_ptr<const TargetDefaults> defaults;
  /// Null in a target without discovery, which is never read again and so does not keep the document.
  const Node* node = nullptr;
  std::shared_ptr<const Document> document;
  std::shared_ptr<const std::deque<Node>> substituted = nullptr;  ///< the nodes that had `$(group)`
  bool files_per_group = false;  ///< of a template: the path of a secret or certificate has `$(group)`
};

/// Problems and the files that were read go to `reading`. Nothing if the entry is not a mapping.
std::optional<TargetConfig> read_target(Reading& reading, TargetDefinition definition);

}  // namespace qw::config
