#include "probes/systems/rabbitmq/rabbitmq_uses.hpp"

#include <algorithm>

namespace qw::probes {
namespace {

// The names that MassTransit, NServiceBus, Spring, Dramatiq and others give to queues of failed messages.
constexpr const char* kDeadLetterWords =
    "(?i)(.*[._:-])?(dlq|dlx|dead|dead.?letters?(.?queue)?|errors?|failed|failures|poison|skipped)";
constexpr const char* kDeadLetterMarks =
    R"((?i:(dlq|dead.?letters?)[._:-].*)|.*(DLQ|Dlq|DeadLetters?(Queue)?|\.XQ))";
constexpr const char* kDelayWords = "(?i).*(retry|retries|delay|wait|defer|later|backoff|schedul).*";
constexpr const char* kGeneratedNames =
    R"((?i)amq\.gen-.*|reply[._-].*|.*[._-]reply|[0-9a-f]{8}(-?[0-9a-f]{4}){3}-?[0-9a-f]{12})";
/// A work queue rarely gives its consumers less time than this.
constexpr std::uint64_t kLongestObviousDelayMs = 300'000;

NameFilter names_matching(const std::vector<std::string>& patterns) {
  return NameFilter::make(patterns, {}).value();
}

}  // namespace

std::vector<std::string> rabbitmq_parked_names() {
  return {kDeadLetterWords, kDeadLetterMarks, "(?i)(.*[._:-])?(parked|parking(.?lot)?)",
          "mqtt-subscription-.*"};
}

RabbitmqUses::RabbitmqUses(const QueueOptions& options)
    : worked_(options.worked),
      parked_basis_(options.parked_is_set ? UseBasis::listed : UseBasis::name),
      dead_letter_names_(names_matching({kDeadLetterWords, kDeadLetterMarks})),
      delay_names_(names_matching({kDelayWords})),
      generated_names_(names_matching({kGeneratedNames})) {}

std::string rabbitmq_topic(const std::string& vhost, const std::string& queue) {
  return vhost == "/" ? queue : vhost + "/" + queue;
}

void RabbitmqUses::set_bindings(const std::vector<wire::RabbitmqBinding>& bindings) {
  routes_.clear();
  for (const auto& [vhost, exchange, queue, key] : bindings) {
    auto& routes = routes_[{vhost, exchange}];
    const auto topic = rabbitmq_topic(vhost, queue);
    routes.by_key[key].push_back(topic);
    routes.all.push_back(topic);
    // Clients bind to a fanout exchange by no key, or by the queue's name.
    if (key.empty() || key == queue || key.find_first_of("*#") != std::string::npos)
      routes.by_pattern.push_back(topic);
  }
}

/// The default exchange delivers to the queue that the routing key names.
void RabbitmqUses::route_default_exchange(const RabbitmqQueueList& queues) {
  std::erase_if(routes_, [](const auto& entry) { return entry.first.second.empty(); });
  for (const auto& queue : queues) {
    if (queue.dead_letter_exchange != "" || !queue.dead_letter_key) continue;
    routes_[{queue.vhost, ""}].by_key[*queue.dead_letter_key] = {
        rabbitmq_topic(queue.vhost, *queue.dead_letter_key)};
  }
}

const std::vector<std::string>& RabbitmqUses::targets_of(const wire::RabbitmqQueue& queue) const {
  static const std::vector<std::string> kNone;
  const auto found =
      queue.dead_letter_exchange ? routes_.find({queue.vhost, *queue.dead_letter_exchange}) : routes_.end();
  if (found == routes_.end()) return kNone;
  const auto& routes = found->second;
  if (!queue.dead_letter_key) return routes.all;
  const auto exact = routes.by_key.find(*queue.dead_letter_key);
  return exact == routes.by_key.end() ? routes.by_pattern : exact->second;
}

bool RabbitmqUses::Listing::is_consumed(const wire::RabbitmqQueue& queue) const {
  return queue.consumers > 0U || queue.done > 0U || (*had_consumer)(rabbitmq_topic(queue.vhost, queue.name));
}

bool RabbitmqUses::is_parked(const wire::RabbitmqQueue& queue) const {
  return !worked_.wants(queue.name) ||
         (queue.vhost != "/" && !worked_.wants(rabbitmq_topic(queue.vhost, queue.name)));
}

/// Nullopt if nothing suggests a delay queue. A work queue with a TTL resembles one, so weak evidence gives
/// an uncertain work queue.
std::optional<RabbitmqUses::Use> RabbitmqUses::use_as_delay(const wire::RabbitmqQueue& queue,
                                                            const Listing& listing) const {
  if (!queue.dead_letter_exchange || listing.is_consumed(queue)) return std::nullopt;
  const auto& targets = targets_of(queue);
  const auto found = targets.empty() ? listing.by_topic.end() : listing.by_topic.find(targets.front());
  const auto* const target = found == listing.by_topic.end() ? nullptr : found->second;
  const auto leads_to = [this](const wire::RabbitmqQueue& from, const wire::RabbitmqQueue& to) {
    return std::ranges::count(targets_of(from), rabbitmq_topic(to.vhost, to.name)) > 0;
  };
  // A policy for a whole virtual host also points the dead-letter queue to itself.
  if (target != nullptr &&
      (is_parked(*target) || dead_letter_names_.wants(target->name) || leads_to(*target, *target)))
    return std::nullopt;
  constexpr Use kDelay{.use = QueueUse::delaying, .basis = UseBasis::settings};
  // Without a TTL on the queue, each message may have one.
  const bool feeds_consumer = target != nullptr && listing.is_consumed(*target);
  if (!queue.ttl && !feeds_consumer) return std::nullopt;
  if (delay_names_.wants(queue.name)) return kDelay;
  const bool circle = target != nullptr && leads_to(*target, queue) && (feeds_consumer || !target->ttl);
  if (circle || (feeds_consumer && queue.ttl && *queue.ttl <= kLongestObviousDelayMs)) return kDelay;
  return Use{.use = QueueUse::work, .basis = UseBasis::settings};
}

RabbitmqUses::Use RabbitmqUses::use_of(const wire::RabbitmqQueue& queue, const Listing& listing) const {
  const auto delay = use_as_delay(queue, listing);
  const bool parked = is_parked(queue);
  // A retry queue may have a name like "orders.failed".
  if (delay && delay->use == QueueUse::delaying) return *delay;
  if (parked) {
    return {.use = dead_letter_names_.wants(queue.name) ? QueueUse::dead_letters : QueueUse::parking,
            .basis = parked_basis_};
  }
  if (!queue.auto_delete && !queue.expires) return delay.value_or(Use());
  const bool reply = (queue.auto_delete && queue.expires) || generated_names_.wants(queue.name);
  return {.use = reply ? QueueUse::reply : QueueUse::work, .basis = UseBasis::settings};
}

std::vector<RabbitmqUses::Use> RabbitmqUses::find(const RabbitmqQueueList& queues,
                                                  const HadConsumer& had_consumer, bool complete) {
  // The bound is for a broker that never delivers a complete list.
  constexpr std::size_t kMaxRemembered = 40'000;
  if (complete || dead_.size() > kMaxRemembered) dead_.clear();
  route_default_exchange(queues);
  Listing listing{.by_topic = {}, .had_consumer = &had_consumer};
  for (const auto& queue : queues) {
    if (const auto& targets = targets_of(queue); !targets.empty())
      listing.by_topic.try_emplace(targets.front());
  }
  for (const auto& queue : queues) {
    const auto target = listing.by_topic.find(rabbitmq_topic(queue.vhost, queue.name));
    if (target != listing.by_topic.end()) target->second = &queue;
  }

  std::vector<Use> out;
  out.reserve(queues.size());
  std::set<const std::vector<std::string>*> ways;
  for (const auto& queue : queues) {
    const auto& use = out.emplace_back(use_of(queue, listing));
    // Reading a message from a retry queue by hand does not make its target a dead-letter queue.
    const bool retries = queue.ttl && delay_names_.wants(queue.name);
    if (use.use == QueueUse::work && (use == Use() || listing.is_consumed(queue)) && !retries)
      ways.insert(&targets_of(queue));
  }
  for (const auto* targets : ways) dead_.insert(targets->begin(), targets->end());

  for (std::size_t i = 0; i < queues.size(); ++i) {
    const auto topic = rabbitmq_topic(queues[i].vhost, queues[i].name);
    if (!dead_.contains(topic)) continue;
    if (queues[i].dead_letter_exchange && std::ranges::count(targets_of(queues[i]), topic) == 0) continue;
    out[i] = {.use = QueueUse::dead_letters, .basis = UseBasis::settings};
  }
  return out;
}

std::vector<wire::RabbitmqQueue> RabbitmqUses::find_neighbours(const RabbitmqQueueList& queues,
                                                               const std::vector<bool>& monitored) const {
  constexpr std::size_t kMaxNeighbours = 1000;
  std::set<std::string> topics, targets;
  std::set<const std::vector<std::string>*> ways;
  for (std::size_t i = 0; i < queues.size(); ++i) {
    if (!monitored[i]) continue;
    topics.insert(rabbitmq_topic(queues[i].vhost, queues[i].name));
    ways.insert(&targets_of(queues[i]));
  }
  for (const auto* way : ways) targets.insert(way->begin(), way->end());
  // A few sources for each route are enough, and a policy may give thousands of queues the same one.
  std::map<const std::vector<std::string>*, unsigned> sources;
  constexpr unsigned kSourcesOfRoute = 8;
  std::vector<wire::RabbitmqQueue> out;
  for (std::size_t i = 0; i < queues.size() && out.size() < kMaxNeighbours; ++i) {
    if (monitored[i]) continue;
    const auto& way = targets_of(queues[i]);
    const bool source = ++sources[&way] <= kSourcesOfRoute &&
                        std::ranges::any_of(way, [&](const auto& topic) { return topics.contains(topic); });
    if (!source && !targets.contains(rabbitmq_topic(queues[i].vhost, queues[i].name))) continue;
    auto& neighbour = out.emplace_back(queues[i]);
    neighbour.messages = neighbour.published = std::nullopt;
  }
  return out;
}

}  // namespace qw::probes
