#include "probes/systems/rabbitmq/rabbitmq_queues.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/name_some.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/members/quorums.hpp"
#include "probes/common/readings.hpp"
#include "probes/common/service/check_result.hpp"
#include "probes/systems/rabbitmq/rabbitmq_requirements.hpp"

namespace qw::probes {

const MetricFamily kRabbitmqHidden{"quorumwatch_rabbitmq_hidden_virtual_hosts", MetricType::gauge,
                                   "Virtual hosts whose queues the user lacks permission to list.", ""};
const MetricFamily kRabbitmqVhost{"quorumwatch_rabbitmq_queue_vhost_info", MetricType::gauge,
                                  "1 for each queue whose virtual host is not the part of `topic` before the "
                                  "first slash, such as `orders/new` "
                                  "in `/`. At most 1,000 queues have it.",
                                  "topic vhost"};

namespace {

/// Listing this many costs the broker about 20 ms.
constexpr std::uint64_t kFewQueues = 100;
/// Up to this many, the survey is quick enough to come first.
constexpr std::uint64_t kQuickSurveyQueues = 1000;
/// A request for one queue costs the broker about 1 ms, however many there are.
constexpr std::size_t kMaxNamedQueues = 32;
/// Of a first listing that is still running, this many are shown, for `once`.
constexpr std::size_t kMaxPreviewed = 2000;
constexpr ListingSubject kRabbitmqSubject{.part = GapPart::queues,
                                          .things = "queues",
                                          .remedy = "select fewer by name or prefix with 'queues.include'"};

/// These series are outside the limit for consumers.
constexpr std::size_t kMaxAmbiguousTopics = 1000;

void add_ambiguous_topics(const RabbitmqBacklogs::Listed& listed, Facts& into) {
  std::set<std::string> topics;
  for (std::size_t i = 0; i < listed.queues.size() && topics.size() < kMaxAmbiguousTopics; ++i) {
    const auto& queue = listed.queues[i];
    if (!listed.monitored[i] || !(queue.vhost == "/" ? queue.name : queue.vhost).contains('/')) continue;
    const auto [topic, is_new] = topics.insert(rabbitmq_topic(queue.vhost, queue.name));
    if (is_new) Readings(into).of("topic", *topic).of("vhost", queue.vhost).add(kRabbitmqVhost, 1.0);
  }
}

Warning too_many_queues() {
  return gap(GapPart::queues, GapReason::limit,
             "only the first 20,000 queues are monitored: select queues by prefix with 'queues.include', in "
             "several targets if needed");
}

}  // namespace

RabbitmqQueues::RabbitmqQueues(const ProbeContext& context, NameFilter filter, const QueueOptions& options)
    : clock_(context.clock),
      pool_(context.pool),
      filter_(std::move(filter)),
      prefixes_(filter_.prefixes()),
      uses_(options),
      memory_(context),
      lost_messages_(context),
      background_(context) {
  if (std::ranges::any_of(prefixes_, &std::string::empty)) prefixes_.clear();
}

/// A listing continues, since it may be what makes the broker slow, and starting over would not help.
/// After a long outage its result would be stale.
void RabbitmqQueues::skip_round() {
  if (background_.running_for() > std::chrono::minutes(10)) background_.cancel();
  background_.forget();
  pace_.make_due();
}

Task<void> RabbitmqQueues::query(HttpMember& node, RabbitmqNodes nodes, Facts& into, SteadyTime deadline) {
  co_await memory_.load(clock_.wall());
  co_await lost_messages_.load();
  auto state = leaders_.health_hash() + down_;
  for (const auto& running : nodes.running) state += stable_hash(running);
  pace_.note_round(clock_.steady(), state);
  pace_.request_since(nodes.question.fresh_since);
  if (required_at_ < nodes.question.fresh_since) {
    survey_pace_.make_due();
    layout_pace_.make_due();
  }

  const bool large = std::max(nodes.queues, listed_) > kFewQueues;
  std::optional<RequestTimes> took;
  if (large) {
    if (!background_.is_running() && pace_.is_due(clock_.steady())) start_in_background(node, nodes);
    took = co_await background_.collect(deadline);
  } else {
    background_.cancel();
    pace_.make_due();
    auto plan = begin_attempt(node.name(), nodes, false);
    plan.deadline = deadline;
    const auto started = clock_.steady();
    co_await list_rabbitmq_queues({std::shared_ptr<void>(), &node}, &clock_, std::move(plan),
                                  attempt_.listing);
    took = RequestTimes{.sent = started, .received = clock_.steady()};
  }

  const bool failed = took && attempt_.listing->error;
  if (failed) failed_ = attempt_.member;
  bool knows_leaders = true;
  if (took) {
    if (attempt_.layout && !failed)
      layout_pace_.note_listing(took->sent, large ? attempt_.listing->layout_took : Nanoseconds{});
    if (large) note_cost(*took);
    co_await report(*attempt_.listing, !failed, into);
  } else {
    knows_leaders = co_await stand_in(into);
  }
  first_round_ = false;
  if (large) pace_.report(kRabbitmqSubject, into);
  if (!knows_leaders) co_return;
  add_full_queues(nodes, into);
  // Claims must not go back in time, so those of a background listing all carry the time of the round.
  const auto times = large ? nodes.times : *took;
  co_await async::run_borrowed(
      worker_for(leaders_.size()), [&] { leaders_.add_claims(nodes, times, into); },
      async::IfCancelled::finish);
  if (!failed) co_await leaders_.fetch_replicas(node, nodes, into, deadline);
}

Task<void> RabbitmqQueues::report_lost_messages(Facts& into) {
  co_await lost_messages_.load();
  lost_messages_.report(into);
}

void RabbitmqQueues::add_requirements(std::span<const wire::RabbitmqNode> nodes, std::uint64_t queues,
                                      Facts& into) const {
  auto& out = into.requirements;
  if (std::max(queues, listed_) > kRabbitmqMostPages * kRabbitmqPageSize) {
    out = {unverified(risk::kListing, "the cluster has more than 20,000 queues",
                      "use rabbitmq-queues check_if_node_is_quorum_critical")};
    return;
  }
  out.insert(out.end(), requirements_.begin(), requirements_.end());
  if (!required_at_) out.push_back(unpredictable("the queues have not been listed yet"));
  add_rabbitmq_node_requirements(nodes, out);
  for (auto& requirement : out) requirement.as_of = required_at_.value_or(SteadyTime());
}

RabbitmqPlan RabbitmqQueues::begin_attempt(const std::string& member, const RabbitmqNodes& nodes,
                                           bool large) {
  const auto queues = std::max(nodes.queues, listed_);
  const bool narrow = large && !prefixes_.empty();
  const bool survey = narrow && survey_pace_.is_due(clock_.steady()) &&
                      queues <= kRabbitmqMostPages * kRabbitmqPageSize &&
                      (background_.has_listing() || queues <= kQuickSurveyQueues);
  attempt_ = {.listing = std::make_shared<RabbitmqListing>(),
              .member = member,
              .running = nodes.running,
              .layout = layout_pace_.is_due(clock_.steady()),
              .filtered = narrow && !survey,
              .survey = survey,
              .started = clock_.steady(),
              .start = start_};
  RabbitmqPlan plan;
  if (attempt_.filtered) {
    plan.names = names_;
    plan.prefixes = prefixes_;
  }
  plan.vhosts = vhosts_;
  plan.exchanges = exchanges_;
  if (attempt_.filtered) {
    for (const auto& queue : neighbours_) note_dead_letter_exchange(queue, attempt_.listing->exchanges);
  }
  plan.layout = attempt_.layout;
  plan.totals = backlogs_.lacks_statistics(clock_.steady());
  return plan;
}

void RabbitmqQueues::start_in_background(HttpMember& node, const RabbitmqNodes& nodes) {
  auto plan = begin_attempt(node.name(), nodes, true);
  auto expected = (attempt_.survey ? survey_pace_ : pace_).cost();
  // The first survey may take far longer than the filtered listing before it.
  if (attempt_.survey && expected == Nanoseconds{} && background_.has_listing())
    expected = std::chrono::milliseconds(std::max(nodes.queues, listed_));
  background_.start(list_rabbitmq_queues(node.listing_client(), &clock_, std::move(plan), attempt_.listing),
                    expected);
}

void RabbitmqQueues::note_cost(const RequestTimes& took) {
  const auto& listing = *attempt_.listing;
  const auto cost = took.received - took.sent - listing.layout_took;
  (attempt_.survey ? survey_pace_ : pace_).note_listing(took.sent, cost, listing.error.has_value());
}

/// Returns whether the leaders of the last listing still count.
Task<bool> RabbitmqQueues::stand_in(Facts& into) {
  const bool preview = first_round_ && !attempt_.listing->queues.empty();
  if (preview) {
    const auto& arrived = attempt_.listing->queues;
    RabbitmqListing part;
    part.queues.assign(arrived.begin(),
                       arrived.begin() + std::min(std::ssize(arrived), std::ptrdiff_t{kMaxPreviewed}));
    part.vhosts = attempt_.listing->vhosts;
    co_await report(part, false, into);
    background_.forget();
  }
  bool deferred = false;
  co_await async::run_borrowed(
      worker_for(down_), [&] { deferred = background_.stand_in(kRabbitmqSubject, into); },
      async::IfCancelled::finish);
  if (!deferred && attempt_.listing->pages > kRabbitmqMostPages) into.warnings.push_back(too_many_queues());
  co_return deferred || preview;
}

Task<void> RabbitmqQueues::report(RabbitmqListing& listing, bool complete, Facts& into) {
  co_await async::run_borrowed(
      worker_for(listing.queues.size()),
      [&] {
        Facts listed;
        read(listing, complete, listed);
        listing.queues = RabbitmqQueueList();
        listing.totals = RabbitmqQueueList();
        listing.bindings.reset();
        add_warnings(listing, complete, listed);
        memory_.update(listed, clock_.wall());
        background_.keep(listed);
        into.backlogs = std::exchange(listed.backlogs, {});
        into.append(std::move(listed));
      },
      async::IfCancelled::finish);
  memory_.save(into);
}

void RabbitmqQueues::read(RabbitmqListing& listing, bool complete, Facts& into) {
  auto& queues = listing.queues;
  const bool whole = complete && listing.pages <= kRabbitmqMostPages;
  if (!attempt_.filtered && (complete || listing.pages > 1))
    listed_ = listing.pages > 1 ? std::min(listing.pages, kRabbitmqMostPages + 1) * kRabbitmqPageSize
                                : queues.size();
  if (listing.vhosts) vhosts_ = listing.vhosts;
  if (listing.bindings || listing.bindings_failed) {
    bindings_failed_ = listing.bindings_failed;
    exchanges_ = listing.exchanges;
  }
  if (listing.bindings) uses_.set_bindings(*listing.bindings);
  if (whole && !attempt_.filtered) {
    requirements_ = rabbitmq_queue_requirements(listing);
    required_at_ = attempt_.started;
  }
  const bool all_found = whole && add_missing(queues, into);

  std::vector<bool> monitored;
  for (auto& queue : queues) {
    const auto& placed = *queue.placement;
    // The statistics of a node that is gone stay for a while.
    queue.serves =
        queue.serves && attempt_.running.contains(placed.leader.empty() ? placed.node : placed.leader);
    // An exclusive queue ends with its consumer, and a stream keeps what was read.
    monitored.push_back(!queue.exclusive && placed.type != "stream" &&
                        filter_.wants(rabbitmq_topic(queue.vhost, queue.name)));
  }
  if (whole) lost_messages_.observe(queues, filter_, attempt_.start);
  if (attempt_.filtered) queues.insert(queues.end(), neighbours_.begin(), neighbours_.end());
  monitored.resize(queues.size());
  const auto uses =
      uses_.find(queues, [this](const std::string& topic) { return memory_.had_consumer(topic); }, complete);
  if (attempt_.survey && complete) neighbours_ = uses_.find_neighbours(queues, monitored);

  const RabbitmqBacklogs::Listed listed{.queues = queues,
                                        .uses = uses,
                                        .monitored = monitored,
                                        .member = attempt_.member,
                                        .now = clock_.steady()};
  down_ = 0;
  std::vector<const wire::RabbitmqQueue*> quorum;
  for (std::size_t i = 0; i < queues.size(); ++i) {
    if (monitored[i] && !queues[i].serves) ++down_;
    if (monitored[i] && queues[i].placement->type == "quorum") quorum.push_back(&queues[i]);
  }
  leaders_.take(quorum, listed.now);
  plan_names(listed, all_found);
  if (complete) note_publishing(listed);
  add_ambiguous_topics(listed, into);
  RabbitmqBacklogs::add_totals(listed, listing.totals, into);
  backlogs_.add(listed, into);
}

void RabbitmqQueues::note_publishing(const RabbitmqBacklogs::Listed& listed) {
  routed_ = 0;
  full_.clear();
  for (std::size_t i = 0; i < listed.queues.size(); ++i) {
    const auto& queue = listed.queues[i];
    if (!listed.monitored[i] || !queue.serves) continue;
    if (queue.is_full && queue.rejects_overflow)
      full_[queue.placement->node].push_back(rabbitmq_topic(queue.vhost, queue.name));
    // Without `done`, consumers that the broker does not count may be taking the messages.
    if (!queue.limited && !queue.ttl && queue.done && listed.uses[i].use == QueueUse::work)
      routed_ += queue.published.value_or(0);
  }
}

void RabbitmqQueues::add_full_queues(const RabbitmqNodes& nodes, Facts& into) const {
  for (const auto& [node, topics] : full_) {
    const auto member = nodes.members.find(node);
    into.service.push_back(reported_refusal(member == nodes.members.end() ? node : member->second,
                                            nodes.times, Operation::write, /*essential=*/false,
                                            "full queues reject new messages: " + name_some(topics)));
    into.service.back().limited = true;
  }
}

void RabbitmqQueues::plan_names(const RabbitmqBacklogs::Listed& listed, bool all_found) {
  names_.clear();
  if (!all_found || down_ > 0 || !filter_.has_only_plain_names()) return;
  const auto needed = RabbitmqBacklogs::find_needed(listed);
  if (needed.size() > kMaxNamedQueues) return;
  for (const auto* queue : needed) names_.emplace_back(queue->vhost, queue->name);
}

/// Returns whether every plain name in `include` is that of a listed queue.
bool RabbitmqQueues::add_missing(const RabbitmqQueueList& queues, Facts& into) {
  if (filter_.plain_names().empty()) return true;
  std::vector<std::string> topics;
  topics.reserve(queues.size());
  for (const auto& queue : queues) topics.push_back(rabbitmq_topic(queue.vhost, queue.name));
  auto missing = filter_.missing_from(std::move(topics));
  // A lost permission is indistinguishable from a missing queue until the virtual hosts are read again.
  const auto before = std::exchange(missing_, missing);
  if (!attempt_.layout && std::erase_if(missing, [&before](const auto& topic) {
                            return std::ranges::count(before, topic) == 0;
                          }) > 0)
    layout_pace_.make_due();
  if (vhosts_) {
    std::erase_if(missing, [this](const std::string& topic) {
      const auto vhost = topic.contains('/') ? topic.substr(0, topic.find('/')) : "/";
      return std::ranges::binary_search(vhosts_->hidden, vhost);
    });
  }
  if (!missing.empty())
    into.warnings.push_back(gap(GapPart::queues, GapReason::missing,
                                "the broker has no queue named " + name_some(missing) +
                                    ": declare the queue, or remove it from 'queues.include'"));
  return missing_.empty();
}

void RabbitmqQueues::add_warnings(const RabbitmqListing& listing, bool complete, Facts& into) const {
  if (listing.error) {
    const bool late = listing.error->kind() == ErrorKind::timeout;
    into.warnings.push_back(
        gap(GapPart::queues, gap_reason(*listing.error),
            late ? "listing the queues timed out: check for a hung node, or raise 'timeout'"
                 : "cannot list the queues: " + listing.error->message(),
            attempt_.member));
  }
  if (listing.pages > kRabbitmqMostPages) into.warnings.push_back(too_many_queues());
  if (bindings_failed_ || (!vhosts_ && complete))
    into.warnings.push_back(
        hint("bindings and virtual hosts could not be read, so dead-letter queues are recognized only by "
             "'parked': raise 'timeout'"));
  if (!vhosts_) return;
  const auto& [all, hidden] = *vhosts_;
  Readings(into).add(kRabbitmqHidden, hidden.size());
  if (!hidden.empty())
    into.warnings.push_back(
        gap(GapPart::queues, GapReason::permission,
            fmt::format("the user can access {} of {} virtual hosts and has no permissions on {}: run "
                        "rabbitmqctl set_permissions -p VHOST USER '^$' '^$' '^$'",
                        all.size() - hidden.size(), all.size(), name_some(hidden))));
}

async::WorkerPool* RabbitmqQueues::worker_for(std::size_t queues) const {
  return queues > kFewQueues ? pool_ : nullptr;
}

}  // namespace qw::probes
