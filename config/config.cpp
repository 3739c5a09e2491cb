#include "config/config.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "config/cause_fields.hpp"
#include "config/derived_meshes.hpp"
#include "config/document.hpp"
#include "config/file_fields.hpp"
#include "config/files.hpp"
#include "config/mapping_keys.hpp"
#include "config/reader.hpp"
#include "config/target_files.hpp"
#include "config/target_reader.hpp"
#include "config/target_template.hpp"
#include "config/tuning_fields.hpp"

namespace qw::config {
namespace {

// Reads a configuration file and its target files.
class FileReader {
 public:
  /// `known_files`: use these target files instead of reading them; may be null.
  FileReader(const std::string& file, std::span<const Kind> kinds, Secrets secrets,
             const std::vector<TargetFile>* known_files = nullptr)
      : reading_(file, secrets), known_files_(known_files) {
    config_.file = file;
    defaults_->secrets = secrets;
    defaults_->kinds.assign(kinds.begin(), kinds.end());
  }

  Loaded read(std::string_view text) {
    config_.text = std::make_shared<const std::string>(text);
    const auto document = std::make_shared<Document>();
    if (parse_document(text, *document, reading_.problems)) read_root(document);
    return finish();
  }
  Loaded refuse(std::string_view problem) {
    reading_.problems.add({}, "", problem);
    return finish();
  }

 private:
  Loaded finish() {
    std::ranges::move(reading_.files, std::back_inserter(config_.secrets));
    auto problems = reading_.problems.take();
    std::ranges::move(problems_elsewhere_, std::back_inserter(problems));
    return {.config = std::move(config_), .problems = std::move(problems)};
  }

  void read_root(const std::shared_ptr<const Document>& document) {
    if (document->root() == nullptr)
      return reading_.problems.add({}, "", "the file is empty; write 'targets: []' to run without targets");
    Reader root(reading_, document->root(), "");
    read_hosts(root, config_.causes);
    root.object("defaults", kDefaultsDoc,
                [this](Fields& fields) { read_defaults(static_cast<Reader&>(fields)); });
    defaults_->period = {.interval = config_.default_interval, .timeout = config_.default_timeout};
    defaults_->hosts = config_.causes.hosts;
    if (!root.has("targets") && !root.has("target_files")) root.missing("targets");
    const Node* targets = root.value("targets");
    std::vector<std::string> patterns;
    root.optional("target_files", &patterns, kTargetFilesDoc);
    alerting_fields(root, config_.alerting);
    reflector_fields(root, config_.reflector);
    rules_fields(root, config_.rules);
    journal_fields(root, config_.journal);
    recording_fields(root, config_.recording);
    placement_fields(root, config_.placement);
    metrics_field(root, config_);
    root.finish();
    read_targets(reading_, document, targets);
    for (const auto& file : known_files_ != nullptr ? *known_files_ : find_target_files(root, patterns))
      read_target_file(file);
    derived_meshes_.complete(config_.targets);
  }

  void read_defaults(Reader& fields) {
    CommonFields defaults;
    const auto before = reading_.problems.count();
    defaults_fields(fields, defaults);
    const Period period = read_period(fields, defaults, {config_.default_interval, config_.default_timeout});
    defaults_->thresholds = default_threshold_fields(fields);
    config_.default_tuning = share(
        {.labels = {}, .thresholds = defaults_->thresholds, .consumers = {}, .hosts = config_.causes.hosts});
    // Wrong defaults are one problem; the targets are then checked against ours.
    if (reading_.problems.count() != before) return;
    config_.default_interval = period.interval;
    config_.default_timeout = period.timeout;
  }

  std::vector<TargetFile> find_target_files(Reader& root, const std::vector<std::string>& patterns) {
    std::vector<TargetFile> out;
    const auto problem = [&](const std::string& text) {
      reading_.problems.add(root.value("target_files")->place, "target_files", text);
    };
    // Two patterns may match one file, and a pattern may match the configuration file itself.
    const auto identity = [](const std::string& path) {
      const auto stamp = stamp_of(path);
      return std::pair(stamp.device, stamp.inode);
    };
    std::set seen{identity(config_.file)};
    std::size_t bytes = 0;
    for (const auto& pattern : patterns) {
      const auto paths = match_target_files(pattern, config_.file);
      if (!paths) {
        problem(paths.error().message());
        continue;
      }
      if (paths->empty()) config_.unmatched_target_files.push_back(pattern);
      for (const auto& path : *paths) {
        auto text = read_text_file(path, kMaxText);
        if (!text) {
          problem(text.error().message());
        } else if (seen.insert(identity(path)).second) {
          bytes += text->size();
          if (bytes > kMaxTargetFileBytes) {
            problem(fmt::format(
                "the files are larger than {} MiB together; divide the targets among several daemons",
                kMaxTargetFileBytes >> 20U));
            return {};
          }
          out.push_back({.path = path, .text = std::make_shared<const std::string>(std::move(*text))});
        }
      }
    }
    return out;
  }

  void read_target_file(const TargetFile& file) {
    if (target_file_values_ > kMaxTargetFileValues) return;
    config_.target_files.push_back(file);
    Reading reading(file.path, reading_.secrets);
    const auto document = std::make_shared<Document>();
    if (parse_document(*file.text, *document, reading.problems)) {
      const Node* node = document->root();
      target_file_values_ += document->size();
      if (target_file_values_ > kMaxTargetFileValues) {
        reading.problems.add({}, "",
                             fmt::format("the target files have more than {} values together; divide the "
                                         "targets among several daemons",
                                         kMaxTargetFileValues));
      } else if (node == nullptr) {
        // A file that was truncated by mistake must not end the monitoring of a team's targets in silence.
        reading.problems.add({}, "", "the file is empty; write 'targets: []' if it has no targets");
      } else if (node->kind == Node::Kind::list) {
        reading.problems.add(node->place, "",
                             "expected a mapping, got a list; put 'targets:' above the list");
      } else {
        Reader root(reading, node, "");
        if (!root.has("targets")) root.missing("targets");
        read_targets(reading, document, root.value("targets"));
        root.finish();
      }
    }
    std::ranges::move(reading.files, std::back_inserter(config_.secrets));
    std::ranges::move(reading.problems.take(), std::back_inserter(problems_elsewhere_));
  }

  void read_targets(Reading& reading, const std::shared_ptr<const Document>& document, const Node* list) {
    if (list == nullptr) return;
    if (list->kind != Node::Kind::list)
      reading.problems.add(list->place, "targets", expected("a list", *list));
    for (std::size_t i = 0; const Node* entry : list->items) {
      const TargetDefinition definition{.file = reading.file,
                                        .path = join_path("targets", i++),
                                        .defaults = defaults_,
                                        .node = entry,
                                        .document = document};
      const bool grouped = is_template(*entry);
      auto target = grouped ? read_template(reading, definition) : read_target(reading, definition);
      if (!target) continue;
      check_unique(reading, definition, target->common);
      if (target->common.tuning) check_scrape_labels(reading, definition, *target->common.tuning);
      if (!grouped) derived_meshes_.note(reading, definition, target->common, config_.targets.size());
      (grouped ? config_.templates : config_.targets).push_back(std::move(*target));
    }
  }

  void check_unique(Reading& reading, const TargetDefinition& definition, const TargetCommon& common) {
    if (common.system.empty() || common.name.empty()) return;
    const auto [first, is_new] =
        names_.try_emplace({common.system, common.name}, reading.file, definition.node->place.line);
    if (is_new) return;
    const auto& [file, line] = first->second;
    reading.problems.add(std::ranges::find(definition.node->entries, "name", &Entry::key)->value->place,
                         join_path(definition.path, "name"),
                         fmt::format("another {} target with this name is defined on line {}{}",
                                     common.system, line, file == reading.file ? "" : " of " + file));
  }

  // Prometheus would rename the target's label to exported_NAME, and its alerts would differ from ours.
  // The group label would replace it.
  void check_scrape_labels(Reading& reading, const TargetDefinition& definition, const Tuning& tuning) {
    const auto check = [&](const Labels& labels) {
      for (const auto& [name, value] : labels) {
        const bool is_group_label = name == config_.alerting.group_label;
        if ((!config_.rules.scrape_labels.contains(name) && !is_group_label) || is_reserved_label(name))
          continue;
        if (!clashing_labels_.insert(name).second) continue;
        const std::string_view clash =
            is_group_label ? "names an alert's fault; rename it, or set alerting.group_label to another name"
                           : "is also in rules.scrape_labels; choose another name";
        reading.problems.add(definition.node->place, definition.path,
                             fmt::format("the label {} {}", quote(name), clash));
      }
    };
    check(tuning.labels);
    for (const auto& entry : tuning.consumers) check(entry.labels);
  }

  Reading reading_;
  const std::vector<TargetFile>* known_files_;
  std::size_t target_file_values_ = 0;
  std::vector<Problem> problems_elsewhere_;  // in target files
  Config config_;
  DerivedMeshes derived_meshes_;
  std::shared_ptr<TargetDefaults> defaults_ = std::make_shared<TargetDefaults>();
  std::set<std::string> clashing_labels_;  // each is reported for the first target that has it
  // The file and line of each target, by system and name.
  std::map<std::pair<std::string, std::string>, std::pair<std::string, std::size_t>> names_;
};

}  // namespace

void metrics_field(Fields& fields, Config& config) {
  fields.optional("metrics", Choice{&config.metrics, {"all", "essential"}},
                  "With `essential`, `/metrics` has only what the shipped rules and dashboards use. In a "
                  "mesh, only one peer has a histogram, and most states and packet counters of the others "
                  "are omitted while they are 0, as are TCP peers without retransmissions. The daemon's own "
                  "rules, pages and query API keep all series.");
}

Loaded load_file(const std::string& file, std::span<const Kind> kinds, Secrets secrets) {
  FileReader reader(file, kinds, secrets);
  const auto text = read_text_file(file, kMaxText);
  return text ? reader.read(*text) : reader.refuse(text.error().message());
}

Loaded load_text(std::string_view text, const std::string& file, std::span<const Kind> kinds,
                 Secrets secrets) {
  return FileReader(file, kinds, secrets).read(text);
}

Loaded load_again(const std::string& text, const std::string& file,
                  const std::vector<TargetFile>& target_files, std::span<const Kind> kinds) {
  return FileReader(file, kinds, Secrets::read, &target_files).read(text);
}

}  // namespace qw::config
