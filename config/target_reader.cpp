#include "config/target_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <string_view>
#include <utility>

#include "config/files.hpp"
#include "config/standard_target.hpp"
#include "config/tuning_fields.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::config {
namespace {

const Kind* find_kind(Reader& fields, const std::vector<Kind>& kinds, std::string_view system) {
  const auto found = std::ranges::find(kinds, system, &Kind::system);
  if (found != kinds.end()) return &*found;
  std::vector<std::string_view> systems;
  for (const Kind& kind : kinds) systems.push_back(kind.system);
  std::string text = fmt::format("unknown system {}", quote(system));
  if (const auto meant = nearest(system, systems)) text += fmt::format("; did you mean '{}'?", *meant);
  fields.check("system", false,
               fmt::format("{}{} known: {}", text, text.ends_with('?') ? "" : ";", fmt::join(systems, ", ")));
  return nullptr;
}

std::uint64_t fingerprint(const Node& node, const Period& period, const std::string& file) {
  Node probed = node;
  std::erase_if(probed.entries, [](const Entry& entry) {
    return std::ranges::find(kTuningKeys, entry.key) != kTuningKeys.end();
  });
  std::uint64_t hash = hash_node(probed);
  mix(hash, static_cast<std::uint64_t>(period.interval.count()));
  mix(hash, static_cast<std::uint64_t>(period.timeout.count()));
  // The same relative path means another file when the configuration is another file.
  mix(hash, stable_hash(resolve_path("", file)));
  return hash;
}

/// Reads the same entry again, with other addresses.
std::function<FoundPlan(const Found&)> reader_of(std::shared_ptr<const TargetDefinition> definition,
                                                 const Kind& kind) {
  return [definition = std::move(definition), read = kind.read](const Found& found) {
    Reading reading(definition->file, definition->defaults->secrets);
    reading.found = &found;
    const StandardTarget standard(definition->node, definition->defaults->kinds);
    Reader again(reading, standard.node(), definition->path);
    FoundPlan out{.plan = read(again), .ports = std::move(reading.ports), .problems = {}};
    for (const auto& problem : reading.problems.take())
      out.problems += (out.problems.empty() ? "" : "; ") + problem.print();
    return out;
  };
}

}  // namespace

// As in Prometheus, an inherited timeout is capped at the interval. An explicit timeout is validated.
Period read_period(Fields& fields, const CommonFields& common, Period inherited) {
  Period period{.interval = common.interval.value_or(inherited.interval)};
  // The timeout cannot be checked against an invalid interval.
  const bool comparable = period.interval >= kShortestInterval;
  fields.check("interval", comparable,
               fmt::format("must be at least {}", format_duration(kShortestInterval)));
  period.timeout =
      common.timeout.value_or(comparable ? std::min(inherited.timeout, period.interval) : inherited.timeout);
  fields.check("timeout", period.timeout >= kShortestTimeout,
               fmt::format("must be at least {}", format_duration(kShortestTimeout)));
  fields.check("timeout", !comparable || period.timeout <= period.interval,
               fmt::format("must not be longer than interval ({})", format_duration(period.interval)));
  return period;
}

std::optional<TargetConfig> read_target(Reading& reading, TargetDefinition definition) {
  reading.outside = 0;
  reading.ports.clear();
  reading.sources.clear();
  const StandardTarget standard(definition.node, definition.defaults->kinds);
  Reader fields(reading, standard.node(), definition.path);
  if (fields.node() == nullptr) return std::nullopt;

  const auto defaults = definition.defaults;
  CommonFields common;
  target_fields(fields, common);
  const Period period = read_period(fields, common, defaults->period);
  fields.check("name", is_target_name(common.name),
               "must be 1 to 128 of the characters a-z, A-Z, 0-9, '_', '.', ':' and '-'");
  const Kind* kind = find_kind(fields, defaults->kinds, common.system);

  TargetConfig target{.common = {.system = common.system,
                                 .name = common.name,
                                 .interval = period.interval,
                                 .timeout = period.timeout,
                                 .one_node = common.placement == kOneNode},
                      .plan = {},
                      .fingerprint = fingerprint(*fields.node(), period, definition.file)};
  auto tuning = tuning_fields(fields, defaults->thresholds);
  tuning.hosts = defaults->hosts;
  target.common.labels.insert(tuning.labels.begin(), tuning.labels.end());
  if (kind != nullptr && !kind->host.empty()) tuning.labels.set("host", kind->host);
  target.common.tuning = share(std::move(tuning));

  // The other keys of an unknown system cannot be checked.
  if (kind != nullptr) {
    target.plan = kind->read(fields);
  } else {
    for (const Entry& entry : fields.node()->entries) fields.value(entry.key);
  }
  fields.finish();

  target.secrets_fingerprint = reading.outside;
  target.where = fields.where("tls");
  target.ports = reading.ports;
  target.sources = reading.sources;
  if (target.sources.empty()) {
    definition.node = nullptr;
    definition.document = nullptr;
  }
  target.definition = std::make_shared<const TargetDefinition>(std::move(definition));
  if (!target.sources.empty()) target.read_with = reader_of(target.definition, *kind);
  return target;
}

}  // namespace qw::config
