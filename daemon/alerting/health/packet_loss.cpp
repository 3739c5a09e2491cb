#include <fmt/format.h>

#include "daemon/alerting/causes/symptoms.hpp"
#include "daemon/alerting/health/conditions/findings.hpp"
#include "daemon/alerting/health/finders.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {
namespace {

/// Fewer packets cannot show a ratio.
constexpr double kLeastPackets = 100;

Labels path_of(const Sample* sample) {
  return {{"member", std::string(label(sample, "member"))}, {"method", std::string(label(sample, "method"))}};
}

double value_on_path(Survey& survey, std::string_view name, const Sample* of_path) {
  const auto* const sample = survey.find(name, path_of(of_path));
  return sample != nullptr ? sample->value : 0;
}

/// "to", "from", or "to or from" unless exactly one direction is confirmed.
std::string_view direction_of_loss(Survey& survey, const Sample* of_path) {
  std::set<std::string_view> confirmed;
  for (const auto* sample :
       survey.select(metric::kRttLossConfirmed, "member", label(of_path, "member"), is_positive)) {
    if (label(sample, "method") == label(of_path, "method")) confirmed.insert(label(sample, "direction"));
  }
  if (confirmed.contains("forward") == confirmed.contains("backward")) return "to or from";
  return confirmed.contains("forward") ? "to" : "from";
}

void add_loss(Survey& survey, ProblemCode code, const Sample* sample, std::string_view size,
              std::string step) {
  const auto direction = direction_of_loss(survey, sample);
  const double ratio = value_on_path(survey, metric::kRttLossRatio, sample);
  const double packets = value_on_path(survey, metric::kRttLossSamples, sample);
  auto& problem = survey.add(code, sample,
                             fmt::format("{} of the packets {} {} are lost ({}).", size, direction,
                                         survey.with_host(label(sample, "member")), label(sample, "method")));
  problem.value = ratio;
  problem.symptom = name(causes::Symptom::reachability);
  problem.first_step = std::move(step);
  problem.entry = {
      .kind = journal::Kind::round_trip,
      .statement = fmt::format("packet loss {} the peer: {:.1f}% of {:.0f} packets lost in the last minute",
                               direction, ratio * 100, packets),
      .evidence = {{std::string(metric::kRttLossRatio), journal::print_number(ratio)},
                   {std::string(metric::kRttLossSamples), journal::print_number(packets)}},
      .size = ratio};
}

}  // namespace

void find_packet_loss(Survey& survey) {
  for (const auto* sample :
       survey.select(metric::kRttLossRatio, [](double ratio) { return ratio > kHeavyLoss; })) {
    if (value_on_path(survey, metric::kRttLossSamples, sample) < kLeastPackets) continue;
    add_loss(
        survey, ProblemCode::heavy_packet_loss, sample, "more than 20%",
        fmt::format("Check the network interfaces and links between the quorumwatch host and {} for errors "
                    "and saturation. Do not fail over unless clients or other members are affected too.",
                    label(sample, "member")));
  }
  for (const auto* sample : survey.select(metric::kRttLossConfirmed, is_positive)) {
    if (label(sample, "direction") != "any") continue;
    add_loss(
        survey, ProblemCode::packet_loss, sample, "about 1% or more",
        "Check whether other paths to the member also lose packets. Then check the network interfaces at "
        "both ends for errors and drops.");
  }
}

}  // namespace qw::health
