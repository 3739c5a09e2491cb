#include "daemon/alerting/causes/symptoms.hpp"

#include <array>
#include <utility>

namespace qw::causes {

std::string_view name(Symptom symptom) {
  static constexpr std::array<std::string_view, 5> kNames{"reachability", "latency", "redundancy", "clock",
                                                          "visibility"};
  return kNames.at(std::to_underlying(symptom));
}

std::vector<Explained> symptoms_of(const Cause& cause, const Affected& affected) {
  std::vector<Explained> out;
  const auto add = [&out](Symptom symptom, const std::vector<std::string>& members) {
    for (const auto& member : members) out.push_back({.symptom = symptom, .member = member});
  };
  if (cause.kind == Kind::clock_skewed) {
    add(Symptom::clock, affected.members);
    if (affected.whole) out.push_back({.symptom = Symptom::clock, .member = {}});
    return out;
  }
  // Its symptoms are the only alerts that it has.
  if (cause.kind == Kind::member_isolated) return out;
  if (cause.kind != Kind::process_unresponsive) add(Symptom::reachability, affected.obstructed);
  if (cause.kind == Kind::bad_path) {
    add(Symptom::latency, affected.members);
    add(Symptom::latency, affected.delayed);
  }
  add(Symptom::redundancy, affected.members);
  add(Symptom::redundancy, affected.dependents);
  if (affected.whole) out.push_back({.symptom = Symptom::redundancy, .member = {}});
  if (affected.blind) out.push_back({.symptom = Symptom::visibility, .member = {}});
  return out;
}

}  // namespace qw::causes
