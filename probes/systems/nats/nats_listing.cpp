#include "probes/systems/nats/nats_listing.hpp"

#include <algorithm>
#include <utility>

#include "daemon/core/base/text.hpp"
#include "daemon/core/net/url.hpp"
#include "probes/common/members/quorums.hpp"

namespace qw::probes {
namespace {

/// The list is one reply, and this includes reading it on a daemon that is short of CPU time.
constexpr Nanoseconds kNatsListingTimeout = std::chrono::minutes(3);
constexpr ListingSubject kNatsSubject{
    .part = GapPart::queues,
    .things = "consumers",
    .remedy = "delete unused consumers, or select the streams of one account with 'streams.include'"};

/// The server can filter only by account, so the other streams are dropped as the page arrives.
Task<bool> list_nats_server(std::shared_ptr<HttpMember> client, std::string path, SteadyTime deadline,
                            NatsListing::Part* part) {
  auto& state = part->answer.state;
  wire::NatsConsumerChoice choice{.server = state.jetstream.meta ? state.name : "", .streams = {}};
  for (const auto& stream : state.jetstream.streams) choice.streams.insert(stream.name);
  path.append(kNatsStreamsPage).append("&consumers=1&config=1");
  if (!state.only_account.empty()) path += "&acc=" + net::encode_part(state.only_account);
  auto response =
      co_await client->stream(std::move(path), wire::stream_nats_jsz(std::move(choice)), deadline);
  if (!response) {
    part->error = response.error();
  } else if (response->value.server_id != state.jetstream.server_id) {
    part->error = Error(ErrorKind::refused, "the server restarted, or another one responded at its address");
  } else {
    state.jetstream = std::move(response->value);
    part->answer.times = response->times;
  }
  co_return true;
}

Task<void> list_nats_servers(std::vector<Task<bool>> servers, std::shared_ptr<void> /*parts*/) {
  co_await async::all(std::move(servers));
}

Warning describe_unlisted(const Error& error, const std::string& member) {
  if (error.kind() != ErrorKind::too_large)
    return gap(GapPart::queues, gap_reason(error), "cannot list the consumers: " + error.message(), member);
  return gap(
      GapPart::queues, GapReason::limit,
      "this server's consumers are not monitored because it has more than 50,000, or their list exceeds "
      "128 MiB or the memory that is left for large replies: " +
          std::string(kNatsSubject.remedy),
      member);
}

}  // namespace

Task<void> NatsListing::add_backlogs(NatsRound round, Facts& into, SteadyTime deadline) {
  co_await backlogs_.load(clock_.wall());
  std::size_t streams = 0;
  for (const auto& answer : round.answers) streams += answer.state.jetstream.streams.size();
  if (std::ranges::all_of(round.answers, [](const auto& answer) { return answer.state.with_consumers; })) {
    // Without answers a listing goes on, since it may be what makes the servers slow.
    if (!round.answers.empty() || background_.running_for() > kNatsListingTimeout) background_.cancel();
    background_.forget();
    pace_.make_due();
    std::uint64_t size = streams;
    for (const auto& answer : round.answers) size += answer.state.jetstream.consumers;
    co_await async::run_borrowed(
        size > kFewNatsConsumers ? pool_ : nullptr,
        [&] { backlogs_.add(std::exchange(round.answers, {}), round.members, clock_.wall(), into); },
        async::IfCancelled::finish);
    backlogs_.save(into);
    co_return;
  }

  auto health = unavailable_;
  for (const auto& member : round.members.unlisted) health += stable_hash(member);
  for (const auto& server : round.members.offline) health += stable_hash(server);
  pace_.note_round(clock_.steady(), health);
  pace_.request_since(round.question.fresh_since);
  if (background_.is_running()) {
    // A server that has stopped responding must not hold up the lists of the others.
    const auto age = background_.running_for();
    if (age > BackgroundListing::kRequestTimeout &&
        !std::ranges::includes(unlisted_, round.members.unlisted)) {
      background_.cancel();
      pace_.note_listing(clock_.steady() - age, age, true);
    }
  } else if (pace_.is_due(clock_.steady())) {
    start(round);
  }
  const auto took = co_await background_.collect(deadline);
  if (took) {
    const bool failed = std::ranges::any_of(
        *parts_, [](const Part& part) { return part.error && part.error->kind() != ErrorKind::too_large; });
    pace_.note_listing(took->sent, took->received - took->sent, failed);
    listed_at_ = took->sent;
  }
  co_await async::run_borrowed(
      pool_,
      [&] {
        round.answers.clear();
        if (took) {
          read(std::move(round.members), into);
        } else {
          background_.stand_in(kNatsSubject, into);
        }
      },
      async::IfCancelled::finish);
  backlogs_.save(into);
  pace_.report(kNatsSubject, into);
  if (!round.question.risks) co_return;
  if (!listed_at_) requirements_ = {unpredictable("the consumers have not been listed yet")};
  into.requirements.insert(into.requirements.end(), requirements_.begin(), requirements_.end());
  for (auto& requirement : into.requirements) requirement.as_of = listed_at_.value_or(SteadyTime());
}

void NatsListing::start(NatsRound& round) {
  parts_ = std::make_shared<std::vector<Part>>();
  unlisted_ = round.members.unlisted;
  for (auto& answer : round.answers) parts_->push_back({.answer = std::move(answer), .error = std::nullopt});
  std::vector<Task<bool>> servers;
  for (auto& part : *parts_) {
    const auto& state = part.answer.state;
    if (state.with_consumers || state.jetstream.streams.empty()) continue;
    if (state.to_list > wire::kMaxNatsListed) {
      part.error = Error(ErrorKind::too_large, "too many consumers");
      continue;
    }
    servers.push_back(list_nats_server(round.clients.at(part.answer.member)->listing_client(), path_,
                                       clock_.steady() + kNatsListingTimeout, &part));
  }
  background_.start(list_nats_servers(std::move(servers), parts_), pace_.cost());
}

void NatsListing::read(NatsMembers members, Facts& into) {
  Facts listed;
  members.unlisted = unlisted_;
  std::vector<Answer<NatsState>> answers;
  requirements_.clear();
  for (auto& [answer, error] : *parts_) {
    answer.state.find_requirements(/*with_streams=*/false);
    requirements_.insert(requirements_.end(), answer.state.requirements.begin(),
                         answer.state.requirements.end());
    if (answer.state.followed.contains("") && !members.offline.contains(answer.state.name))
      requirements_.push_back(unpredictable("a consumer has no leader"));
    if (error) {
      requirements_.push_back(
          unverified(risk::kListing, "the consumers cannot be listed",
                     error->kind() == ErrorKind::too_large ? std::string(kNatsSubject.remedy) : ""));
      members.unlisted.insert(answer.member);
      listed.warnings.push_back(describe_unlisted(*error, answer.member));
    }
    // The names in `include` have no domain.
    auto prefix = std::exchange(answer.state.prefix, {});
    answer.state.narrow(filter_);
    answer.state.prefix = std::move(prefix);
    answers.push_back(std::move(answer));
  }
  parts_->clear();
  backlogs_.add(answers, members, clock_.wall(), listed);
  unavailable_ = listed.backlogs.size() - static_cast<std::size_t>(std::ranges::count(
                                              listed.backlogs, QueueState::up, &Backlog::state));
  background_.keep(listed);
  into.backlogs = std::exchange(listed.backlogs, {});
  into.append(std::move(listed));
}

}  // namespace qw::probes
