#pragma once
#include <algorithm>
#include <deque>
#include <iterator>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "probes/common/members/check_reserve.hpp"
#include "probes/common/members/optional_requests.hpp"
#include "probes/probe.hpp"

namespace qw::probes {

/// One member's response.
template <class State>
struct Answer {
  std::string member;
  RequestTimes times;  ///< of the request that the facts come from
  State state;
};

/// Queries all members concurrently, each with its own Client (text_client.hpp, http_member.hpp). A member
/// is listed in `unanswered` only if query_member() fails. A failure in query_details() is a gap.
template <class Client, class State>
class MemberProbe : public Probe {
 public:
  MemberProbe(const Clock& clock, std::deque<Client> clients) : clock_(clock), clients_(std::move(clients)) {}

  Task<Result<Facts>> ask(Question question, SteadyTime deadline) final {
    question_ = question;
    const bool is_confirmation = !question.only.empty();
    // A hanging member must leave time for query_cluster().
    const bool more = !is_confirmation && queries_cluster();
    auto members_deadline = more ? half_way(deadline) : deadline;
    const bool reserves_time = !is_confirmation && !more && sends_read_checks();
    if (reserves_time) members_deadline = reserve_.members_deadline(clock_.steady(), deadline);
    std::vector<Task<Tried>> tasks;
    for (auto& client : clients_) {
      if (question.includes(client.name()))
        tasks.push_back(try_member(client, is_confirmation, members_deadline));
    }
    auto tried = co_await async::all(std::move(tasks));
    if (reserves_time) reserve_.observe(clock_.steady(), members_deadline);

    std::vector<Answer<State>> answers;
    std::vector<Client*> responding;
    std::vector<Unanswered> unanswered;
    for (auto& attempt : tried) {
      if (attempt.answer) {
        answers.push_back(std::move(*attempt.answer));
        responding.push_back(attempt.client);
      } else {
        unanswered.push_back({.member = attempt.client->name(),
                              .asked = attempt.times,
                              .error = attempt.answer.error().at(ErrorStep::request)});
      }
    }

    Facts facts;
    if (auto* const pool = worker_for(answers)) {
      co_await async::run_borrowed(pool, [&] { facts = read(answers); });
    } else {
      facts = read(answers);
    }
    if constexpr (kTimes) {
      for (auto* const client : responding) client->add_timing(facts);
    }
    for (auto* const client : responding) facts.responded.push_back({client->name()});
    facts.unanswered = std::move(unanswered);
    for (auto& attempt : tried) std::ranges::move(attempt.gaps, std::back_inserter(facts.warnings));

    if (more && !answers.empty()) co_await query_cluster(answers, facts, deadline);
    if (!is_confirmation) co_await check_service(answers, facts, deadline);
    if (!is_confirmation) co_await add_history(facts);
    if (question.risks) add_risks(answers, facts);
    finish(facts, is_confirmation);
    co_return facts;
  }

 protected:
  /// Decides whether the member is up, so send only cheap requests that it answers by itself.
  /// `is_confirmation`: only the member's leadership claim is needed.
  virtual Task<Result<Answer<State>>> query_member(Client& client, bool is_confirmation,
                                                   SteadyTime deadline) = 0;
  /// Completes the answer of a member that is up, with the requests that can wait.
  virtual Task<void> query_details(Client& /*client*/, Answer<State>& /*answer*/,
                                   OptionalRequests& /*requests*/) {
    co_return;
  }
  /// Fails if several servers respond at the member's address (balancers.hpp). It sends no request.
  virtual Result<void> check_address(Client& /*client*/, const Answer<State>& /*answer*/) { return {}; }
  /// The facts of one poll, from the members that responded.
  virtual Facts read(std::span<const Answer<State>> answers) = 0;
  /// The pool on which read() runs if the answers are large. Null: on the event loop.
  virtual async::WorkerPool* worker_for(std::span<const Answer<State>> /*answers*/) const { return nullptr; }
  /// Whether query_cluster() reads cluster-wide state, such as locks. It runs once per round, if a member has
  /// responded.
  virtual bool queries_cluster() const { return false; }
  virtual Task<void> query_cluster(std::span<const Answer<State>> /*answers*/, Facts& /*into*/,
                                   SteadyTime /*deadline*/) {
    co_return;
  }
  /// Whether check_service() needs time within the round. A write check does not.
  virtual bool sends_read_checks() const { return false; }
  /// Runs the read and write checks (common/service) once per round, even if no member has responded.
  virtual Task<void> check_service(std::span<const Answer<State>> /*answers*/, Facts& /*into*/,
                                   SteadyTime /*deadline*/) {
    co_return;
  }
  /// Once per round, for facts that are kept in Bookmarks. Takes no time from the members.
  virtual Task<void> add_history(Facts& /*facts*/) { co_return; }
  /// Adds requirements and risky settings, in the rounds that request them.
  virtual void add_risks(std::span<const Answer<State>> /*answers*/, Facts& /*into*/) {}
  /// The last step of a poll. `facts` already lists the members that failed.
  virtual void finish(Facts& /*facts*/, bool /*is_confirmation*/) {}

  /// Of the current poll.
  const Question& question() const { return question_; }
  std::deque<Client>& clients() { return clients_; }
  Client& client_of(const std::string& member) { return *std::ranges::find(clients_, member, &Client::name); }
  Client& client_of(const Answer<State>& answer) { return client_of(answer.member); }
  SteadyTime half_way(SteadyTime deadline) const {
    return clock_.steady() + (deadline - clock_.steady()) / 2;
  }
  const Clock& clock() const { return clock_; }
  /// The number of configured members.
  std::size_t size() const { return clients_.size(); }

 private:
  /// The client itself keeps round trips and clocks.
  static constexpr bool kTimes = requires(Client& client) { client.forget_timing(); };
  struct Tried {
    Client* client;
    RequestTimes times;
    Result<Answer<State>> answer;
    std::vector<Warning> gaps;
  };
  Task<Tried> try_member(Client& client, bool is_confirmation, SteadyTime deadline) {
    if constexpr (kTimes) client.forget_timing();
    const auto sent = clock_.steady();
    auto answer = co_await query_member(client, is_confirmation, deadline);
    const RequestTimes times{.sent = sent, .received = clock_.steady()};
    std::vector<Warning> gaps;
    if (answer) {
      OptionalRequests requests(clock_, client.name(), deadline, gaps);
      co_await query_details(client, *answer, requests);
      if (auto single = check_address(client, *answer); !single) {
        answer = std::unexpected(single.error());
        gaps.clear();
      }
    }
    co_return Tried{&client, times, std::move(answer), std::move(gaps)};
  }

  const Clock& clock_;
  std::deque<Client> clients_;
  CheckReserve reserve_;
  Question question_;
};

}  // namespace qw::probes
