#include <algorithm>
#include <chrono>

#include "daemon/core/base/http_date.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/warnings.hpp"
#include "daemon/core/net/limited_http_client.hpp"
#include "probes/network/clocks/clocks_aim.hpp"
#include "probes/network/clocks/clocks_member.hpp"

namespace qw::probes {
namespace {

constexpr Nanoseconds kResolution = std::chrono::seconds(1);

/// For how long a cache has had the reply, and so its Date (RFC 9111 5.1): whole seconds.
Nanoseconds age_of(const net::HttpReply& reply) {
  constexpr std::uint64_t kLongest = 365 * 86'400;
  const auto seconds = parse_uint64(reply.kept).value_or(0);
  if (seconds == 0) return {};
  return std::chrono::seconds(std::min(seconds, kLongest) + 1);
}

net::HttpClient::Options small() {
  net::HttpClient::Options options;
  options.max_body = 64 << 10;  // an answer to HEAD has none
  options.keep = "Age";
  return options;
}

struct DateState {
  DateAim aim;
  bool asked_before = false;
};

class DateMember final : public ClockMember {
 public:
  DateMember(const ProbeContext& context, ClockAddress address, std::shared_ptr<net::TlsContext> tls,
             Nanoseconds kept)
      : ClockMember(std::move(address.name)),
        clock_(context.clock),
        path_(std::move(address.path)),
        kept_(kept),
        client_(context.net, context.clock, std::move(address.at), std::move(tls), small()),
        state_(context.memory.keep<DateState>(name())) {}

  Task<Facts> ask(SteadyTime deadline) override {
    Facts facts;
    // The first question of all finds out about where the second turns and how long an answer takes.
    if (!state_->asked_before) {
      auto first = co_await ask_once(deadline);
      state_->asked_before = note(std::move(first), facts);
      if (!state_->asked_before) co_return facts;
    }
    for (const auto at : state_->aim.plan(clock_.steady(), deadline)) {
      const bool slept = co_await async::sleep_until(at);
      if (!slept) co_return facts;
      auto seen = co_await ask_once(deadline);
      const bool answered = note(std::move(seen), facts);
      if (!answered) co_return facts;
    }
    co_return facts;
  }

 private:
  struct Seen {
    RequestTimes asked;
    Result<net::HttpReply> reply;
  };

  Task<Seen> ask_once(SteadyTime deadline) {
    const auto started = clock_.steady();
    net::HttpRequest request("HEAD", path_);
    // What a cache on the way once stored shows the time at which it was stored.
    request.headers.emplace_back("Cache-Control", "no-cache, no-store");
    auto reply = co_await client_.exchange(std::move(request), deadline);
    co_return Seen{.asked = {started, clock_.steady()}, .reply = std::move(reply)};
  }

  /// Whether it told the time.
  bool note(Seen seen, Facts& facts) {
    if (!seen.reply) {
      facts.append(unanswered(seen.asked, seen.reply.error()));
      return false;
    }
    const auto& reply = *seen.reply;
    const auto date = parse_http_date(reply.date);
    if (!date) {
      facts.append(
          unanswered(seen.asked, Error(ErrorKind::protocol, "http: the response has no Date header")));
      return false;
    }
    const RequestTimes asked{reply.sent, reply.received};
    facts.round_trips.push_back({.member = name(),
                                 .method = "http",
                                 .asked = asked,
                                 .value = reply.received - reply.sent,
                                 .error = std::nullopt});
    // What was written so long ago says only that it is so late at least, and at most by its age later.
    const auto age = age_of(reply);
    if (age > Nanoseconds{}) {
      facts.warnings.push_back(
          hint("the response comes from a cache (it has an Age header), so its Date header is unreliable: "
               "use a path that is not cached",
               name()));
    }
    ClockReading reading{.member = name(),
                         .source = "http_date",
                         .asked = asked,
                         .local_sent = reply.wall_sent,
                         .local_received = reply.wall_received,
                         .remote = *date,
                         .resolution = kResolution + kept_ + age};
    if (age == Nanoseconds{}) state_->aim.saw(reading);
    facts.clocks.push_back(std::move(reading));
    return true;
  }

  const Clock& clock_;
  std::string path_;
  Nanoseconds kept_;
  net::LimitedHttpClient client_;
  std::shared_ptr<DateState> state_;
};

}  // namespace

std::unique_ptr<ClockMember> make_date_member(const ProbeContext& context, ClockAddress address,
                                              std::shared_ptr<net::TlsContext> tls, Nanoseconds kept) {
  return std::make_unique<DateMember>(context, std::move(address), std::move(tls), kept);
}

}  // namespace qw::probes
