// Monitors where each Pacemaker resource runs, quorum, fencing and maintenance mode. Runs crm_mon on this
// host and fetches its output from the daemons in `peers`. A node whose daemon is unreachable is not visible.
#include "daemon/core/base/text.hpp"
#include "probes/common/bookmarks.hpp"
#include "probes/common/connections/http_member.hpp"
#include "probes/common/connections/local.hpp"
#include "probes/common/connections/members.hpp"
#include "probes/systems/pacemaker/pacemaker_cluster.hpp"

namespace qw::probes {
namespace {

constexpr const char* kDisabledRoles[] = {"Stopped", "stopped", "Unpromoted", "unpromoted", "Slave", "slave"};

struct PacemakerOptions {
  std::string programs = "/usr/sbin";
  Access peers;
  Login login;
};

/// Pacemaker's own tools on this host.
class CrmMon {
 public:
  CrmMon(ProbeContext context, std::string directory)
      : context_(std::move(context)), directory_(std::move(directory)) {}

  /// What parse_pacemaker_status() reads.
  Task<Result<std::string>> query(SteadyTime deadline) {
    std::vector<std::string> words{directory_ + "/crm_node", "--name"};
    // If crm_node failed, `self_` is its error message.
    if (self_.empty() || self_.contains(' ')) {
      auto name = co_await program_output(context_, words, deadline);
      if (!name) co_return name;
      self_ = sanitize(trim(*name));
    }
    words = {directory_ + "/crm_mon", "--output-as=xml", "--one-shot", "--inactive"};
    const auto status = co_await program_output(context_, words, deadline);
    if (!status) co_return status;
    const auto constraints = co_await query_constraints(*status, deadline);
    co_return self_ + "\n" + constraints + *status;
  }

  /// Any client of the HTTP server can call this, so concurrency is limited.
  Task<Result<std::string>> query_for_peer(SteadyTime deadline) {
    constexpr long kMaxAtOnce = 8;
    const auto turn = turns_;
    if (turn.use_count() > kMaxAtOnce) co_return fail(ErrorKind::internal, "too many concurrent requests");
    const auto text = co_await query(deadline);
    co_return text.transform(wire::without_exit_reasons);
  }

 private:
  /// The constraints show what depends on a disabled resource or a ticket. Empty without either, or on an
  /// error.
  Task<std::string> query_constraints(const std::string& status, SteadyTime deadline) {
    const auto is_target = [&status](const char* role) {
      return status.contains(std::string("target_role=\"") + role);
    };
    if (std::ranges::none_of(kDisabledRoles, is_target) && !status.contains("<ticket ")) co_return "";
    std::vector<std::string> words{directory_ + "/cibadmin", "--query", "--xpath",
                                   "//constraints | //tickets"};
    const auto text = co_await program_output(context_, std::move(words), deadline);
    co_return text && text->contains("</constraints>") && !text->contains("<pacemaker-result") ? *text : "";
  }

  ProbeContext context_;
  std::string directory_, self_;
  std::shared_ptr<bool> turns_ = std::make_shared<bool>();
};

/// This node, or the daemon on another node. It takes the node's name after the first response.
struct PacemakerSource {
  std::string known_as;
  std::optional<HttpMember> daemon;
  const std::string& name() const { return known_as; }
  std::string address() const { return daemon ? daemon->name() : "localhost"; }
};

class Pacemaker final : public MemberProbe<PacemakerSource, wire::PacemakerStatus> {
 public:
  Pacemaker(const ProbeContext& context, std::deque<PacemakerSource> sources, const std::string& programs)
      : MemberProbe(context.clock, std::move(sources)),
        context_(context),
        local_(std::make_shared<CrmMon>(context, programs)),
        word_(std::make_shared<LocalWord>(
            [local = local_](SteadyTime deadline) { return local->query_for_peer(deadline); })),
        names_(context, "nodes") {}

 private:
  using NodeAnswer = Answer<wire::PacemakerStatus>;

  Task<Result<NodeAnswer>> query_member(PacemakerSource& source, bool /*is_confirmation*/,
                                        SteadyTime deadline) override {
    if (context_.offer && size() > 1) context_.offer("pacemaker", word_);
    const auto sent = clock().steady();
    Result<wire::PacemakerStatus> status;
    if (source.daemon) {
      auto response =
          co_await source.daemon->get("/api/v1/local/pacemaker", &wire::parse_pacemaker_status, deadline);
      if (!response) co_return std::unexpected(response.error());
      status = std::move(response->value);
    } else {
      auto text = co_await local_->query(deadline);
      if (!text) co_return std::unexpected(text.error());
      status = co_await read_reply<wire::PacemakerStatus>(context_.pool, std::move(*text),
                                                          &wire::parse_pacemaker_status);
      if (!status) co_return std::unexpected(status.error());
    }
    source.known_as = status->self;
    co_return NodeAnswer{status->self, {sent, clock().steady()}, std::move(*status)};
  }

  /// With the same configuration on all nodes, each node is also one of its own peers.
  Facts read(std::span<const NodeAnswer> answers) override {
    std::vector<NodeAnswer> nodes;
    for (const auto& answer : answers) {
      if (std::ranges::count(nodes, answer.member, &NodeAnswer::member) == 0) nodes.push_back(answer);
    }
    return pacemaker_facts(nodes);
  }

  void add_risks(std::span<const NodeAnswer> answers, Facts& into) override {
    const auto is_risky = [](const auto& node) {
      return node.state.ignores_quorum && node.state.nodes.size() > 1;
    };
    if (std::ranges::none_of(answers, is_risky)) return;
    into.risky_settings.push_back(
        {"no-quorum-policy",
         "no-quorum-policy is ignore, so only fencing keeps both sides of a partition from running the same "
         "resources: set up two_node or a quorum device in Corosync before you change the policy to stop"});
  }

  /// A node that is down keeps its name across a restart of this daemon, and so keeps its alerts.
  Task<void> add_history(Facts& facts) override {
    co_await names_.load();
    const auto stored = std::exchange(names_.values(), {});
    for (auto& source : clients()) {
      const auto address = source.address();
      if (const auto found = stored.find(address); found != stored.end() && source.known_as == address) {
        source.known_as = found->second;
        for (auto& failed : facts.unanswered) {
          if (failed.member == address) failed.member = source.known_as;
        }
      }
      if (source.known_as != address) names_.values()[address] = source.known_as;
    }
    names_.save(facts);
  }

  /// In a confirmation the other nodes are not unknown, because they were just probed.
  void finish(Facts& facts, bool is_confirmation) override {
    if (is_confirmation)
      std::erase_if(facts.claims, [](const LeadershipClaim& claim) { return claim.tenure.token.empty(); });
  }

  ProbeContext context_;
  std::shared_ptr<CrmMon> local_;
  std::shared_ptr<LocalWord> word_;
  Bookmarks names_;  ///< of the nodes, by address
};

ProbeMaker read_pacemaker(config::Fields& fields) {
  constexpr std::uint16_t kPagePort = 10979;
  PacemakerOptions options;
  std::vector<std::string> peers;
  std::set<net::HostPort> seen;
  fields.optional("peers", &peers,
                  "HTTP addresses (host[:port]) of the quorumwatch daemons on the other nodes, preferably on "
                  "a different network from Corosync's. The list may include this daemon. Each daemon lists "
                  "the others and serves its node's status to them at /api/v1/local/pacemaker.");
  options.peers.members = read_members(fields, {.key = "peers", .default_port = kPagePort}, peers, seen);
  config::tls_fields(fields, options.peers.tls);
  options.login =
      read_login(fields, "User name for the peers' HTTP endpoints, if they require authentication.");
  fields.optional("programs", &options.programs, "Directory that contains crm_mon, crm_node and cibadmin.");
  return [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    auto daemons =
        HttpMember::make(context, options.peers,
                         HttpMember::Token::basic(options.login.username, options.login.password.value));
    if (!daemons) return std::unexpected(daemons.error());
    std::deque<PacemakerSource> sources;
    sources.push_back({"localhost", std::nullopt});
    for (auto& daemon : *daemons) sources.push_back({daemon.name(), std::move(daemon)});
    return std::make_unique<Pacemaker>(context, std::move(sources), options.programs);
  };
}

constexpr KnownProgram kPacemakerPrograms[] = {
    {.program = "pacemakerd",
     .complete = true,
     .advice = "The daemon needs the group haclient, and the other nodes as `peers`. See `quorumwatch probes "
               "pacemaker`."},
};

}  // namespace

extern const ProbeKind kPacemaker;
const ProbeKind kPacemaker{
    .system = "pacemaker",
    .summary = "Pacemaker 2.0.3 to 3 and Corosync on this host, with a daemon on each node",
    .asks =
        "crm_mon, crm_node and, while a resource is disabled or there are tickets, cibadmin --query on this "
        "host (requires the "
        "haclient group and a read-only ACL), and the same "
        "output from the daemons in `peers`.",
    .metrics = pacemaker_families(),
    .read = read_pacemaker,
    .programs = kPacemakerPrograms,
};

}  // namespace qw::probes
