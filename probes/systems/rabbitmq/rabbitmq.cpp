// Measures the backlog of each queue of RabbitMQ, who leads its quorum queues, and whether its nodes see each
// other. Asks every node for its view, and one of the largest part for the queues (permissions:
// kRabbitmq.asks). Cannot see messages: none is ever taken out.
#include "daemon/model/metric_names.hpp"
#include "probes/common/certificate_watch.hpp"
#include "probes/common/clock_profile.hpp"
#include "probes/common/member_metrics.hpp"
#include "probes/common/member_probe.hpp"
#include "probes/common/readings.hpp"
#include "probes/common/same_server.hpp"
#include "probes/systems/rabbitmq/rabbitmq_queues.hpp"

namespace qw::probes {
namespace {

constexpr MetricFamily kRabbitmqSplit{
    metric::kRabbitmqMetadataSplit, MetricType::gauge,
    "1 if the node stores its metadata in Mnesia and is partitioned from another running node.", "member"};
constexpr const MetricFamily* kRabbitmqFamilies[] = {&kRabbitmqSplit, &kRabbitmqDropped, &kRabbitmqHidden,
                                                     &kMembersDown, &kMembersUnseen};

struct RabbitmqOptions {
  Access access;
  Login login;
  NameFilter wanted;
  QueueOptions queues;
  std::string clock_profile = "queues";
};

struct RabbitmqSaid {
  std::string self;
  std::vector<wire::RabbitmqNode> nodes;
};

class Rabbitmq final : public MemberProbe<HttpMember, RabbitmqSaid> {
 public:
  Rabbitmq(const Clock& clock, std::deque<HttpMember> members, const RabbitmqOptions& options)
      : MemberProbe(clock, std::move(members)),
        same_(options.access),
        queues_(options.wanted, options.queues.worked) {
    // Nodes miss each other after net_ticktime, a minute, at the latest.
    traits_ = {.fencing = Fencing::fenced,
               .consumers = options.queues.detail,
               .clock_profile = options.clock_profile,
               .failover_time = std::chrono::minutes(1),
               .shows_causes = false};
  }

  void inherit(Probe& before) override {
    if (auto* const other = dynamic_cast<Rabbitmq*>(&before)) queues_ = std::move(other->queues_);
  }

 private:
  using Said = Answer<RabbitmqSaid>;

  Task<Result<Said>> ask_member(HttpMember& member, bool /*second_look*/, SteadyTime deadline) override {
    auto self = co_await member.get("/api/overview?disable_stats=true&columns=node",
                                    &wire::parse_rabbitmq_self, deadline);
    if (!self) co_return std::unexpected(self.error());
    auto nodes = co_await member.get("/api/nodes?columns=name,running,partitions,applications",
                                     &wire::parse_rabbitmq_nodes, deadline);
    if (!nodes) co_return std::unexpected(nodes.error());
    co_return Said{member.name(), nodes->asked, {std::move(self->value), std::move(nodes->value)}};
  }

  Facts read(std::span<const Said> answers) override {
    Facts facts;
    facts.traits = traits_;
    std::set<std::string> answering;
    for (const auto& answer : answers) {
      same_.hear(answer.member, answer.said.self);
      answering.insert(answer.said.self);
      // One address for several nodes may be a balancer, which is none of them.
      if (size() == 1 && answer.said.nodes.size() > 1) continue;
      std::erase_if(names_, [&answer](const auto& known) { return known.second == answer.member; });
      names_[answer.said.self] = same_.stands_for(answer.member);
    }
    for (const auto& answer : answers) add_view(answer, answering, facts);
    return facts;
  }

  /// `partitions` stays empty during a cut, and after a short one for good.
  static void add_view(const Said& answer, const std::set<std::string>& answering, Facts& facts) {
    std::set<std::string> down, unseen;
    bool mnesia = false;
    for (const auto& node : answer.said.nodes) {
      if (node.name == answer.said.self) {
        mnesia = node.mnesia;
        unseen.insert(node.partitions.begin(), node.partitions.end());
      } else if (!node.running) {
        (answering.contains(node.name) ? unseen : down).insert(node.name);
      }
    }
    const auto out = Readings(facts).of("member", answer.member);
    out.add(kMembersDown, down.size(), name_some(down));
    out.add(kMembersUnseen, unseen.size(), name_some(unseen));
    out.add(kRabbitmqSplit, mnesia && !unseen.empty());
  }

  bool asks_cluster() const override { return true; }
  Task<void> ask_cluster(std::span<const Said> answers, Facts& into, SteadyTime deadline) override {
    const auto& best = *std::ranges::max_element(answers, {}, [this](const Said& one) {
      return std::pair(std::ranges::count_if(one.said.nodes, &wire::RabbitmqNode::running),
                       one.member != failed_);
    });
    RabbitmqQueues::Nodes nodes{names_, {}};
    for (const auto& node : best.said.nodes) {
      if (node.running) nodes.running.insert(node.name);
    }
    const bool listed = co_await queues_.ask(client_of(best), std::move(nodes), into, deadline);
    if (!listed) failed_ = best.member;
  }

  void finish(Facts& facts, bool /*second_look*/) override {
    same_.join(facts);
    // Its web server renews the Date once a second, so that it is up to two seconds old.
    for (auto& clock : facts.clocks) clock.resolution = std::chrono::seconds(3);
  }

  Traits traits_;
  SameServer same_;
  RabbitmqQueues queues_;
  std::map<std::string, std::string> names_;  ///< of members, by node
  std::string failed_;                        ///< the last that did not list the queues
};

ProbeMaker read_rabbitmq(config::Fields& fields) {
  RabbitmqOptions options;
  options.access =
      read_http_access(fields, 15672,
                       "Management API address of every node (default port 15672). With only a load "
                       "balancer's address, queues are monitored but network partitions are not detected.");
  options.login = read_login(
      fields, "A user with the `monitoring` tag and a permissions entry on each virtual host.", true);
  options.wanted = read_name_filter(
      fields, "queues", "Queues to monitor, by name. Use `vhost/queue` for a virtual host other than `/`.");
  options.queues =
      read_queue_options(fields, {"(?i)(.*[._:-])?(dlq|dead|dead.?letters?|parked|parking(.?lot)?)",
                                  ".*_(error|skipped)", "mqtt-subscription-.*"});
  clock_profile_field(fields, options.clock_profile);
  const auto make = [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    auto members =
        HttpMember::make(context, options.access,
                         HttpMember::Token::basic(options.login.username, options.login.password.value));
    if (!members) return std::unexpected(members.error());
    return std::make_unique<Rabbitmq>(context.clock, std::move(*members), options);
  };
  return with_certificates(options.access.tls, make);
}

constexpr KnownProgram kRabbitmqPrograms[] = {
    {.program = "beam.smp",
     .listens_on = 25672,
     .probe_port = 15672,
     .advice = "Enable the rabbitmq_management plugin, then add the other nodes and a user. See `quorumwatch "
               "probes rabbitmq`."},
};

}  // namespace

extern const ProbeKind kRabbitmq;
const ProbeKind kRabbitmq{
    .system = "rabbitmq",
    .summary = "RabbitMQ 3.10 to 4.x, through the management API",
    .measures =
        "Consumer lag of each queue and its cause, poison messages and dead letters; the leader of each "
        "quorum queue and its offline or lagging members; network partitions.",
    .asks =
        "GET /api/overview and /api/nodes on every node; /api/queues, /api/vhosts, /api/exchanges and "
        "/api/bindings on one node. Requires the `monitoring` tag and, on each virtual host, permissions "
        "that match nothing.",
    .cannot_see =
        "Which message is the poison message, because no message is consumed. Streams and exclusive queues. "
        "Replication lag of quorum queues before RabbitMQ 4, and beyond the 20 busiest queues. Values are as "
        "old as the broker's statistics (5 s).",
    .metrics = kRabbitmqFamilies,
    .read = read_rabbitmq,
    .programs = kRabbitmqPrograms,
};

}  // namespace qw::probes
