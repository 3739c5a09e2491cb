#include "probes/systems/kafka/kafka_quorum_check.hpp"

#include <algorithm>
#include <ranges>
#include <utility>
#include <vector>

#include "daemon/core/model/warnings.hpp"
#include "probes/common/service/check_result.hpp"
#include "probes/systems/kafka/wire/kafka_quorum.hpp"

namespace qw::probes {
namespace {

constexpr Nanoseconds kQuorumCheckInterval = std::chrono::seconds(15);
/// The authorizer logs each denied request.
constexpr Nanoseconds kDeniedQuorumRetry = std::chrono::minutes(10);
/// Longer than an election.
constexpr Nanoseconds kQuorumOverdue = std::chrono::seconds(5);
/// A broker gives up after a minute.
constexpr Nanoseconds kQuorumRequestTimeout = std::chrono::seconds(75);
/// One broker may be cut off from a working quorum.
constexpr std::size_t kQuorumWitnesses = 3;
constexpr const char* kForwardedBookmark = "forwarded";

}  // namespace

KafkaQuorumCheck::KafkaQuorumCheck(const ProbeContext& context, KafkaAccess access)
    : access_(std::move(access)), bookmarks_(context, "quorum") {}

Task<void> KafkaQuorumCheck::send(std::shared_ptr<Exchange> exchange, const Clock* clock) {
  using wire::kafka::ErrorCode;
  auto& [connection, waiting_since, outcome] = *exchange;
  outcome = Outcome::unknown;
  const auto opened = co_await connection.open(clock->steady() + kQuorumOverdue);
  if (!opened || !connection.version(wire::kafka::Api::describe_quorum)) co_return;

  waiting_since = waiting_since.value_or(clock->steady());
  std::vector<KafkaRequest> requests;
  requests.push_back(connection.prepare(wire::kafka::DescribeQuorumRequest()));
  std::optional<ErrorCode> error;
  const KafkaTake take = [&error](std::size_t, const KafkaReply& reply) -> Result<void> {
    const auto quorum = wire::kafka::DescribeQuorumReply::read(reply.body, reply.version);
    if (!quorum) return std::unexpected(quorum.error());
    error = quorum->error;
    return {};
  };
  const auto done =
      co_await connection.exchange(std::move(requests), take, clock->steady() + kQuorumRequestTimeout);
  if (error == ErrorCode::none) outcome = Outcome::led;
  if (error == ErrorCode::cluster_authorization_failed) outcome = Outcome::denied;
  if (error == ErrorCode::request_timed_out) outcome = Outcome::not_forwarded;
  if (error == ErrorCode::not_leader_or_follower || error == ErrorCode::not_controller ||
      (!done && done.error().kind() == ErrorKind::timeout && !connection.is_throttled()))
    outcome = Outcome::not_led;
}

void KafkaQuorumCheck::start(const KafkaBroker& broker) {
  auto& request = requests_[broker.name()];
  if (request.job) return;
  if (!request.exchange)
    request.exchange = std::make_shared<Exchange>(
        Exchange{.connection = access_.connect(broker.connection.address(), "quorum")});
  request.job = std::make_unique<BackgroundJob>(access_.net.executor(), access_.clock, "KRaft quorum",
                                                send(request.exchange, &access_.clock));
}

void KafkaQuorumCheck::collect() {
  std::optional<std::string> responding;
  for (auto& [broker, request] : requests_) {
    if (!request.job || !request.job->has_ended()) continue;
    request.job.reset();
    const auto outcome = request.exchange->outcome;
    if (outcome != Outcome::not_led && outcome != Outcome::not_forwarded)
      request.exchange->waiting_since.reset();
    if (outcome == Outcome::not_forwarded) is_forwarded_ = true;
    if (outcome != Outcome::led && outcome != Outcome::denied) continue;
    responding = broker;
    is_denied_ = outcome == Outcome::denied;
    is_forwarded_ = !is_denied_;
  }
  // The next request goes to another broker.
  turn_ += std::erase_if(requests_, [](const auto& entry) {
    return !entry.second.job && entry.second.exchange->outcome == Outcome::unknown;
  });
  if (!responding) return;
  std::erase_if(requests_, [&](const auto& entry) { return is_denied_ || entry.first != *responding; });
  if (is_denied_) next_ = access_.clock.steady() + kDeniedQuorumRetry;
}

bool KafkaQuorumCheck::is_overdue(const Request& request) const {
  const auto since = request.exchange->waiting_since;
  return since && access_.clock.steady() - *since >= kQuorumOverdue;
}

Task<void> KafkaQuorumCheck::run(KafkaBrokers& brokers, Facts& into) {
  const bool has_just_loaded = co_await bookmarks_.load();
  if (has_just_loaded && bookmarks_.values().contains(kForwardedBookmark)) is_forwarded_ = true;
  collect();

  // The broker that responded last comes first, so that its connection is kept.
  auto witnesses = brokers.well(turn_);
  std::erase_if(witnesses, [](const KafkaBroker* broker) {
    return !broker->announced || !broker->connection.version(wire::kafka::Api::describe_quorum);
  });
  std::ranges::stable_partition(
      witnesses, [this](const KafkaBroker* broker) { return requests_.contains(broker->name()); });
  witnesses.resize(std::min(witnesses.size(), kQuorumWitnesses));
  std::erase_if(requests_, [&witnesses](const auto& entry) {
    return std::ranges::count(witnesses, entry.first, &KafkaBroker::name) == 0;
  });

  const auto now = access_.clock.steady();
  const auto overdue = static_cast<std::size_t>(std::ranges::count_if(
      std::views::values(requests_), [this](const Request& request) { return is_overdue(request); }));
  if (is_forwarded_ && overdue > 0 && overdue == witnesses.size()) {
    into.service.push_back(reported_refusal(
        {}, {now, now}, Operation::write, /*essential=*/true,
        "the brokers reach no active KRaft controller, so metadata writes fail: no topic can be created, and "
        "no "
        "partition can elect a leader; check that a majority of the controllers is running"));
    // After its controller has hung, a broker needs request.timeout.ms (30 s) to turn to the next one.
    into.service.back().may_be_routine = true;
  }
  if (is_denied_)
    into.warnings.push_back(hint("the KRaft quorum is not checked: allow Describe on the cluster"));

  // `once` has only one round, and could not wait for the result.
  const bool is_due = next_ && now >= *next_;
  if (!next_) next_ = now;
  if (is_due) next_ = now + kQuorumCheckInterval;
  if (!witnesses.empty() && (is_due || (overdue > 0 && is_forwarded_))) {
    if (overdue == 0) witnesses.resize(1);
    for (const auto* broker : witnesses) start(*broker);
  }

  if (is_forwarded_) {
    bookmarks_.values()[kForwardedBookmark] = "yes";
  } else if (bookmarks_.is_loaded()) {
    bookmarks_.values().erase(kForwardedBookmark);
  }
  bookmarks_.save(into);
}

}  // namespace qw::probes
