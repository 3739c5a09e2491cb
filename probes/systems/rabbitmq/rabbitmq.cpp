// Monitors the backlog of each RabbitMQ queue, the leaders of quorum queues, and network partitions. Queries
// every node for its view of the cluster, and one node of the largest partition for the queues. Never
// consumes a message.
#include <array>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/unlisted_voters.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/members/clock_profile.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/members/member_probe.hpp"
#include "probes/common/members/quorums.hpp"
#include "probes/common/members/same_server.hpp"
#include "probes/common/readings.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/common/service/periodic_evidence.hpp"
#include "probes/common/service/write_check.hpp"
#include "probes/systems/rabbitmq/rabbitmq_client_ports.hpp"
#include "probes/systems/rabbitmq/rabbitmq_limits.hpp"
#include "probes/systems/rabbitmq/rabbitmq_publishers.hpp"
#include "probes/systems/rabbitmq/rabbitmq_queues.hpp"
#include "probes/systems/rabbitmq/rabbitmq_service.hpp"

namespace qw::probes {
namespace {

constexpr const MetricFamily* kRabbitmqFamilies[] = {
    &signals::kMetadataSplit, &kRabbitmqDropped, &kRabbitmqHidden,  &kRabbitmqVhost,  &kMembersDown,
    &kMembersUnseen,          &kAlarmActive,     &kListingInterval, &kListingDuration};

/// By default, nodes give up on a silent peer within 75 s. A node that waits for longer is itself hanging.
constexpr Nanoseconds kLongestWaitForPeers = std::chrono::seconds(90);

struct RabbitmqOptions {
  Access access;
  Login login;
  NameFilter filter;
  QueueOptions queues;
  std::string clock_profile = "queues";
  bool write_check = false;
  std::string write_vhost{wire::kRabbitmqCheckVhost};
};

struct RabbitmqState {
  std::string self;  ///< empty if /api/overview timed out
  std::vector<wire::RabbitmqNode> nodes;
  std::uint64_t queues = 0;
  /// /api/overview or /api/nodes timed out. They wait for all peers, so the node itself may be healthy.
  bool lacks_view = false;
};

/// A node's last requests for /api/overview.
struct RabbitmqWait {
  bool timed_out = false;
  std::optional<SteadyTime> since;  ///< of timeouts while the node was otherwise responding
};

class Rabbitmq final : public MemberProbe<HttpMember, RabbitmqState> {
 public:
  Rabbitmq(const ProbeContext& context, std::deque<HttpMember> members, const RabbitmqOptions& options)
      : MemberProbe(context.clock, std::move(members)),
        same_(options.access, context.memory),
        waiting_(context.memory.keep_each<RabbitmqWait>(options.access.member_names())),
        queues_(context.memory.keep<RabbitmqQueues>("", context, options.filter, options.queues)),
        vhosts_(context.clock),
        client_ports_(context, options.access),
        user_limits_(RabbitmqLimits::of_users(options.login.username)),
        publishers_(context.clock),
        write_check_(context, options.write_check),
        check_queue_(context.memory.keep<RabbitmqCheckQueue>(options.write_vhost, options.write_vhost)) {
    // Nodes detect a lost peer within net_ticktime, which is one minute.
    traits_ = {.fencing = Fencing::fenced,
               .consumers = options.queues.detail,
               .clock_profile = options.clock_profile,
               .failover_time = std::chrono::minutes(1),
               .shows_causes = false};
  }

 private:
  using NodeAnswer = Answer<RabbitmqState>;

  static Task<Result<NodeAnswer>> query_liveness(HttpMember& member, SteadyTime deadline) {
    const auto reply = co_await member.exchange(net::HttpRequest("GET", "/api/whoami"), deadline);
    if (!reply) co_return std::unexpected(reply.error().within("/api/whoami"));
    if (reply->status == 401 || reply->status >= 500) co_return std::unexpected(member.refusal_in(*reply));
    co_return NodeAnswer{
        member.name(), {reply->sent, reply->received}, {.self = {}, .nodes = {}, .lacks_view = true}};
  }

  Task<Result<NodeAnswer>> query_member(HttpMember& member, bool /*is_confirmation*/,
                                        SteadyTime deadline) override {
    // Since 4.0, the overview waits for a peer that has lost power. After a timeout, the local request comes
    // first, so that a slow connection gets the whole time.
    auto& waiting = *waiting_.at(member.name());
    std::optional<Result<NodeAnswer>> alive;
    if (waiting.timed_out) {
      alive = co_await query_liveness(member, deadline);
      if (!*alive) co_return std::move(*alive);
    }
    auto self = co_await member.get("/api/overview?disable_stats=true&columns=node,object_totals.queues",
                                    &wire::parse_rabbitmq_overview, alive ? deadline : half_way(deadline));
    waiting.timed_out = !self && self.error().kind() == ErrorKind::timeout;
    if (!waiting.timed_out) waiting.since.reset();
    if (waiting.timed_out && !alive) alive = co_await query_liveness(member, deadline);
    if (waiting.timed_out && *alive) {
      waiting.since = waiting.since.value_or(clock().steady());
      if (clock().steady() - *waiting.since < kLongestWaitForPeers) co_return std::move(*alive);
    }
    if (!self) co_return std::unexpected(self.error());

    auto nodes = co_await member.get(
        "/api/nodes?columns=name,running,partitions,applications,mem_alarm,disk_free_alarm,uptime,"
        "sockets_used,sockets_total,fd_used,fd_total,disk_free,disk_free_limit",
        &wire::parse_rabbitmq_nodes, deadline);
    if (!nodes && nodes.error().kind() == ErrorKind::timeout)
      co_return NodeAnswer{
          member.name(), self->times, {std::move(self->value.node), {}, self->value.queues, true}};
    if (!nodes) co_return std::unexpected(nodes.error());
    co_return NodeAnswer{member.name(),
                         nodes->times,
                         {std::move(self->value.node), std::move(nodes->value), self->value.queues}};
  }

  Facts read(std::span<const NodeAnswer> answers) override {
    Facts facts;
    facts.traits = traits_;
    facts.traits.lists_all_consumers = true;
    for (const auto& answer : answers) {
      if (answer.state.self.empty()) continue;
      same_.observe(answer.member, answer.state.self);
      // The only address of a multi-node cluster may be a load balancer, so it is not mapped to a node.
      if (size() == 1 && (answer.state.lacks_view || answer.state.nodes.size() > 1)) continue;
      std::erase_if(names_, [&answer](const auto& known) { return known.second == answer.member; });
      names_[answer.state.self] = same_.representative(answer.member);
    }
    add_views(answers, facts);
    add_alarms(answers, facts);
    return facts;
  }

  static void add_views(std::span<const NodeAnswer> answers, Facts& facts) {
    std::vector<std::string> waiting;
    for (const auto& answer : answers) {
      if (answer.state.lacks_view) {
        waiting.push_back(answer.member);
      } else {
        facts.views.push_back(view_of(answer));
      }
    }
    if (waiting.empty()) return;
    facts.warnings.push_back(gap(GapPart::membership, GapReason::timeout,
                                 "the node list times out on " + name_some(waiting) +
                                     "; that request waits for all nodes, so check for a hung node and for a "
                                     "slow network between the nodes"));
  }

  static bool lacks_overview(const NodeAnswer& answer) { return answer.state.self.empty(); }

  /// While the nodes wait for their peers, the responses to the probe are the only evidence of a majority.
  void add_waiting_minority(std::span<const NodeAnswer> answers, Facts& facts) const {
    const auto nodes = std::max(size(), running_.size());
    const auto possibly_alive = nodes - facts.unanswered.size();
    const auto is_waiting = [](const NodeAnswer& answer) { return answer.state.lacks_view; };
    if (2 * possibly_alive >= nodes || !std::ranges::all_of(answers, is_waiting)) return;
    for (const auto& answer : answers)
      facts.views.push_back({.member = answer.member,
                             .asked = answer.times,
                             .source = "rabbitmq",
                             .alive = static_cast<unsigned>(possibly_alive),
                             .nodes = static_cast<unsigned>(nodes),
                             .needs_majority = true});
  }

  void add_unlisted_nodes(const RabbitmqState& state, Facts& facts) const {
    std::vector<std::string> unmatched;
    for (const auto& node : state.nodes) {
      if (!names_.contains(node.name)) unmatched.push_back(node.name);
    }
    report_unlisted_voters(std::move(unmatched), size() - std::min(size(), names_.size()), facts.warnings);
  }

  /// `partitions` stays empty during a partition, and permanently after a short one.
  static ClusterView view_of(const NodeAnswer& answer) {
    const auto& nodes = answer.state.nodes;
    const auto self = std::ranges::find(nodes, answer.state.self, &wire::RabbitmqNode::name);
    const auto own = self != nodes.end() ? *self : wire::RabbitmqNode();
    ClusterView view{.member = answer.member,
                     .asked = answer.times,
                     .source = "rabbitmq",
                     .node = answer.state.self,
                     .lists_peers = true,
                     .alive = 1,
                     .nodes = static_cast<unsigned>(nodes.size())};
    for (const auto& node : nodes) {
      if (node.name == view.node) continue;
      auto state = node.running ? PeerState::alive : PeerState::dead;
      if (std::ranges::count(own.partitions, node.name) > 0) state = PeerState::partitioned;
      if (state == PeerState::alive) ++*view.alive;
      view.peers.push_back({.node = node.name, .state = state});
    }
    if (own.mnesia) {
      view.source = "mnesia";
      view.accepts_writes = true;
    } else if (own.khepri) {
      view.source = "khepri";
      view.needs_majority = true;
    }
    return view;
  }

  /// An alarm on any node blocks the publishers on all nodes, so nodes that are not members count too.
  void add_alarms(std::span<const NodeAnswer> answers, Facts& facts) const {
    std::map<std::string, const wire::RabbitmqNode*> nodes;
    for (const auto& answer : answers) {
      for (const auto& node : answer.state.nodes) {
        if (node.running && (node.name == answer.state.self || !nodes.contains(node.name)))
          nodes[node.name] = &node;
      }
    }
    for (const auto& [name, node] : nodes) {
      const auto member = names_.find(name);
      const auto out = Readings(facts).of("member", member != names_.end() ? member->second : name);
      out.of("alarm", "memory").add(kAlarmActive, node->memory_alarm);
      out.of("alarm", "disk").add(kAlarmActive, node->disk_alarm);
      if (member == names_.end()) continue;
      add_headroom(facts, member->second, "connections", node->descriptors, node->max_descriptors);
      // The disk's size is not reported, so this is the share of the free space that is above the limit.
      add_headroom(facts, member->second, "disk", node->disk_free_limit, node->disk_free);
    }
  }

  bool queries_cluster() const override { return true; }
  Task<void> query_cluster(std::span<const NodeAnswer> answers, Facts& into, SteadyTime deadline) override {
    // The nodes without a view may all be in one partition.
    const auto waiting =
        std::ranges::count_if(answers, [](const auto& answer) { return answer.state.lacks_view; });
    const auto& best = *std::ranges::max_element(answers, {}, [&](const NodeAnswer& answer) {
      const auto running = std::ranges::count_if(answer.state.nodes, &wire::RabbitmqNode::running);
      return std::tuple(answer.state.lacks_view ? waiting : running, !answer.state.lacks_view,
                        answer.member != queues_->failed_member());
    });
    add_waiting_minority(answers, into);
    add_unlisted_nodes(best.state, into);
    if (!update_running(best, answers)) {
      queues_->skip_round();
      into.warnings.push_back(
          gap(GapPart::queues, GapReason::timeout, "the queues are not listed until /api/nodes responds"));
      co_return;
    }
    RabbitmqNodes nodes{.members = names_,
                        .running = running_,
                        .queues = best.state.queues,
                        .times = best.times,
                        .question = question()};
    if (std::exchange(in_round_, true)) queues_->forget();
    queues_->set_start(find_start(answers));
    co_await queues_->query(client_of(best), std::move(nodes), into, deadline);
    if (!question().risks) co_return;
    queues_->add_requirements(best.state.nodes, best.state.queues, into);
    use_member_names(into.requirements, names_);
    if (size() < best.state.nodes.size())
      into.requirements.push_back(unverified(risk::kPlacement, "not all nodes are members of the target",
                                             "list every node in 'members'"));
  }

  RabbitmqStart find_start(std::span<const NodeAnswer> answers) const {
    RabbitmqStart start{.is_complete = answers.size() == size()};
    const auto now = clock().wall();
    for (const auto& answer : answers) {
      if (answer.state.lacks_view) start.is_complete = false;
      for (const auto& node : answer.state.nodes) {
        if (!node.running) continue;
        if (node.uptime) {
          start.earliest = std::min<WallTime>(start.earliest.value_or(now), now - *node.uptime);
        } else {
          start.is_complete = false;
        }
      }
    }
    return start;
  }

  /// Returns false if the running nodes are unknown. A node that is left out counts as a lost voter.
  bool update_running(const NodeAnswer& best, std::span<const NodeAnswer> answers) {
    if (best.state.lacks_view) {
      if (running_.empty() &&
          (size() == 1 || answers.size() < size() || std::ranges::any_of(answers, lacks_overview)))
        return false;
      for (const auto& answer : answers) {
        if (!lacks_overview(answer)) running_.insert(answer.state.self);
      }
      return true;
    }
    running_.clear();
    for (const auto& node : best.state.nodes) {
      if (node.running) running_.insert(node.name);
      if (node.name != best.state.self) continue;
      // After a partition has healed, Mnesia stays split, but quorum queues work again.
      for (const auto& answer : answers) {
        if (std::ranges::count(node.partitions, answer.state.self) > 0) running_.insert(answer.state.self);
      }
    }
    return true;
  }

  Task<void> check_service(std::span<const NodeAnswer> answers, Facts& into, SteadyTime deadline) override {
    std::vector<ReadCheck::Member> nodes;
    std::vector<std::string> publishers;
    for (const auto& [member, times, state] : answers) {
      nodes.push_back({member});
      publishers.push_back(member);
      const auto self = std::ranges::find(state.nodes, state.self, &wire::RabbitmqNode::name);
      if (self == state.nodes.end()) continue;
      if (self->uptime && names_.contains(state.self))
        into.processes.push_back({.member = member, .asked = times, .uptime = self->uptime});
    }

    into.service.push_back(not_verified(Operation::read, "a read would take a message from a queue"));
    const auto request = [this](const std::string& node, SteadyTime until) {
      return check_rabbitmq_vhosts(&client_of(node), until);
    };
    co_await vhosts_.run(std::move(nodes), request, into, half_way(deadline));

    if (write_check_.is_enabled() && !answers.empty()) {
      const auto& answer = answers.front();
      co_await check_queue_->inspect(&client_of(answer), answer.state.nodes, clock().steady(),
                                     half_way(deadline));
    }
    const auto& obstacle = check_queue_->obstacle();
    auto route = obstacle ? WriteRoute::none(*obstacle) : WriteRoute::any_of(std::move(publishers));
    const WriteCheck::Connect connect = [this](const std::string& node) -> WriteCheck::Write {
      return std::bind_front(&RabbitmqCheckQueue::publish, check_queue_, client_of(node).sibling());
    };
    co_await write_check_.run(std::move(route), connect, into, deadline);
    if (!answers.empty()) co_await check_limits(answers.front(), into, deadline);
    if (!answers.empty() && !answers.front().state.lacks_view)
      co_await publishers_.poll(client_of(answers.front()), queues_->routed(), into, half_way(deadline));
    co_await check_client_ports(answers, into, deadline);
    co_await queues_->report_lost_messages(into);
  }

  Task<void> check_client_ports(std::span<const NodeAnswer> answers, Facts& into, SteadyTime deadline) {
    std::map<std::string, std::string> nodes;
    for (const auto& answer : answers) {
      if (!lacks_overview(answer)) nodes.emplace(answer.member, answer.state.self);
    }
    if (!answers.empty() && !answers.front().state.lacks_view) {
      auto& source = client_of(answers.front());
      co_await client_ports_.refresh(source, nodes, clock().steady(), half_way(deadline));
      // The broker counts each write check as a connection.
      if (!write_check_.is_enabled()) co_await client_ports_.count_clients(source, nodes, half_way(deadline));
    }
    co_await client_ports_.check(into, deadline);
  }

  Task<void> check_limits(const NodeAnswer& node, Facts& into, SteadyTime deadline) {
    const std::array all{&vhost_limits_, &user_limits_};
    for (auto* const limits : all) {
      if (!node.state.lacks_view)
        co_await limits->poll(client_of(node), clock().steady(), half_way(deadline));
      limits->add_gaps(node.member, into.warnings);
    }
    vhost_limits_.fullest(clock().steady()).report(node.member, into);
    user_limits_.fullest(clock().steady()).report_login(node.member, "user", into);
  }

  void finish(Facts& facts, bool is_confirmation) override {
    if (!is_confirmation) in_round_ = false;
    if (!is_confirmation && facts.unanswered.size() == size()) queues_->skip_round();
    same_.join(facts);
    // The web server caches the Date header, which can be up to two seconds old.
    for (auto& clock : facts.clocks) clock.resolution = std::chrono::seconds(3);
  }

  Traits traits_;
  SameServer same_;
  ProbeMemory::ByMember<RabbitmqWait> waiting_;
  std::shared_ptr<RabbitmqQueues> queues_;
  PeriodicEvidence vhosts_;
  RabbitmqClientPorts client_ports_;
  RabbitmqLimits vhost_limits_ = RabbitmqLimits::of_vhosts();
  RabbitmqLimits user_limits_;
  RabbitmqPublishers publishers_;
  WriteCheck write_check_;
  std::shared_ptr<RabbitmqCheckQueue> check_queue_;
  bool in_round_ = false;                     ///< stays set if the round is canceled
  std::map<std::string, std::string> names_;  ///< member names, by node
  std::set<std::string> running_;             ///< nodes, in the latest view of the largest partition
};

ProbeMaker read_rabbitmq(config::Fields& fields) {
  RabbitmqOptions options;
  options.access =
      read_http_access(fields, 15672,
                       "Management API address of every node (default port 15672). With only a load "
                       "balancer's address, queues are monitored but network partitions are not detected.");
  options.login = read_login(
      fields, "A user with the `monitoring` tag and a permissions entry on each virtual host.", true);
  options.filter = read_name_filter(
      fields, "queues", "Queues to monitor, by name. Use `vhost/queue` for a virtual host other than `/`.");
  options.queues = read_queue_options(fields, rabbitmq_parked_names());
  clock_profile_field(fields, options.clock_profile);
  options.write_check =
      write_check_field(fields, "publishing a persistent message to the exchange `quorumwatch.write_check`",
                        [&options](config::Fields& inner) {
                          inner.optional("vhost", &options.write_vhost, "The virtual host of the exchange.");
                        });
  const auto make = [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    const auto token = HttpMember::Token::basic(options.login.username, options.login.password.value);
    auto members = HttpMember::make(context, options.access, token);
    if (!members) return std::unexpected(members.error());
    return std::make_unique<Rabbitmq>(context, std::move(*members), options);
  };
  return with_certificates(options.access.tls, make);
}

constexpr KnownProgram kRabbitmqPrograms[] = {
    {.program = "beam.smp",
     .listens_on = 25672,
     .probe_port = 15672,
     .advice = "Add the other nodes and a user. Each node needs the rabbitmq_management plugin. See "
               "`quorumwatch probes rabbitmq`.",
     .tls_port = 15671},
};

/// Empty unless the last probe round has named the topic's virtual host.
std::string_view find_rabbitmq_vhost(const Round* round, std::string_view topic) {
  if (round == nullptr) return {};
  for (const auto& reading : round->facts->readings) {
    if (reading.family == &kRabbitmqVhost && reading.labels.front().second == topic)
      return reading.labels.back().second;
  }
  return {};
}

void add_rabbitmq_variables(RunbookVariables& variables) {
  add_http_variables(variables, 15672);
  const auto queue = variables.queue();
  auto vhost = find_rabbitmq_vhost(variables.round(), queue);
  if (vhost.empty()) {
    const auto slash = queue.find('/', 1);
    vhost = slash == std::string_view::npos ? "/" : queue.substr(0, slash);
  }
  variables.add("RABBITMQ_VHOST", vhost);
  variables.add("RABBITMQ_QUEUE", vhost == "/" ? queue : queue.substr(vhost.size() + 1));
}

}  // namespace

extern const ProbeKind kRabbitmq;
const ProbeKind kRabbitmq{
    .system = "rabbitmq",
    .summary = "RabbitMQ 3.10 to 4.x, through the management API",
    .asks =
        "GET /api/overview, /api/nodes and /api/health/checks/virtual-hosts on every node, and /api/whoami "
        "after a timeout; /api/queues, "
        "/api/vhosts, /api/vhost-limits, /api/user-limits, the connections of virtual hosts and users with a "
        "limit, /api/channels if no message is confirmed, /api/exchanges and "
        "/api/bindings on one node. Connects to each AMQP port without a login. Requires the `monitoring` "
        "tag and, on each virtual host, permissions "
        "that match nothing. The write check publishes through /api/exchanges over a second connection "
        "(write permission on its exchange).",
    .metrics = kRabbitmqFamilies,
    .read = read_rabbitmq,
    .programs = kRabbitmqPrograms,
    .runbook_variables = add_rabbitmq_variables,
};

}  // namespace qw::probes
