#include "daemon/alerting/rules/seen_target.hpp"

#include <utility>

namespace qw::rules {
namespace {

std::shared_ptr<SeenTarget::Names> names_of(const Round& round) {
  auto names = std::make_shared<SeenTarget::Names>();
  if (round.layout) {
    // A histogram's sample names have suffixes.
    for (const auto& run : round.layout->runs()) {
      names->emplace(run.family->name);
      if (run.family->type != MetricType::histogram) continue;
      for (const auto* suffix : {"_bucket", "_sum", "_count"})
        names->insert(std::string(run.family->name) + suffix);
    }
    return names;
  }
  for (const auto& sample : round.samples) {
    names->insert(std::string(sample.series->family->name) + std::string(sample.series->suffix));
  }
  return names;
}

}  // namespace

SeenTarget::Update SeenTarget::observe(const Round& round, Millis now) {
  Update out;
  if (!watched_since || round.number == 1) {
    watched_since = now;
    out.reachability_changed = true;
  }
  auto seen = Coverage::of(round);
  out.reachability_changed = out.reachability_changed || seen.responded != coverage.responded ||
                             seen.unreachable != coverage.unreachable;
  out.changed = out.reachability_changed || seen != coverage;
  coverage = std::move(seen);
  if (layout && layout == round.layout) return out;
  auto now_there = names_of(round);
  if (round.success) {
    names = now_there;
  } else if (names) {
    // Rules that read the metrics missing from a failed round must still be evaluated.
    now_there->insert(names->begin(), names->end());
  }
  layout = round.layout;
  out.changed = true;
  out.names = std::move(now_there);
  return out;
}

void SeenTarget::share_names(std::shared_ptr<const Names>& common) {
  if (!names) return;
  if (common && *common == *names) names = common;
  common = names;
}

TargetHealth SeenTarget::health(const TargetId& id) const {
  return {.system = id.system,
          .target = id.name,
          .coverage = coverage,
          .names = names,
          .watched_since = watched_since};
}

}  // namespace qw::rules
