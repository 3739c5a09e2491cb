#pragma once
#include <algorithm>
#include <deque>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "probes/common/members/check_reserve.hpp"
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
/// that fails is listed in `unanswered`.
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

    if (more && !answers.empty()) co_await query_cluster(answers, facts, deadline);
    if (!is_confirmation) co_await check_service(answers, facts, deadline);
    if (!is_confirmation) co_await add_history(facts);
    if (question.risks) add_risks(answers, facts);
    finish(facts, is_confirmation);
    co_return facts;
  }

 protected:
  /// `is_confirmation`: only the member's leadership claim is needed.
  virtual Task<Result<Answer<State>>> query_member(Client& client, bool is_confirmation,
                                                   SteadyTime deadline) = 0;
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
  };
  Task<Tried> try_member(Client& client, bool is_confirmation, SteadyTime deadline) {
    if constexpr (kTimes) client.forget_timing();
    const auto sent = clock_.steady();
    auto answer = co_await query_member(client, is_confirmation, deadline);
    co_return Tried{&client, {.sent = sent, .received = clock_.steady()}, std::move(answer)};
  }

  const Clock& clock_;
  std::deque<Client> clients_;
  CheckReserve reserve_;
  Question question_;
};

}  // namespace qw::probes
