#include <algorithm>
#include <array>
#include <cmath>

#include "daemon/core/base/random.hpp"
#include "probes/network/clocks/clocks_member.hpp"
#include "probes/network/clocks/clocks_udp.hpp"
#include "probes/network/clocks/wire/chrony.hpp"

namespace qw::probes {
namespace {

using enum MetricType;
using wire::ChronyCommand;

constexpr MetricFamily kOffset{"quorumwatch_chrony_source_offset_seconds", gauge,
                               "Offset of the chronyd host's clock from the time source in the last sample. "
                               "Positive if the host is ahead.",
                               "member peer"};
constexpr MetricFamily kError{"quorumwatch_chrony_source_error_seconds", gauge,
                              "Error bound that chronyd reports for the last sample of the time source.",
                              "member peer"};
constexpr MetricFamily kSelected{"quorumwatch_chrony_source_selected", gauge,
                                 "Whether chronyd has selected the time source for synchronisation.",
                                 "member peer"};
constexpr MetricFamily kReachable{"quorumwatch_chrony_source_reachable", gauge,
                                  "Whether the time source responded to at least one of the last 8 polls.",
                                  "member peer"};
constexpr std::array kFamilies{&kOffset, &kError, &kSelected, &kReachable};

Nanoseconds nanoseconds(double value) {
  // Who claims more than years claims nonsense, which must not overflow.
  constexpr double kMost = 1e9;
  return Nanoseconds(std::llround(std::clamp(value, -kMost, kMost) * 1e9));
}

class ChronyMember final : public ClockMember {
 public:
  ChronyMember(const ProbeContext& context, ClockAddress address)
      : ClockMember(std::move(address.name)),
        context_(context),
        at_(context.memory.keep<ClockPlace>(address.at.print(), ClockPlace{.name = address.at})) {}

  /// The tracking is what counts; a chronyd that does not tell its sources is well all the same.
  Task<Facts> ask(SteadyTime deadline) override {
    const auto started = context_.clock.steady();
    auto answer = co_await exchange(ChronyCommand::tracking, 0, deadline);
    const RequestTimes asked{started, context_.clock.steady()};
    if (!answer) co_return unanswered(asked, answer.error());
    const auto tracking = wire::parse_chrony_tracking(*answer);
    if (!tracking) co_return unanswered(asked, tracking.error());
    Facts facts;
    facts.clock_states.push_back(read(*tracking, asked));
    auto counted = co_await exchange(ChronyCommand::source_count, 0, deadline);
    if (!counted) co_return facts;
    const auto count = wire::parse_chrony_source_count(*counted).value_or(0);
    if (count == 1)
      facts.risky_settings.push_back({"time_sources", "chronyd at " + name() +
                                                          " has a single time source, so it cannot detect a "
                                                          "wrong time: configure at least three sources"});
    for (std::uint32_t i = 0; i < count; ++i) {
      auto told = co_await exchange(ChronyCommand::source_data, i, deadline);
      if (!told) break;
      const auto source = wire::parse_chrony_source(*told);
      if (source && !source->name.empty()) add_source(*source, facts);
    }
    co_return facts;
  }

 private:
  Task<Result<std::vector<std::byte>>> exchange(ChronyCommand command, std::uint32_t source,
                                                SteadyTime deadline) {
    const auto sequence = static_cast<std::uint32_t>(random_number());
    net::UdpQuestion question;
    question.bytes = wire::make_chrony_request(command, sequence, source);
    question.is_answer = [command, sequence](net::Bytes bytes) {
      return wire::answers_chrony_request(bytes, command, sequence);
    };
    auto answer = co_await ask_clock(context_, *at_, std::move(question), deadline);
    if (!answer) co_return std::unexpected(answer.error());
    co_return std::move(answer->bytes);
  }

  ClockState read(const wire::ChronyTracking& tracking, RequestTimes asked) const {
    const bool synchronised = tracking.leap && !tracking.follows_itself();
    ClockState state{.member = name(),
                     .source = "chrony",
                     .asked = asked,
                     .synchronised = synchronised,
                     .offset = std::nullopt,
                     .bound = std::nullopt,
                     .leap = tracking.leap,
                     .stratum = tracking.stratum,
                     .frequency_error = tracking.frequency_ppm * 1e-6};
    if (synchronised) {
      state.offset = -nanoseconds(tracking.correction);
      state.bound = nanoseconds(tracking.root_dispersion + std::abs(tracking.root_delay) / 2);
    }
    return state;
  }

  void add_source(const wire::ChronySource& source, Facts& facts) const {
    const auto add = [&](const MetricFamily& family, double value) {
      facts.readings.push_back(
          {.family = &family, .labels = {{"member", name()}, {"peer", source.name}}, .value = value});
    };
    add(kReachable, source.reachability != 0 ? 1 : 0);
    add(kSelected, source.state == wire::ChronySourceState::selected ? 1 : 0);
    if (source.reachability == 0) return;  // no sample lately
    add(kOffset, source.offset);
    add(kError, source.error);
  }

  ProbeContext context_;
  std::shared_ptr<ClockPlace> at_;
};

}  // namespace

std::unique_ptr<ClockMember> make_chrony_member(const ProbeContext& context, ClockAddress address) {
  return std::make_unique<ChronyMember>(context, std::move(address));
}

std::span<const MetricFamily* const> chrony_families() {
  return kFamilies;
}

}  // namespace qw::probes
