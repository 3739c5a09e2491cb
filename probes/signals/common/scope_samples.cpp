#include "probes/signals/common/scope_samples.hpp"

#include <array>

namespace qw::signals {

void ScopeSamples::add_info(const MetricFamily& family, std::vector<Samples::Label> labels) {
  if (!scope_.empty()) labels.push_back({.name = "scope", .value = scope_});
  infos_.emplace_back(&family, std::move(labels));
}

void ScopeSamples::merge(const ScopeSamples& other) {
  if (infos_.empty()) infos_ = other.infos_;
  for (const auto& more : other.held_) {
    const auto same = std::ranges::find_if(held_, [&more](const Held& held) {
      return held.family == more.family && held.label.value == more.label.value;
    });
    if (same == held_.end()) {
      held_.push_back(more);
    } else {
      same->value = std::max(same->value, more.value);
    }
  }
}

bool ScopeSamples::drop_zeros(const MetricFamily& family) {
  const bool any = std::ranges::find(held_, &family, &Held::family) != held_.end();
  std::erase_if(held_, [&family](const Held& held) { return held.family == &family && held.value == 0; });
  return any;
}

void ScopeSamples::write(Samples& out) const {
  for (const auto& [family, value, label] : held_) {
    std::array<Samples::Label, 2> labels;
    std::size_t count = 0;
    if (!label.name.empty()) labels[count++] = label;
    if (!scope_.empty()) labels[count++] = {"scope", scope_};
    out.add(*family, value, std::span<const Samples::Label>(labels.data(), count));
  }
  for (const auto& [family, labels] : infos_) out.add(*family, 1, labels);
}

}  // namespace qw::signals
