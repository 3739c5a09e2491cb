#pragma once
#include <any>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "config/addresses.hpp"
#include "config/alerting.hpp"
#include "config/causes.hpp"
#include "config/fields.hpp"
#include "config/files.hpp"
#include "config/journal.hpp"
#include "config/placement.hpp"
#include "config/recording.hpp"
#include "config/reflector.hpp"
#include "config/rules.hpp"
#include "config/system_alias.hpp"
#include "daemon/core/base/error.hpp"

namespace qw {
struct Pod;
struct Tuning;
}  // namespace qw

/// The configuration file as a whole. This folder knows no system: the kinds of target come in as a table.
namespace qw::config {

struct TargetDefinition;

/// One problem, printed as `file:line:column: path: text` ("quorumwatch.yml:5:18: targets[0].members: ...").
struct Problem {
  std::string file;
  std::size_t line = 0;  ///< 1-based; 0: the file as a whole
  std::size_t column = 0;
  std::string path;
  std::string text;
  std::string print() const;
};

struct TargetCommon {
  std::string system;
  std::string name;
  Nanoseconds interval{};
  Nanoseconds timeout{};
  bool one_node = false;  ///< asked by one of the daemons of `placement` at a time, not by each
  std::map<std::string, std::string> labels = {};  ///< added to every series of the target
  /// `labels`, `thresholds` and `consumers` merged with the defaults; null if none is set. Not part of the
  /// fingerprint, so a change keeps the target's history.
  std::shared_ptr<const Tuning> tuning = nullptr;
};

/// A kind of target: `system: etcd`. `read` declares the kind's own fields and returns what a probe is made
/// from later.
struct Kind {
  std::string_view system;
  std::string_view summary;
  std::function<std::any(Fields&)> read;
  std::span<const SystemAlias> aliases = {};
  std::string host = {};  ///< the `host` label of all series of such a target; empty: none
};

/// A target with other addresses.
struct FoundPlan {
  std::any plan;
  std::set<std::uint16_t> ports;
  std::string problems;  ///< each with its place; the plan is usable only when this is empty
  std::shared_ptr<const std::vector<Pod>> pods = nullptr;  ///< as in TargetConfig
};

struct TargetConfig {
  TargetCommon common;
  std::any plan;                       ///< what Kind::read returned
  std::uint64_t fingerprint;           ///< equal when nothing about this target changed in the file
  std::set<std::uint16_t> ports = {};  ///< TCP ports at which its members are asked
  /// Where the addresses are found that do not stand in the file; empty: all of them do. Until somebody
  /// looks, the plan knows the fixed ones.
  std::vector<AddressSources> sources = {};
  std::uint64_t members_fingerprint = 0;  ///< equal when the addresses that were found are the same
  std::uint64_t secrets_fingerprint = 0;  ///< equal when its passwords, certificates and keys are the same
  /// What the target is when these addresses were found. Reads secrets again: not on the loop.
  std::function<FoundPlan(const Found&)> read_with = {};
  std::string where = {};  ///< Fields::where() of `tls`, whose files are loaded when the probe is made
  /// The Pods that members are named after. Null if the target does not use Kubernetes discovery.
  std::shared_ptr<const std::vector<Pod>> pods = nullptr;
  std::shared_ptr<const TargetDefinition> definition = nullptr;  ///< the entry that the target was read from
  std::string group = {};  ///< the value of the `group_by` label; empty if the target was not discovered
};

/// A file that `target_files` matched, as it was read.
struct TargetFile {
  std::string path;
  std::shared_ptr<const std::string> text;
};

struct Config {
  std::string file;  ///< empty: no file was given
  /// What the file said, so that it can be read once more when a secret is renewed; null: there is no file.
  std::shared_ptr<const std::string> text = nullptr;
  std::vector<FileRead> secrets = {};  ///< the files that it names for passwords, certificates and keys
  Nanoseconds default_interval = std::chrono::seconds(5);
  Nanoseconds default_timeout = std::chrono::seconds(2);
  std::vector<TargetConfig> targets;
  AlertingOptions alerting;
  ReflectorOptions reflector;
  RulesOptions rules;
  JournalOptions journal;
  RecordingOptions recording;
  PlacementOptions placement;
  std::shared_ptr<const Tuning> default_tuning = nullptr;  ///< `defaults.thresholds`; null if not set
  CausesOptions causes = {};
  /// The entries with `group_by`. They are not probed: discovery adds one target per group to `targets`.
  std::vector<TargetConfig> templates = {};
  std::vector<TargetFile> target_files = {};
  std::vector<std::string> unmatched_target_files = {};  ///< patterns that match no file
  std::string metrics = "all";                           ///< or "essential"
};

/// Declares the key `metrics`.
void metrics_field(Fields& fields, Config& config);

struct Loaded {
  Config config;
  std::vector<Problem> problems;  ///< config is usable only when this is empty
};

/// Reads and checks a whole file; every problem at once, in order of line.
Loaded load_file(const std::string& file, std::span<const Kind> kinds, Secrets secrets = Secrets::read);
/// The same for text that is already there; `file` names it in problems and is what relative paths refer to.
Loaded load_text(std::string_view text, const std::string& file, std::span<const Kind> kinds,
                 Secrets secrets = Secrets::read);

/// The configuration reference as Markdown: every key with its type, default and sentence.
std::string print_reference(std::span<const Kind> kinds);

}  // namespace qw::config
