#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "daemon/core/base/random.hpp"
#include "probes/network/clocks/clocks_member.hpp"
#include "probes/network/clocks/clocks_ntp_pace.hpp"
#include "probes/network/clocks/clocks_udp.hpp"
#include "probes/network/clocks/wire/ntp.hpp"

namespace qw::probes {
namespace {

struct NtpState {
  NtpPace pace;
  std::optional<Facts> last;     ///< what the last answer said
  std::optional<Error> failure;  ///< why there is none
};

class NtpMember final : public ClockMember {
 public:
  NtpMember(const ProbeContext& context, ClockAddress address)
      : ClockMember(std::move(address.name)),
        context_(context),
        at_(context.memory.keep<ClockPlace>(address.at.print(), ClockPlace{.name = address.at})),
        kept_(context.memory.keep<NtpState>(name())) {}

  /// Most rounds come before the server may be asked again: what it said last serves until then.
  Task<Facts> ask(SteadyTime deadline) override {
    const auto started = context_.clock.steady();
    if (!kept_->pace.due(started)) co_return said_last(started);
    const std::uint64_t nonce = random_number();
    net::UdpQuestion question;
    question.bytes = wire::make_ntp_request(nonce);
    question.is_answer = [nonce](net::Bytes bytes) { return wire::answers_ntp_request(bytes, nonce); };
    auto answer = co_await ask_clock(context_, *at_, std::move(question), deadline, kept_->pace.tries());
    const RequestTimes asked{started, context_.clock.steady()};
    if (!answer) {
      kept_->pace.missed(asked.received);
      co_return fails(asked, answer.error());
    }
    const auto reply = wire::parse_ntp_reply(answer->bytes, answer->flight.received);
    if (reply) {
      kept_->pace.answered(asked.received);
      kept_->failure.reset();
      kept_->last = read(*reply, answer->flight);
      co_return *kept_->last;
    }
    const auto kiss = wire::read_ntp_kiss(answer->bytes);
    // It is there and has its time, but wants to say it less often.
    if (kiss == "RATE") {
      kept_->pace.slow_down(asked.received);
      if (kept_->last) co_return said_last(asked.received);
    } else if (!kiss.empty()) {
      kept_->pace.go_away(asked.received);
    } else {
      kept_->pace.missed(asked.received);
    }
    co_return fails(asked, reply.error());
  }

 private:
  Facts fails(RequestTimes asked, const Error& error) {
    kept_->failure = error;
    kept_->last.reset();
    return unanswered(asked, error);
  }

  Facts said_last(SteadyTime now) const {
    if (!kept_->last)
      return unanswered({now, now}, kept_->failure.value_or(Error(ErrorKind::timeout, "not probed yet")));
    Facts facts = *kept_->last;
    for (auto& reading : facts.clocks) against_clock_of_now(reading);
    return facts;
  }

  /// Our own clock may have been set or slewed since: the reading is held against the time that it shows now.
  void against_clock_of_now(ClockReading& reading) const {
    const auto before = context_.clock.steady();
    const auto wall = context_.clock.wall();
    const auto after = context_.clock.steady();
    reading.local_sent = wall - (after - reading.asked.sent);
    reading.local_received = wall - (before - reading.asked.received);
  }

  Facts read(const wire::NtpReply& reply, const net::Flight& flight) const {
    const RequestTimes asked{flight.sent_steady, flight.received_steady};
    Facts facts;
    // Its times are true to its clock within its precision, either way.
    facts.clocks.push_back({.member = name(),
                            .source = "ntp",
                            .asked = asked,
                            .local_sent = flight.sent,
                            .local_received = flight.received,
                            .remote = reply.received - reply.precision,
                            .resolution = 2 * reply.precision,
                            .remote_sent = reply.transmitted - reply.precision});
    ClockState state{.member = name(),
                     .source = "ntp",
                     .asked = asked,
                     .synchronised = reply.synchronised(),
                     .offset = std::nullopt,
                     .bound = std::nullopt,
                     .leap = reply.leap,
                     .stratum = reply.stratum,
                     .frequency_error = std::nullopt};
    if (reply.synchronised()) {
      state.offset = Nanoseconds{};
      state.bound = reply.root_distance();
    }
    facts.clock_states.push_back(std::move(state));
    const Nanoseconds held = reply.transmitted - reply.received;
    facts.round_trips.push_back({.member = name(),
                                 .method = "ntp",
                                 .asked = asked,
                                 .value = std::max(flight.duration() - held, Nanoseconds{}),
                                 .error = flight.error + 2 * reply.precision,
                                 .held = held});
    return facts;
  }

  ProbeContext context_;
  std::shared_ptr<ClockPlace> at_;
  std::shared_ptr<NtpState> kept_;
};

}  // namespace

std::unique_ptr<ClockMember> make_ntp_member(const ProbeContext& context, ClockAddress address) {
  return std::make_unique<NtpMember>(context, std::move(address));
}

}  // namespace qw::probes
