#include "probes/systems/rabbitmq/rabbitmq_lost_messages.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string_view>
#include <utility>

#include "daemon/core/base/percent.hpp"
#include "probes/common/service/stored_history.hpp"
#include "probes/signals/service/resets.hpp"
#include "probes/systems/rabbitmq/rabbitmq_uses.hpp"

namespace qw::probes {
namespace {

/// A lost volume takes all queues, so a sample is enough.
constexpr std::size_t kMaxStandingBacklogs = 256;
/// Consumers can take a few messages between the last listing and the restart.
constexpr std::uint64_t kFewestStandingMessages = 32;
constexpr Nanoseconds kBacklogStandsAfter = std::chrono::minutes(1);
/// Limits how often the file is written while nothing changes.
constexpr Nanoseconds kBacklogRefresh = std::chrono::minutes(5);
/// In a longer time without a listing, clients may have emptied the queues.
constexpr Nanoseconds kBacklogKept = std::chrono::minutes(20);
/// A node that has just started updates its statistics of queues and of channels at different times.
constexpr Nanoseconds kLossConfirmedAfter = std::chrono::seconds(30);

/// A bookmark's key is either this prefix and a topic, or the key of the last loss.
constexpr std::string_view kBacklogPrefix = "queue:";
constexpr const char* kLostMessagesKey = "lost";

bool has_current_length(const wire::RabbitmqQueue& queue) {
  return queue.serves && queue.messages &&
         (queue.placement->type != "quorum" || !queue.placement->leader.empty());
}

/// The messages that a restart must keep.
std::uint64_t count_durable_messages(const wire::RabbitmqQueue& queue) {
  if (!queue.durable || queue.exclusive || queue.auto_delete || queue.expires || queue.ttl || queue.limited)
    return 0;
  if (queue.placement->type == "quorum") return queue.messages.value_or(0);
  return queue.placement->type == "classic" ? queue.persistent : 0;
}

}  // namespace

RabbitmqLostMessages::RabbitmqLostMessages(const ProbeContext& context)
    : clock_(&context.clock), bookmarks_(context, "standing backlogs") {}

Task<void> RabbitmqLostMessages::load() {
  const bool has_just_loaded = co_await bookmarks_.load();
  if (!has_just_loaded) co_return;
  for (const auto& [key, value] : bookmarks_.values()) {
    const auto stored = key.starts_with(kBacklogPrefix) ? StoredHistory::parse(value) : std::nullopt;
    if (!stored || backlogs_.size() >= kMaxStandingBacklogs) continue;
    stored_at_ = stored->at;
    backlogs_[percent_decode_leniently(std::string_view(key).substr(kBacklogPrefix.size()))] = {
        .messages = stored->position.value_or(0),
        .since = stored->at - kBacklogStandsAfter,
        .is_stored = true};
  }
}

void RabbitmqLostMessages::observe(const RabbitmqQueueList& queues, const NameFilter& filter,
                                   const RabbitmqStart& start) {
  if (!bookmarks_.is_loaded()) return;
  if (stored_at_ && std::chrono::abs(clock_->wall() - *stored_at_) > kBacklogKept) {
    backlogs_.clear();
  } else if (stored_at_ && (!start.earliest || *start.earliest > *stored_at_)) {
    // Clients may delete or purge a queue at any time, so this applies only if no node has kept running.
    if (!start.is_complete || !compare(queues, filter)) return;
    backlogs_.clear();
  }
  missing_since_.reset();
  follow(queues, filter);
  store();
}

bool RabbitmqLostMessages::compare(const RabbitmqQueueList& queues, const NameFilter& filter) {
  std::erase_if(backlogs_, [&filter](const auto& entry) {
    return !entry.second.is_stored || !filter.wants(entry.first);
  });
  std::uint64_t before = 0;
  for (const auto& [topic, backlog] : backlogs_) before += backlog.messages;

  std::uint64_t kept = 0;
  bool is_known = true;
  for (const auto& queue : queues) {
    const auto backlog = backlogs_.find(rabbitmq_topic(queue.vhost, queue.name));
    if (backlog == backlogs_.end()) continue;
    // Without `done`, consumers that the broker does not count may have taken the messages.
    is_known = is_known && has_current_length(queue) && queue.done;
    kept += std::min(backlog->second.messages, queue.messages.value_or(0) + queue.delivered);
  }
  if (before < kFewestStandingMessages || kept >= before / 2) return true;

  if (!is_known) {
    missing_since_.reset();
    return false;
  }
  const auto since = missing_since_.value_or(clock_->steady());
  missing_since_ = since;
  if (clock_->steady() - since < kLossConfirmedAfter) return false;
  bookmarks_.values()[kLostMessagesKey] =
      StoredHistory{.identity = {}, .position = before, .at = clock_->wall()}.print();
  return true;
}

void RabbitmqLostMessages::follow(const RabbitmqQueueList& queues, const NameFilter& filter) {
  const auto before = std::exchange(backlogs_, {});
  for (const auto& queue : queues) {
    const auto messages = count_durable_messages(queue);
    const bool is_current = has_current_length(queue);
    if (backlogs_.size() >= kMaxStandingBacklogs || (is_current && messages == 0)) continue;
    auto topic = rabbitmq_topic(queue.vhost, queue.name);
    if (!filter.wants(topic)) continue;
    const auto known = before.find(topic);
    if (!is_current) {
      if (known != before.end() && known->second.is_stored) backlogs_.insert(*known);
      continue;
    }

    const auto published = queue.published.value_or(0);
    Backlog backlog{.messages = messages,
                    .since = clock_->wall(),
                    .first_messages = messages,
                    .first_published = published};
    if (known != before.end() && messages >= known->second.messages) {
      const auto& last = known->second;
      if (last.first_published) {
        backlog.first_messages = last.first_messages;
        backlog.first_published = last.first_published;
      }
      // A queue also keeps its length if messages expire or are consumed as fast as they arrive.
      const auto arrived = published - std::min(published, backlog.first_published.value_or(0));
      if (arrived / 2 <= messages - backlog.first_messages) {
        backlog.since = last.since;
        backlog.is_stored = last.is_stored;
      } else {
        backlog.first_messages = messages;
        backlog.first_published = published;
      }
    }
    backlogs_.emplace(std::move(topic), backlog);
  }
}

void RabbitmqLostMessages::store() {
  const auto now = clock_->wall();
  auto& values = bookmarks_.values();
  const auto is_backlog = [](const auto& entry) { return entry.first.starts_with(kBacklogPrefix); };
  std::ptrdiff_t standing = 0;
  bool is_due = stored_at_ && now - *stored_at_ > kBacklogRefresh;
  for (auto& [topic, backlog] : backlogs_) {
    if (!backlog.is_stored && now - backlog.since >= kBacklogStandsAfter) is_due = backlog.is_stored = true;
    if (backlog.is_stored) ++standing;
  }
  if (!is_due && standing == std::ranges::count_if(values, is_backlog)) return;

  std::erase_if(values, is_backlog);
  stored_at_ = standing > 0 ? std::optional(now) : std::nullopt;
  for (const auto& [topic, backlog] : backlogs_) {
    if (!backlog.is_stored) continue;
    values[std::string(kBacklogPrefix) + percent_encode(topic)] =
        StoredHistory{.identity = {}, .position = backlog.messages, .at = now}.print();
  }
}

void RabbitmqLostMessages::report(Facts& into) {
  auto& values = bookmarks_.values();
  if (const auto lost = values.find(kLostMessagesKey); lost != values.end()) {
    const auto stored = StoredHistory::parse(lost->second);
    if (stored && std::chrono::abs(clock_->wall() - stored->at) <= signals::Resets::kReportedFor) {
      into.replaced_histories.push_back({.ago = clock_->wall() - stored->at, .position = stored->position});
    } else {
      values.erase(lost);
    }
  }
  bookmarks_.save(into);
}

}  // namespace qw::probes
