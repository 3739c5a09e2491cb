#include <fmt/format.h>

#include <algorithm>

#include "daemon/alerting/causes/symptoms.hpp"
#include "daemon/alerting/health/evidence.hpp"
#include "daemon/alerting/health/finders.hpp"
#include "daemon/core/base/words.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/packet_paths.hpp"
#include "daemon/core/model/tuning.hpp"

namespace qw::health {
namespace {

/// Fewer packets cannot show a ratio.
constexpr double kLeastPackets = 100;
constexpr double kConfirmedLoss = 0.01, kHeavyLoss = 0.2;

Labels path_of(const Sample* sample) {
  return {{"member", std::string(label(sample, "member"))}, {"method", std::string(label(sample, "method"))}};
}

double value_on_path(Survey& survey, std::string_view name, const Sample* of_path) {
  const auto* const sample = survey.find(name, path_of(of_path));
  return sample != nullptr ? sample->value : 0;
}

/// With a short interval, even the low ICMP rate supplies enough packets.
bool has_single_echoes(const Survey& survey, const Sample* of_path) {
  return std::ranges::any_of(survey.round().facts->trains, [of_path](const PacketTrain& train) {
    return is_single_echo(train) && train.member == label(of_path, "member") &&
           train.method == label(of_path, "method");
  });
}

State state_of_heavy_loss(Survey& survey, const Sample* ratio) {
  if (!(ratio->value > kHeavyLoss)) return State::healthy;
  const bool is_confirmed = value_on_path(survey, metric::kRttLossSamples, ratio) >= kLeastPackets &&
                            !has_single_echoes(survey, ratio);
  return is_confirmed ? State::failing : State::unknown;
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

std::string_view own_end(const Survey& survey) {
  return machine_of(survey.round().tuning.get(), survey.round().facts->traits.own_host);
}

/// "from a to b". Without a known own host, "to b".
std::string describe_lossy_path(const Survey& survey, std::string_view direction, const Sample* of_path) {
  const auto own = own_end(survey);
  const auto peer = survey.with_host(label(of_path, "member"));
  if (own.empty()) return fmt::format("{} {}", direction, peer);
  if (direction == "to") return fmt::format("from {} to {}", own, peer);
  return direction == "from" ? fmt::format("from {} to {}", peer, own)
                             : fmt::format("between {} and {}", own, peer);
}

void add_failing_flows(Survey& survey, const Sample* sample) {
  auto& problem = survey.add(
      ProblemCode::packet_loss, sample,
      fmt::format("packets {} are often lost if they use a new source port, although established flows work.",
                  describe_lossy_path(survey, "to or from", sample)));
  problem.symptom = name(causes::Symptom::reachability);
  problem.first_step =
      "Check whether the connection tracking table of either host, or of a firewall between them, is full. "
      "Otherwise, one of several equal-cost paths may drop packets.";
  problem.entry = {.kind = journal::Kind::round_trip,
                   .statement = "new flows to the peer fail, although established flows work",
                   .evidence = {{std::string(metric::kRttNewFlowsFailing), "1"}},
                   .size = std::nullopt};
}

void add_loss(Survey& survey, ProblemCode code, const Sample* sample, std::string step) {
  const auto direction = direction_of_loss(survey, sample);
  const double ratio = value_on_path(survey, metric::kRttLossRatio, sample);
  const double packets = value_on_path(survey, metric::kRttLossSamples, sample);
  // The loss is confirmed over a longer time than the ratio covers.
  const auto size = ratio < kConfirmedLoss ? "about 1% or more" : "about " + words::percent(ratio);
  auto& problem =
      survey.add(code, sample,
                 fmt::format("{} of the packets {} are lost (measured with {}).", size,
                             describe_lossy_path(survey, direction, sample), label(sample, "method")));
  problem.figures = {size};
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
  for (const auto* sample : survey.select(metric::kRttLossRatio, is_positive)) {
    if (state_of_heavy_loss(survey, sample) != State::failing) continue;
    add_loss(survey, ProblemCode::heavy_packet_loss, sample,
             fmt::format("Check the network interfaces and links between {} and {} for errors "
                         "and saturation. Do not fail over unless clients or other members are affected too.",
                         survey.own_host(), survey.with_host(label(sample, "member"))));
  }
  for (const auto* sample : survey.select(metric::kRttLossConfirmed, is_positive)) {
    if (label(sample, "direction") != "any") continue;
    add_loss(
        survey, ProblemCode::packet_loss, sample,
        "Check whether other paths to the member also lose packets. Then check the network interfaces at "
        "both ends for errors and drops.");
  }
  for (const auto* sample : survey.select(metric::kRttNewFlowsFailing, is_positive)) {
    const auto is_same_path = [sample](const Sample* loss) {
      return path_of(loss) == path_of(sample) && label(loss, "direction") == "any";
    };
    if (std::ranges::none_of(survey.select(metric::kRttLossConfirmed, is_positive), is_same_path))
      add_failing_flows(survey, sample);
  }
}

Judgement judge_heavy_loss(const Problem& open, Survey& survey) {
  const auto* const ratio = survey.find(metric::kRttLossRatio, open.labels);
  if (ratio != nullptr && state_of_heavy_loss(survey, ratio) != State::healthy) return {State::unknown};
  return judge_by_measurement(open, survey);
}

}  // namespace qw::health
