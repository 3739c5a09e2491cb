// Measures who leads a ZooKeeper ensemble and since which epoch, how far each follower is behind, and how
// many more voters may fail. Asks every member `srvr`, which every ZooKeeper allows, and the leader `mntr`
// where that is allowed, too. Cannot see the clocks, nor which member leads where the leader serves no
// clients (leaderServes=no).
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/connections/text_client.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/members/member_probe.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/systems/zookeeper/wire/zookeeper_words.hpp"

namespace qw::probes {
namespace {

using wire::ZookeeperMode;

constexpr std::uint16_t kPort = 2181;
constexpr unsigned kEpochShift = 32;  ///< a zxid is the epoch and a number within it
/// Followers see the connection to a dead leader close, and then gather votes for so long.
constexpr Nanoseconds kElection = std::chrono::milliseconds(200);
/// A leader that was cut off notices it after tickTime * syncLimit, by default 10 s.
constexpr Nanoseconds kSettling = std::chrono::seconds(12);
/// A word that is not allowed leaves a line in the server's log each time.
constexpr Nanoseconds kAskRefusedAgain = std::chrono::minutes(10);
/// A Keeper observer's zxid is within this many transactions, plus 1%, of the ensemble's.
constexpr std::uint64_t kObserverLag = 100;

struct Said {
  wire::ZookeeperState state;
  wire::ZookeeperFollowers followers = {};

  bool leads() const { return state.mode == ZookeeperMode::leader || alone(); }
  bool alone() const { return state.mode == ZookeeperMode::standalone; }
  std::optional<std::uint64_t> epoch() const {
    if (state.keeper || state.mode != ZookeeperMode::leader) return std::nullopt;
    return state.zxid >> kEpochShift;
  }
};
using ZookeeperAnswer = Answer<Said>;

class Zookeeper final : public MemberProbe<TextClient, Said> {
 public:
  Zookeeper(const Clock& clock, std::deque<TextClient> members) : MemberProbe(clock, std::move(members)) {}

  void inherit(Probe& before) override {
    auto* const other = dynamic_cast<Zookeeper*>(&before);
    if (!other) return;
    leader_ = other->leader_;
    epoch_ = other->epoch_;
    for (const auto& member : clients()) {
      if (other->observers_.contains(member.name())) observers_.insert(member.name());
    }
    voters_ = other->voters_;
  }

 private:
  Task<Result<ZookeeperAnswer>> query_member(TextClient& member, bool is_confirmation,
                                             SteadyTime deadline) override {
    auto answer = co_await ask_state(member, deadline);
    // For an instant a new leader still tells the epoch of its predecessor, as if both led in the same one.
    const bool is_new = answer && answer->state.leads() && leader_ != answer->member;
    if (is_new) answer = co_await ask_state(member, deadline);
    if (!is_confirmation && answer && answer->state.epoch() && clock().steady() >= next_mntr_) {
      const auto now = clock().steady();
      const auto told = co_await member.ask("mntr", half_way(deadline));
      if (told) answer->state.followers = wire::parse_zookeeper_mntr(told->text);
      if (told && !answer->state.followers.voters) next_mntr_ = now + kAskRefusedAgain;
    }
    co_return answer;
  }

  static Task<Result<ZookeeperAnswer>> ask_state(TextClient& member, SteadyTime deadline) {
    const auto told = co_await member.ask("srvr", deadline);
    if (!told) co_return std::unexpected(told.error());
    const auto state = wire::parse_zookeeper_srvr(told->text);
    if (!state) co_return std::unexpected(state.error());
    co_return ZookeeperAnswer{member.name(), told->asked, Said{.state = *state}};
  }

  /// A ClickHouse Keeper observer reports `standalone`, because it is not a follower and has no followers.
  /// Unlike a separate server, it shares the ensemble's zxid.
  bool is_keeper_observer(const ZookeeperAnswer& answer, std::span<const ZookeeperAnswer> answers) const {
    if (!answer.state.state.keeper || !answer.state.alone()) return false;
    if (observers_.contains(answer.member)) return true;
    return std::ranges::any_of(answers, [own = answer.state.state.zxid](const ZookeeperAnswer& other) {
      const auto& state = other.state.state;
      const auto [low, high] = std::minmax(own, state.zxid);
      return state.keeper && state.mode && !other.state.alone() && high - low <= kObserverLag + high / 100;
    });
  }

  Facts read(std::span<const ZookeeperAnswer> replies) override {
    std::vector<ZookeeperAnswer> answers(replies.begin(), replies.end());
    for (auto& answer : answers) {
      if (is_keeper_observer(answer, replies)) answer.state.state.mode = ZookeeperMode::observer;
    }
    Facts facts;
    facts.traits = {.fencing = Fencing::fenced,
                    .failure_detection = kElection,
                    .settling = kSettling,
                    .failover_time = 2 * kSettling};
    const auto* const leader = find_leader(answers);
    for (const auto& answer : answers) {
      add_claim(answer, leader, facts);
      const bool serves = answer.state.state.mode.has_value();
      if (serves ? !answer.state.alone() : leader != nullptr) add_position(answer, facts);
      if (!may_be_hidden_leader(answer, answers))
        facts.views.push_back({.member = answer.member,
                               .asked = answer.asked,
                               .source = "zab",
                               .serving = serves,
                               .reason = serves ? "" : "the server is not part of a quorum"});
      if (answer.state.followers.voters) add_membership(answer, facts);
      voters_ = answer.state.followers.voters.value_or(voters_);
    }
    return facts;
  }

  /// Where `mntr` is closed, all members vote that were never seen to observe. So one counts that has been
  /// down since we started.
  void finish(Facts& facts, bool /*is_confirmation*/) override {
    if (voters_ > 0 || observers_.size() >= size()) return;
    for (const auto& claim : facts.claims) {
      if (claim.claim != Claim::leader || claim.tenure.lineage != "ensemble") continue;
      // A leader has a majority, so that fewer voters are down than answer. The others must be observers.
      const auto heard =
          static_cast<std::size_t>(std::ranges::count_if(facts.claims, &LeadershipClaim::votes));
      most_voters_ = std::max(most_voters_, 2 * heard - 1);
      const auto voters = static_cast<unsigned>(std::min(size() - observers_.size(), most_voters_));
      facts.memberships.push_back(
          {.member = claim.member, .asked = claim.asked, .lineage = "ensemble", .voters = voters});
    }
  }

  /// Null: nobody, or more than one, says that it leads the ensemble.
  const ZookeeperAnswer* find_leader(std::span<const ZookeeperAnswer> answers) {
    const ZookeeperAnswer* found = nullptr;
    for (const auto& answer : answers) {
      if (answer.state.state.mode != ZookeeperMode::leader) continue;
      if (found) return nullptr;
      found = &answer;
    }
    if (!found) return nullptr;
    leader_ = found->member;
    epoch_ = found->state.epoch();
    return found;
  }

  /// With leaderServes=no, the leader refuses clients just like a member outside the quorum.
  static bool may_be_hidden_leader(const ZookeeperAnswer& answer, std::span<const ZookeeperAnswer> answers) {
    const auto follows = [](const ZookeeperAnswer& one) {
      return one.state.state.mode && !one.state.leads();
    };
    const auto leads = [](const ZookeeperAnswer& one) { return one.state.leads(); };
    return !answer.state.state.mode && std::ranges::any_of(answers, follows) &&
           std::ranges::none_of(answers, leads);
  }

  void add_claim(const ZookeeperAnswer& answer, const ZookeeperAnswer* leader, Facts& facts) {
    const auto& said = answer.state;
    LeadershipClaim claim;
    claim.member = answer.member;
    claim.asked = answer.asked;
    if (said.state.mode == ZookeeperMode::observer) observers_.insert(answer.member);
    if (said.state.mode == ZookeeperMode::follower) observers_.erase(answer.member);
    claim.votes = claim.may_lead = !observers_.contains(answer.member);
    if (said.state.mode) {
      claim.claim = said.leads() ? Claim::leader : Claim::not_leader;
      claim.tenure.epoch = said.epoch();
      // Each that stands alone has data of its own.
      claim.tenure.lineage = said.alone() ? "standalone " + answer.member : "ensemble";
    }
    claim.refuses_clients = !said.state.mode;
    if (claim.claim == Claim::not_leader) {
      // It serves only while it hears from a leader, and does not say from whom.
      claim.hears_leader = true;
      claim.names_leader = leader != nullptr;
      if (leader) claim.follows = leader->member;
    }
    facts.claims.push_back(std::move(claim));
  }

  /// Until its first transaction of an epoch a follower tells the last one that it knew before, or none.
  void add_position(const ZookeeperAnswer& answer, Facts& facts) const {
    const auto& said = answer.state;
    ReplicaPosition position;
    position.member = position.reported_by = answer.member;
    position.asked = answer.asked;
    position.role = said.leads() ? Role::leader : Role::replica;
    position.unit = PositionUnit::entries;
    position.link = said.leads() ? Link::unknown : Link::up;
    if (!said.state.mode) {
      position.link = Link::down;
    } else if (said.state.keeper) {
      position.lineage = "log";
      position.position = said.state.zxid;
    } else if (said.leads() || epoch_ == said.state.zxid >> kEpochShift) {
      position.lineage = fmt::format("epoch {}", said.state.zxid >> kEpochShift);
      position.position = said.state.zxid & 0xFFFF'FFFFU;
    }
    facts.positions.push_back(std::move(position));
  }

  static void add_membership(const ZookeeperAnswer& answer, Facts& facts) {
    const auto& followers = answer.state.followers;
    facts.memberships.push_back(
        {.member = answer.member,
         .asked = answer.asked,
         .lineage = "ensemble",
         .voters = *followers.voters,
         .learners = 0,
         .heard_from = followers.synced ? std::optional(std::min(*followers.synced + 1, *followers.voters))
                                        : std::nullopt});
  }

  std::string leader_;                  ///< who led last
  std::optional<std::uint64_t> epoch_;  ///< in which it did
  std::set<std::string> observers_;     ///< also while they answer nothing else
  std::size_t voters_ = 0;              ///< as a leader counted them last; 0: none has
  std::size_t most_voters_ = 0;         ///< that the majorities which we saw allow
  SteadyTime next_mntr_{};              ///< not before
};

ProbeMaker read(config::Fields& fields) {
  const auto access =
      read_access(fields, kPort, "Client address of every member, including observers (default port 2181).");
  const auto make = [access](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    auto clients = TextClient::make(context, access);
    if (!clients) return std::unexpected(clients.error());
    return std::make_unique<Zookeeper>(context.clock, std::move(*clients));
  };
  return with_certificates(access.tls, make);
}

constexpr const MetricFamily* kZookeeperFamilies[] = {&kMemberServing};

void add_zookeeper_variables(RunbookVariables& variables) {
  variables.add("ZOOKEEPER_NODES", RunbookVariables::join(variables.addresses("members", kPort), " "));
}

}  // namespace

extern const ProbeKind kZookeeper;
const ProbeKind kZookeeper{
    .system = "zookeeper",
    .summary = "ZooKeeper 3.5 to 3.9, and ClickHouse Keeper",
    .asks =
        "The `srvr` command on every member, which ZooKeeper always allows, and `mntr` on the leader if it "
        "is in 4lw.commands.whitelist. No permissions are required.",
    .metrics = kZookeeperFamilies,
    .read = read,
    .runbook_variables = add_zookeeper_variables,
};

}  // namespace qw::probes
