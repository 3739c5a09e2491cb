#include <fmt/format.h>
#include <fmt/ranges.h>

#include <functional>
#include <map>

#include "config/cause_fields.hpp"
#include "config/config.hpp"
#include "config/file_fields.hpp"
#include "config/target_files.hpp"
#include "config/tls.hpp"
#include "config/tuning_fields.hpp"
#include "daemon/core/base/duration.hpp"

namespace qw::config {
namespace {

// In words; what a key holds before anything is read is its default.
struct Description {
  std::string type;
  std::string initial;
};

std::string code(std::string_view text) {
  return fmt::format("`{}`", text);
}

struct Describe {
  Description operator()(const bool* v) const { return {"boolean", code(*v ? "true" : "false")}; }
  Description operator()(const std::uint64_t* v) const { return {"integer", code(fmt::to_string(*v))}; }
  Description operator()(const double* v) const { return {"number", code(fmt::to_string(*v))}; }
  Description operator()(const std::string* v) const { return {"string", v->empty() ? "" : code(*v)}; }
  Description operator()(const Nanoseconds* v) const { return {"duration", code(format_duration(*v))}; }
  Description operator()(const SecretFile*) const { return {"secret", ""}; }
  Description operator()(const Path* v) const { return {"file", v->value.empty() ? "" : code(v->value)}; }
  Description operator()(const std::vector<std::string>* v) const {
    return {"list of strings", v->empty() ? "" : code(fmt::format("[{}]", fmt::join(*v, ", ")))};
  }
  Description operator()(const std::vector<Path>*) const { return {"list of files", ""}; }
  Description operator()(const std::map<std::string, std::string>*) const {
    return {"mapping of strings", ""};
  }
  Description operator()(const Choice& v) const {
    return {fmt::format("one of `{}`", fmt::join(v.allowed, "`, `")), v.value->empty() ? "" : code(*v.value)};
  }
  template <class T>
  Description operator()(std::optional<T>* v) const {
    T holder{};
    Description description = Describe{}(&holder);
    description.initial = *v ? Describe{}(&**v).initial : "";
    return description;
  }
};

// A bar would end the cell.
std::string cell(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    if (c == '|') escaped += '\\';
    escaped += c == '\n' ? ' ' : c;
  }
  return escaped;
}

constexpr std::string_view kTlsHeading = "TLS";

// Prints the fields that are declared to it as the rows of one table. The keys of `tls` are the same
// everywhere, so they are listed only with `with_tls`.
class Describer final : public Fields {
 public:
  Describer(std::string& out, std::string prefix, bool with_tls = false)
      : out_(out), prefix_(std::move(prefix)), with_tls_(with_tls) {}

  void required(std::string_view key, FieldRef value, std::string_view doc) override {
    row(key, std::visit(Describe{}, value).type, "required", doc);
  }
  void optional(std::string_view key, FieldRef value, std::string_view doc) override {
    const Description description = std::visit(Describe{}, value);
    row(key, description.type, description.initial, doc);
  }
  bool object(std::string_view key, std::string_view doc,
              const std::function<void(Fields&)>& fields) override {
    row(key, "mapping", "", doc);
    Describer inner(out_, fmt::format("{}{}.", prefix_, key), with_tls_);
    fields(inner);
    return false;
  }
  bool optional_object(std::string_view key, std::string_view doc,
                       const std::function<void(Fields&)>& fields) override {
    if (!with_tls_ && key == "tls") {
      row(key, "boolean or mapping", "", fmt::format("Enables TLS. See \"{}\".", kTlsHeading));
      return false;
    }
    std::string keys;
    Describer inner(keys, fmt::format("{}{}.", prefix_, key), with_tls_);
    fields(inner);
    row(key, keys.empty() ? "boolean" : "boolean or mapping", "`false`", doc);
    out_ += keys;
    return false;
  }
  void list(std::string_view key, std::string_view doc, const std::function<void(Fields&)>& fields) override {
    row(key, "list of mappings", "", doc);
    Describer inner(out_, fmt::format("{}{}[].", prefix_, key), with_tls_);
    fields(inner);
  }
  bool addresses(std::string_view key, std::vector<std::string>*, const AddressRule& rule,
                 std::string_view doc) override {
    row(key, "addresses", rule.required ? "required" : "", doc);
    return false;
  }
  void check(std::string_view, bool, std::string_view) override {}

  void header() { out_ += "| Key | Type | Default | Description |\n|---|---|---|---|\n"; }

 private:
  void row(std::string_view key, std::string_view type, std::string_view initial, std::string_view doc) {
    out_ += fmt::format("| `{}{}` | {} | {} | {} |\n", prefix_, key, cell(type), cell(initial), cell(doc));
  }

  std::string& out_;
  std::string prefix_;
  bool with_tls_;
};

constexpr std::string_view kIntroduction = R"(# Configuration reference

Unknown keys are rejected. `quorumwatch check FILE` validates a configuration.

* A *duration* has a unit: `250ms`, `5s`, `1m30s`, `2h`, `7d`. Forms such as `30 s`, `0.5s` and `1 min` also work.
* A relative *file* path is resolved against the configuration file. The file must exist when the configuration is loaded.
* A *secret* is never written in the configuration file. The value is a file path, `env:NAME` for an environment variable, or
  `credential:NAME` for a file in `$CREDENTIALS_DIRECTORY` (`LoadCredential=` in the systemd unit). If a file name starts with
  `env:` or `credential:`, prefix it with `./`. Trailing line breaks are removed. The maximum size is 64 KiB.
* When the file of a secret, certificate, key or CA changes, the new content is used within 5s, without a reload, and the target
  keeps its history. If the new content is unusable (partly written, or a key that does not match its certificate), the old
  content stays in use and the reason is logged. systemd updates credentials only when the service restarts.
* *Addresses* are a list of strings, or a mapping that configures discovery: see "Address discovery" below. A target has at
  most 64 addresses (`clocks`: 256, `nodes`: 10,000).
* A single string is accepted in place of a list. Anchors, aliases and merge keys (`<<`) are supported. Tags, duplicate keys and
  multiple documents are rejected. The file is limited to 4 MiB, 200,000 values and 32 levels of nesting.

)";

constexpr std::string_view kSourcesDoc =
    R"(A key of type *addresses* accepts a mapping in place of the list, for example
`members: {files: ["members/etcd-*.yml"], dns: ["_etcd-client._tcp.etcd.example"]}`.

Discovered addresses are sorted and deduplicated. A change takes effect at the target's next probe round, without a reload, and the
target keeps its counters and history. If a file is missing or invalid, or a name does not resolve, the last result stays in use,
`quorumwatch_members_discovery_failed` is 1, and the reason is logged. If the DNS servers do not respond, this is
reported after five minutes. If you delete one of several files that match a pattern, its
members are dropped; if you delete the last one, they stay. A file with an invalid address is rejected as a whole. The limits are 64
files per pattern, 1 MiB per file and 10,000 addresses in total, in addition to the limit per target.

`kubernetes` discovers Pods, and with `group_by` whole targets. The limits are 5000 Pods per selector and 500 targets per entry.
)";

}  // namespace

std::string print_reference(std::span<const Kind> kinds) {
  std::string out(kIntroduction);
  Describer describer(out, "");
  CommonFields defaults;
  defaults.interval = Config().default_interval;
  defaults.timeout = Config().default_timeout;

  out += "## The file\n\n";
  describer.header();
  describer.object("defaults", kDefaultsDoc, [&](Fields& fields) {
    defaults_fields(fields, defaults);
    default_threshold_fields(fields);
  });
  out += fmt::format("| `targets` | list of mappings | required | {} |\n", cell(kTargetsDoc));
  std::vector<std::string> target_files;
  describer.optional("target_files", &target_files, kTargetFilesDoc);

  AlertingOptions alerting;
  alerting_fields(describer, alerting);
  ReflectorOptions reflector;
  reflector_fields(describer, reflector);
  RulesOptions rules;
  rules_fields(describer, rules);
  out += fmt::format("| `hosts` | mapping of lists | | {} |\n", cell(kHostsDoc));
  JournalOptions journal;
  journal_fields(describer, journal);
  RecordingOptions recording;
  recording_fields(describer, recording);
  PlacementOptions placement;
  placement_fields(describer, placement);
  Config exported;
  metrics_field(describer, exported);

  out += "\n## Every target\n\n";
  describer.header();
  CommonFields common;
  target_fields(describer, common);
  tuning_fields(describer, {});

  out += fmt::format("\n## {}\n\n", kTlsHeading);
  Describer whole(out, "", /*with_tls=*/true);
  whole.header();
  TlsOptions tls;
  watched_tls_fields(whole, tls);

  out += fmt::format("\n## Address discovery\n\n{}\n", kSourcesDoc);
  describer.header();
  AddressSources sources;
  source_fields(describer, sources);

  for (const Kind& kind : kinds) {
    out += fmt::format("\n## system: {}\n\n{}\n\n", kind.system, kind.summary);
    describer.header();
    kind.read(describer);
  }
  return out;
}

}  // namespace qw::config
