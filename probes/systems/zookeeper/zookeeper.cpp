// Measures the leader and epoch of a ZooKeeper ensemble, each follower's lag, and the failure tolerance.
// Sends `srvr`, which is always allowed, and `conf` to every member, and `mntr` to the leader.
// Cannot see the clocks, or which member is the leader with leaderServes=no.
#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/model/unlisted_voters.hpp"
#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/connections/text_client.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/members/member_probe.hpp"
#include "probes/common/members/optional_part.hpp"
#include "probes/common/members/quorums.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/common/service/write_check.hpp"
#include "probes/systems/zookeeper/wire/zookeeper_words.hpp"
#include "probes/systems/zookeeper/zookeeper_quorum.hpp"
#include "probes/systems/zookeeper/zookeeper_service.hpp"
#include "probes/systems/zookeeper/zookeeper_write_check.hpp"

namespace qw::probes {
namespace {

using wire::ZookeeperMode;

constexpr std::uint16_t kPort = 2181;
constexpr unsigned kEpochShift = 32;  ///< a zxid is the epoch and a number within it
/// Followers notice at once that the connection to a dead leader closes, and then collect votes for this
/// long.
constexpr Nanoseconds kElection = std::chrono::milliseconds(200);
/// A leader that was cut off notices it after tickTime * syncLimit, by default 10 s.
constexpr Nanoseconds kSettling = std::chrono::seconds(12);
/// The server logs each command that is not allowed.
constexpr Nanoseconds kRetryMntrAfter = std::chrono::minutes(10);
constexpr Nanoseconds kConfKept = std::chrono::hours(1);
/// A Keeper observer's zxid is within this many transactions, plus 1%, of the ensemble's.
constexpr std::uint64_t kObserverLag = 100;

struct ZookeeperReplies {
  wire::ZookeeperState srvr;
  wire::ZookeeperFollowers followers = {};

  bool leads() const { return srvr.mode == ZookeeperMode::leader || alone(); }
  bool alone() const { return srvr.mode == ZookeeperMode::standalone; }
  std::optional<std::uint64_t> epoch() const {
    if (srvr.keeper || srvr.mode != ZookeeperMode::leader) return std::nullopt;
    return srvr.zxid >> kEpochShift;
  }
};
using ZookeeperAnswer = Answer<ZookeeperReplies>;

/// What is kept about the ensemble across a change of members.
struct ZookeeperHistory {
  std::string leader;                  ///< the last one
  std::optional<std::uint64_t> epoch;  ///< of that leader
  std::size_t voters = 0;              ///< as a leader last reported; 0 if none has
  wire::ZookeeperTimes times;
};

struct ZookeeperPeer {
  bool is_observer = false;  ///< stays set while the member is unreachable
  ZookeeperEvidence evidence;
};

struct ZookeeperOptions {
  Access access;
  bool write_check = false;
  std::string write_path = "/quorumwatch-write-check";
  std::optional<Nanoseconds> election_timeout;
};

class Zookeeper final : public MemberProbe<TextClient, ZookeeperReplies> {
 public:
  Zookeeper(const ProbeContext& context, const ZookeeperOptions& options, std::deque<TextClient> members)
      : MemberProbe(context.clock, std::move(members)),
        history_(context.memory.keep<ZookeeperHistory>()),
        peers_(context.memory.keep_each<ZookeeperPeer>(options.access.member_names())),
        election_timeout_(options.election_timeout),
        write_path_(options.write_path),
        write_check_(context, options.write_check) {}

 private:
  Task<Result<ZookeeperAnswer>> query_member(TextClient& member, bool is_confirmation,
                                             SteadyTime deadline) override {
    auto answer = co_await query_state(member, deadline);
    if (!answer) peers_.at(member.name())->evidence.observe_failure(answer.error());
    // A new leader briefly reports its predecessor's epoch, which would suggest two leaders in one epoch.
    const bool is_new = answer && answer->state.leads() && history_->leader != answer->member;
    if (is_new) answer = co_await query_state(member, deadline);
    if (!is_confirmation && answer && answer->state.epoch() && clock().steady() >= next_mntr_) {
      const auto now = clock().steady();
      const auto response = co_await member.query("mntr", half_way(deadline));
      mntr_requests_.observe(member.name(), response);
      if (response) answer->state.followers = wire::parse_zookeeper_mntr(response->text);
      if (response && !answer->state.followers.voters) next_mntr_ = now + kRetryMntrAfter;
    }
    if (!is_confirmation && answer && answer->state.srvr.mode)
      co_await query_conf(member, answer->state.epoch(), deadline);
    co_return answer;
  }

  /// Only the leader has an `epoch`.
  Task<void> query_conf(TextClient& member, std::optional<std::uint64_t> epoch, SteadyTime deadline) {
    const auto now = clock().steady();
    // The settings change only with a restart, which brings a new epoch.
    const bool wants_times = !election_timeout_ && epoch && (epoch != history_->epoch || now >= next_conf_);
    const bool wants_voters =
        question().risks && !quorum_.is_read(member.name(), question().fresh_since.value_or(now - kConfKept));
    // A removed server may be added again at any time.
    const bool has_removed = epoch && std::ranges::any_of(peers_, [&](const auto& peer) {
                               return quorum_.is_removed(peer.first, member.name());
                             });
    if (!wants_times && !wants_voters && !has_removed) co_return;
    const auto response = co_await member.query("conf", half_way(deadline));
    if (response) quorum_.observe(member.name(), response->text, now);
    if (!wants_times) co_return;
    if (response) history_->times = wire::parse_zookeeper_conf(response->text);
    next_conf_ = now + (response ? kConfKept : std::chrono::minutes(1));
  }

  void add_risks(std::span<const ZookeeperAnswer> answers, Facts& into) override {
    for (const auto& answer : answers) {
      if (answer.state.srvr.mode == ZookeeperMode::leader) quorum_.add_requirements(answer.member, into);
      if (answer.state.alone() && size() == 1)
        into.requirements.push_back(majority_of({{answer.member}}, "", "ZooKeeper"));
    }
  }

  static Task<Result<ZookeeperAnswer>> query_state(TextClient& member, SteadyTime deadline) {
    const auto response = co_await member.query("srvr", deadline);
    if (!response) co_return std::unexpected(response.error());
    const auto state = wire::parse_zookeeper_srvr(response->text);
    if (!state) co_return std::unexpected(state.error());
    co_return ZookeeperAnswer{member.name(), response->times, ZookeeperReplies{.srvr = *state}};
  }

  /// A ClickHouse Keeper observer reports `standalone`, because it is not a follower and has no followers.
  /// Unlike a separate server, it shares the ensemble's zxid.
  bool is_keeper_observer(const ZookeeperAnswer& answer, std::span<const ZookeeperAnswer> answers) const {
    if (!answer.state.srvr.keeper || !answer.state.alone()) return false;
    if (peers_.at(answer.member)->is_observer) return true;
    return std::ranges::any_of(answers, [own = answer.state.srvr.zxid](const ZookeeperAnswer& other) {
      const auto& state = other.state.srvr;
      const auto [low, high] = std::minmax(own, state.zxid);
      return state.keeper && state.mode && !other.state.alone() && high - low <= kObserverLag + high / 100;
    });
  }

  Facts read(std::span<const ZookeeperAnswer> replies) override {
    std::vector<ZookeeperAnswer> answers(replies.begin(), replies.end());
    for (auto& answer : answers) {
      if (is_keeper_observer(answer, replies)) answer.state.srvr.mode = ZookeeperMode::observer;
    }

    const auto timeout = election_timeout_ ? election_timeout_ : history_->times.election_timeout;
    const auto settling = std::max(kSettling, timeout.value_or(Nanoseconds{}) / 5 * 6);
    Facts facts;
    facts.traits = {.fencing = Fencing::fenced,
                    .failure_detection = kElection,
                    .settling = settling,
                    .election_timeout = timeout,
                    .heartbeat_interval = history_->times.heartbeat_interval,
                    .failover_time = 2 * settling};
    const auto* const leader = find_leader(answers);
    for (const auto& answer : answers) {
      add_claim(answer, leader, facts);
      if (answer.state.epoch()) mntr_requests_.add_gap(answer.member, facts.warnings);
      const bool serves = answer.state.srvr.mode.has_value();
      if (serves ? !answer.state.alone() : leader != nullptr) add_position(answer, facts);
      if (!may_be_hidden_leader(answer, answers))
        facts.views.push_back({.member = answer.member,
                               .asked = answer.times,
                               .source = "zab",
                               .serving = serves,
                               .reason = serves ? "" : "the server is not part of a quorum"});
      if (answer.state.followers.voters) add_membership(answer, facts);
      history_->voters = answer.state.followers.voters.value_or(history_->voters);
    }
    return facts;
  }

  Task<void> check_service(std::span<const ZookeeperAnswer> answers, Facts& into,
                           SteadyTime deadline) override {
    const auto leaders = std::ranges::count(into.claims, Claim::leader, &LeadershipClaim::claim);
    for (const auto& answer : answers) {
      const auto& claim = *std::ranges::find(into.claims, answer.member, &LeadershipClaim::member);
      peers_.at(answer.member)
          ->evidence.observe(claim, leaders == 1 && claim.claim == Claim::leader, answer.state.srvr,
                             answer.state.followers, into);
    }
    into.service.push_back(
        not_verified(Operation::read, "a read needs a session, and opening a session is a write"));
    co_await check_writes(answers, into, deadline);
  }

  Task<void> check_writes(std::span<const ZookeeperAnswer> answers, Facts& into, SteadyTime deadline) {
    std::vector<std::string> serving;
    for (const auto& answer : answers) {
      if (answer.state.srvr.mode) serving.push_back(answer.member);
    }
    // A follower serves clients only while it has a leader, which leaderServes=no hides from the probe.
    const bool is_leader_hidden = std::ranges::any_of(
        answers, [answers](const auto& answer) { return may_be_hidden_leader(answer, answers); });
    const auto route = is_leader_hidden ? WriteRoute::any_of(serving) : WriteRoute::leader_or(serving);

    const auto connect = [this](const std::string& member) -> WriteCheck::Write {
      auto connector = client_of(member).connector().sibling("write check");
      return std::bind_front(&ZookeeperWriter::write,
                             std::make_shared<ZookeeperWriter>(std::move(connector), write_path_));
    };
    return write_check_.run(route, connect, into, deadline);
  }

  bool has_vote(const std::string& member) const {
    return !peers_.at(member)->is_observer && !quorum_.is_removed(member, history_->leader);
  }

  /// Without `mntr`, every member that was never seen as an observer counts as a voter, including one that
  /// has been down since the daemon started.
  void finish(Facts& facts, bool /*is_confirmation*/) override {
    const auto unlisted = quorum_.report_unlisted(history_->leader, size(), facts);
    if (unlisted == 0) report_unlisted_count(history_->voters, size(), facts.warnings);
    const auto possible_voters = static_cast<std::size_t>(
        std::ranges::count_if(peers_, [this](const auto& peer) { return has_vote(peer.first); }));
    if (history_->voters > 0 || possible_voters == 0) return;
    for (const auto& claim : facts.claims) {
      if (claim.claim != Claim::leader || claim.tenure.lineage != "ensemble") continue;
      // A leader has a majority, so fewer voters are down than respond. Any further members must be
      // observers.
      const auto responding =
          static_cast<std::size_t>(std::ranges::count_if(facts.claims, &LeadershipClaim::votes));
      most_voters_ = std::max(most_voters_, 2 * responding - 1);
      const auto voters = static_cast<unsigned>(std::min(possible_voters, most_voters_) + unlisted);
      facts.memberships.push_back(
          {.member = claim.member, .asked = claim.asked, .lineage = "ensemble", .voters = voters});
    }
  }

  /// Null unless exactly one member reports being the leader of the ensemble.
  const ZookeeperAnswer* find_leader(std::span<const ZookeeperAnswer> answers) {
    const ZookeeperAnswer* found = nullptr;
    for (const auto& answer : answers) {
      if (answer.state.srvr.mode != ZookeeperMode::leader) continue;
      if (found) return nullptr;
      found = &answer;
    }
    if (!found) return nullptr;
    history_->leader = found->member;
    history_->epoch = found->state.epoch();
    return found;
  }

  /// With leaderServes=no, the leader refuses clients just like a member outside the quorum.
  static bool may_be_hidden_leader(const ZookeeperAnswer& answer, std::span<const ZookeeperAnswer> answers) {
    const auto follows = [](const ZookeeperAnswer& other) {
      return other.state.srvr.mode && !other.state.leads();
    };
    const auto leads = [](const ZookeeperAnswer& other) { return other.state.leads(); };
    return !answer.state.srvr.mode && std::ranges::any_of(answers, follows) &&
           std::ranges::none_of(answers, leads);
  }

  void add_claim(const ZookeeperAnswer& answer, const ZookeeperAnswer* leader, Facts& facts) {
    const auto& state = answer.state;
    LeadershipClaim claim;
    claim.member = answer.member;
    claim.asked = answer.times;
    claim.names_leader = true;
    auto& peer = *peers_.at(answer.member);
    if (state.srvr.mode == ZookeeperMode::observer) peer.is_observer = true;
    if (state.srvr.mode == ZookeeperMode::follower) peer.is_observer = false;
    claim.may_lead = !peer.is_observer;
    claim.votes = has_vote(answer.member);
    if (state.srvr.mode) {
      claim.claim = state.leads() ? Claim::leader : Claim::not_leader;
      claim.tenure.epoch = state.epoch();
      // Each standalone server has its own data.
      claim.tenure.lineage = state.alone() ? "standalone " + answer.member : "ensemble";
    }

    claim.refuses_clients = !state.srvr.mode;
    if (claim.claim == Claim::not_leader) {
      // A follower serves clients only while it is connected to a leader, but does not report which.
      claim.hears_leader = true;
      claim.names_leader = leader != nullptr;
      if (leader) claim.follows = leader->member;
    }
    facts.claims.push_back(std::move(claim));
  }

  /// Until its first transaction in an epoch, a follower reports a zxid of an earlier epoch, or 0.
  void add_position(const ZookeeperAnswer& answer, Facts& facts) const {
    const auto& state = answer.state;
    ReplicaPosition position;
    position.member = position.reported_by = answer.member;
    position.asked = answer.times;
    position.role = state.leads() ? Role::leader : Role::replica;
    position.unit = PositionUnit::entries;
    position.link = state.leads() ? Link::unknown : Link::up;
    if (!state.srvr.mode) {
      position.link = Link::down;
    } else if (state.srvr.keeper) {
      position.lineage = "log";
      position.position = state.srvr.zxid;
    } else if (state.leads() || history_->epoch == state.srvr.zxid >> kEpochShift ||
               (!history_->epoch && state.srvr.zxid > 0)) {
      position.lineage = fmt::format("epoch {}", state.srvr.zxid >> kEpochShift);
      position.position = state.srvr.zxid & 0xFFFF'FFFFU;
    }
    facts.positions.push_back(std::move(position));
  }

  static void add_membership(const ZookeeperAnswer& answer, Facts& facts) {
    const auto& followers = answer.state.followers;
    facts.memberships.push_back(
        {.member = answer.member,
         .asked = answer.times,
         .lineage = "ensemble",
         .voters = *followers.voters,
         .learners = 0,
         .heard_from = followers.synced ? std::optional(std::min(*followers.synced + 1, *followers.voters))
                                        : std::nullopt});
  }

  std::shared_ptr<ZookeeperHistory> history_;
  ProbeMemory::ByMember<ZookeeperPeer> peers_;
  std::optional<Nanoseconds> election_timeout_;  ///< as configured
  std::string write_path_;
  WriteCheck write_check_;
  ZookeeperQuorum quorum_;
  std::size_t most_voters_ = 0;  ///< the upper bound that follows from the observed majorities
  SteadyTime next_mntr_{}, next_conf_{};
  OptionalPart mntr_requests_{GapPart::membership, "its followers (mntr)"};
};

ProbeMaker read(config::Fields& fields) {
  ZookeeperOptions options;
  options.access =
      read_access(fields, kPort, "Client address of every member, including observers (default port 2181).");
  fields.optional(
      "election_timeout", &options.election_timeout,
      "The servers' tickTime multiplied by their syncLimit, if the `conf` command is not allowed. "
      "If the value is unknown, quorumwatch_election_timeout_margin_ratio is absent.");
  fields.check("election_timeout", options.election_timeout != Nanoseconds{}, "must be greater than 0");
  options.write_check = write_check_field(
      fields, "committing an update that changes no znode", [&options](config::Fields& inner) {
        inner.optional("path", &options.write_path,
                       "The znode that the update names. It does not have to exist.");
        inner.check("path", options.write_path.starts_with('/') && !options.write_path.ends_with('/'),
                    "must start with '/' and must not end with '/'");
      });

  const auto make = [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    auto clients = TextClient::make(context, options.access);
    if (!clients) return std::unexpected(clients.error());
    return std::make_unique<Zookeeper>(context, options, std::move(*clients));
  };
  return with_certificates(options.access.tls, make);
}

constexpr const MetricFamily* kZookeeperFamilies[] = {&kMemberServing};

void add_zookeeper_variables(RunbookVariables& variables) {
  variables.add("ZOOKEEPER_NODES", RunbookVariables::join(variables.addresses("members", kPort)));
  const auto over_tls =
      fmt::format(R"(timeout 10 {} -quiet -verify_quiet{} -connect "${{1#telnet://}}")",
                  s_client_command(variables), variables.skips_verification() ? "" : " -verify_return_error");
  variables.add_command("ZOOKEEPER_SEND", "curl -gsS -m 2", variables.has_key("tls") ? over_tls : "");
}

}  // namespace

extern const ProbeKind kZookeeper;
const ProbeKind kZookeeper{
    .system = "zookeeper",
    .summary = "ZooKeeper 3.5 to 3.9, and ClickHouse Keeper",
    .asks =
        "The `srvr` command on every member, which ZooKeeper always allows, and `conf` on every member and "
        "`mntr` on the leader "
        "if they are in 4lw.commands.whitelist. No permissions are required. The write check opens a session "
        "with one "
        "server and sends a setData whose version does not match.",
    .metrics = kZookeeperFamilies,
    .read = read,
    .runbook_variables = add_zookeeper_variables,
};

}  // namespace qw::probes
