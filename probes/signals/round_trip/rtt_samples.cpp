#include "probes/signals/round_trip/rtt_samples.hpp"

#include <array>
#include <initializer_list>

#include "daemon/core/model/metric_names.hpp"

namespace qw::signals {
namespace {

using enum MetricType;

constexpr MetricFamily kSeconds{metric::kRttSeconds, gauge,
                                "Median time from the daemon to the member and back in the last probe round. "
                                "For a `nodes` target, this is the round-trip time of the network. For a "
                                "cluster, it is the response time, which includes the server's work.",
                                "member method"};
constexpr MetricFamily kError{metric::kRttErrorSeconds, gauge,
                              "Part of the round-trip time that may have been spent in quorumwatch or the "
                              "member instead of the network. Includes a fixed allowance for the kernels, "
                              "which a slow host can exceed. Absent if unknown.",
                              "member method"};
constexpr MetricFamily kTail{"quorumwatch_rtt_p99_seconds", gauge,
                             "99th percentile round-trip time over the last 5 minutes. Overestimates by at "
                             "most 6% and never underestimates.",
                             "member method"};
constexpr MetricFamily kDistribution{"quorumwatch_rtt_distribution_seconds", histogram,
                                     "Round-trip times to the member since the process started.",
                                     "member method le"};
constexpr MetricFamily kJitter{
    metric::kRttJitterSeconds, gauge,
    "Mean difference between consecutive round-trip times on the same path, smoothed as in RFC 3550.",
    "member method"};
constexpr MetricFamily kHeld{metric::kRttPeerHeldSeconds, gauge,
                             "Median time that the member took to reply to a packet in the last probe round. "
                             "Not included in the round-trip time.",
                             "member method"};
constexpr MetricFamily kSendLag{
    "quorumwatch_rtt_send_lag_seconds", gauge,
    "Longest delay between the scheduled and the actual send time of a packet in the last probe round.",
    "member method"};
constexpr MetricFamily kSlow{
    metric::kRttSlow, gauge,
    "1 if a part of the delay is at least 50% and 0.5 ms above its best value in the last hour. The parts "
    "are wire (the network), peer (the member's reply time) and self (quorumwatch's send delay).",
    "member method part"};
constexpr MetricFamily kDegraded{
    metric::kRttMethodDegraded, gauge,
    "1 if the preferred measurement method is unavailable and a fallback is used.", "member method"};
constexpr MetricFamily kPaths{
    metric::kRttPaths, gauge,
    "Number of separately measured paths (addresses and source ports) to the member.", "member method"};
constexpr MetricFamily kPathSpread{"quorumwatch_rtt_path_spread_seconds", gauge,
                                   "Difference between the median round-trip times of the slowest and the "
                                   "fastest path. Absent with a single path.",
                                   "member method"};
constexpr MetricFamily kPathLoss{
    metric::kRttWorstPathLossRatio, gauge,
    "Packet loss ratio of the worst path over the last 2 minutes. Absent with a single path.",
    "member method"};
constexpr MetricFamily kSent{"quorumwatch_rtt_sent_total", counter, "Packets sent to the member.",
                             "member method"};
constexpr MetricFamily kReceived{"quorumwatch_rtt_received_total", counter,
                                 "Packets answered before the timeout, excluding duplicates.",
                                 "member method"};
constexpr MetricFamily kLate{
    "quorumwatch_rtt_late_total", counter,
    "Packets that were counted as lost, but whose reply arrived later or which a daemon had dropped.",
    "member method"};
constexpr MetricFamily kDuplicate{"quorumwatch_rtt_duplicate_total", counter, "Duplicate replies received.",
                                  "member method"};
constexpr MetricFamily kReordered{"quorumwatch_rtt_reordered_total", counter,
                                  "Replies received out of order.", "member method"};
constexpr MetricFamily kDisturbed{
    "quorumwatch_rtt_disturbed_total", counter,
    "Replies discarded because a clock step or a stall in quorumwatch invalidated their timestamps, and "
    "packets that the daemon at either end dropped.",
    "member method"};
constexpr MetricFamily kLost{
    "quorumwatch_rtt_lost_total", counter,
    "Packets not answered before the timeout, by the direction in which they were lost.",
    "member method direction"};
constexpr MetricFamily kLossRatio{metric::kRttLossRatio, gauge,
                                  "Fraction of the packets in the last minute that were never answered. "
                                  "Outages (no reply at all for 8 seconds or more) are excluded.",
                                  "member method"};
constexpr MetricFamily kLossSamples{metric::kRttLossSamples, gauge,
                                    "Number of packets on which the loss ratios are based.", "member method"};
constexpr MetricFamily kLossDirection{metric::kRttLossDirectionRatio, gauge,
                                      "Packet loss ratio by the direction in which the packets were lost.",
                                      "member method direction"};
constexpr MetricFamily kConfirmed{metric::kRttLossConfirmed, gauge,
                                  "1 if packet loss of about 1% or more is statistically confirmed, overall "
                                  "(any) and per direction if the method shows it.",
                                  "member method direction"};
constexpr MetricFamily kConfirmedSamples{
    "quorumwatch_rtt_loss_confirmed_samples", gauge,
    "Number of packets on which quorumwatch_rtt_loss_confirmed is based.", "member method direction"};
constexpr MetricFamily kNewFlows{
    metric::kRttNewFlowsFailing, gauge,
    "1 if STAMP packets from new source ports repeatedly get no reply, while those from the established "
    "ports do. These packets are not part of the loss ratios.",
    "member method"};
constexpr MetricFamily kLeftOut{"quorumwatch_rtt_left_out_total", counter,
                                "Round trips and packet bursts dropped because the target has more than "
                                "1,024 pairs of member and method.",
                                ""};
constexpr const MetricFamily* kFamilies[] = {
    &kSeconds,  &kError,     &kTail,        &kDistribution,  &kJitter,     &kHeld,
    &kSendLag,  &kSlow,      &kDegraded,    &kPaths,         &kPathSpread, &kPathLoss,
    &kSent,     &kReceived,  &kLate,        &kDuplicate,     &kReordered,  &kDisturbed,
    &kLost,     &kLossRatio, &kLossSamples, &kLossDirection, &kConfirmed,  &kConfirmedSamples,
    &kNewFlows, &kLeftOut};

class RouteWriter {
 public:
  RouteWriter(std::string_view member, std::string_view method, Samples& out)
      : out_(out), labels_{{{"member", member}, {"method", method}, {}}} {}

  void add(const MetricFamily& family, double value) { out_.add(family, value, std::span(labels_).first(2)); }
  void add(const MetricFamily& family, Nanoseconds value) { add(family, seconds(value)); }
  void add(const MetricFamily& family, std::uint64_t value) { add(family, static_cast<double>(value)); }
  void add(const MetricFamily& family, double value, Samples::Label label, std::string_view suffix = {}) {
    labels_[2] = label;
    out_.add(family, value, labels_, suffix);
  }
  void add_suffix(const MetricFamily& family, double value, std::string_view suffix) {
    out_.add(family, value, std::span(labels_).first(2), suffix);
  }

 private:
  Samples& out_;
  std::array<Samples::Label, 3> labels_;
};

void write_distribution(const RttHistogram& histogram, RouteWriter& out) {
  const auto buckets = histogram.cumulative();
  for (std::size_t i = 0; i < buckets.size(); ++i) {
    out.add(kDistribution, static_cast<double>(buckets[i]), {"le", RttHistogram::kNames[i]}, "_bucket");
  }
  const auto count = static_cast<double>(histogram.count());
  out.add(kDistribution, count, {"le", "+Inf"}, "_bucket");
  out.add_suffix(kDistribution, seconds(histogram.sum()), "_sum");
  out.add_suffix(kDistribution, count, "_count");
}

/// What only this round can say.
void write_round(RttRoute& route, SteadyTime now, RouteWriter& out) {
  if (const auto median = route.median()) {
    out.add(kSeconds, median->value);
    if (median->error.count() >= 0) out.add(kError, median->error);
    if (const auto tail = route.recent().quantile(now, 0.99)) out.add(kTail, *tail);
  }
  if (const auto held = route.median_held()) out.add(kHeld, *held);
  if (const auto lag = route.longest_send_lag()) out.add(kSendLag, *lag);
  if (route.paths() > 1) out.add(kPaths, std::uint64_t{route.paths()});
  if (const auto spread = route.path_spread()) out.add(kPathSpread, *spread);
  if (const auto loss = route.worst_path_loss()) out.add(kPathLoss, *loss);
}

void write_slow_parts(RttRoute& route, SteadyTime now, RouteWriter& out) {
  const auto write = [&](DelayPart& part, std::string_view word) {
    if (part.known()) out.add(kSlow, part.slow(now) ? 1 : 0, {"part", word});
  };
  write(route.packets().wire, "wire");
  write(route.packets().peer, "peer");
  write(route.packets().self, "self");
}

void write_counts(const RttRoute& route, RouteWriter& out) {
  const auto& counts = route.counts();
  out.add(kSent, counts.sent);
  out.add(kReceived, counts.received);
  out.add(kLate, counts.late);
  out.add(kDuplicate, counts.duplicates);
  out.add(kReordered, counts.reordered);
  out.add(kDisturbed, counts.disturbed);
  if (route.tells_direction()) {
    out.add(kLost, static_cast<double>(counts.lost_forward), {"direction", "forward"});
    out.add(kLost, static_cast<double>(counts.lost_backward), {"direction", "backward"});
  }
  out.add(kLost, static_cast<double>(counts.lost_somewhere), {"direction", "unknown"});
}

void write_loss(RttRoute& route, SteadyTime now, RouteWriter& out) {
  const auto counts = route.last_minute(now);
  out.add(kLossSamples, counts.sent);
  if (counts.sent == 0) return;
  const auto ratio = [&](std::uint64_t lost) {
    return static_cast<double>(lost) / static_cast<double>(counts.sent);
  };
  const auto told = counts.lost_forward + counts.lost_backward;
  out.add(kLossRatio, ratio(counts.lost()));
  if (route.tells_direction()) {
    out.add(kLossDirection, ratio(counts.lost_forward), {"direction", "forward"});
    out.add(kLossDirection, ratio(counts.lost_backward), {"direction", "backward"});
  }
  out.add(kLossDirection, ratio(counts.lost() - std::min(counts.lost(), told)), {"direction", "unknown"});

  const auto write = [&](LossVerdict& verdict, std::string_view direction) {
    out.add(kConfirmed, verdict.confirmed(now) ? 1 : 0, {"direction", direction});
    out.add(kConfirmedSamples, static_cast<double>(verdict.packets(now)), {"direction", direction});
  };
  write(route.packets().loss, "any");
  if (!route.tells_direction()) return;
  write(route.packets().forward, "forward");
  write(route.packets().backward, "backward");
}

}  // namespace

void write_route(std::string_view member, std::string_view method, RttRoute& route, SteadyTime now,
                 Samples& samples) {
  RouteWriter out(member, method, samples);
  if (route.asked()) write_round(route, now, out);
  if (route.has_trains()) {
    if (route.asked()) {
      if (const auto jitter = route.jitter()) out.add(kJitter, *jitter);
      out.add(kDegraded, route.degraded() ? 1.0 : 0.0);
      write_slow_parts(route, now, out);
      write_loss(route, now, out);
      if (route.new_flows().trials() > 0) out.add(kNewFlows, route.new_flows().confirmed() ? 1.0 : 0.0);
    }
    write_counts(route, out);
  }
  write_distribution(route.histogram(), out);
}

void write_left_out(std::uint64_t facts, Samples& out) {
  out.add(kLeftOut, static_cast<double>(facts));
}

std::span<const MetricFamily* const> rtt_families() {
  return kFamilies;
}

}  // namespace qw::signals
