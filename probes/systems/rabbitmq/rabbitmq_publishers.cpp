#include "probes/systems/rabbitmq/rabbitmq_publishers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace qw::probes {
namespace {

/// With statistics, the overview costs the broker about as much as a probe round.
constexpr Nanoseconds kTotalsInterval = std::chrono::seconds(30);
/// The broker reads all channels to sort them. That may take one part in this many of its time.
constexpr int kChannelListingShare = 200;
constexpr Nanoseconds kLongestChannelPause = std::chrono::minutes(10);
constexpr Nanoseconds kLongestPublishingPause = std::chrono::seconds(45);
constexpr const char* kWaitingChannelsQuery =
    "?page=1&page_size=10&sort=messages_unconfirmed&sort_reverse=true&columns=messages_unconfirmed";

}  // namespace

Task<void> RabbitmqPublishers::poll(HttpMember& node, std::uint64_t routed, Facts& into,
                                    SteadyTime deadline) {
  into.traits.observes_writes = totals_ && totals_->confirmed > 0;
  const auto now = clock_.steady();
  if (now >= deadline || (now < next_totals_ && waiting_channels_ == 0 && unstored_ == 0)) co_return;
  next_totals_ = now + kTotalsInterval;
  const auto reply = co_await node.get("/api/overview?columns=message_stats,queue_totals.messages",
                                       &wire::parse_rabbitmq_totals, deadline);
  if (!reply) co_return;

  const auto& totals = reply->value;
  const auto before = std::exchange(totals_, totals);
  into.traits.observes_writes = totals.confirmed > 0;
  if (totals.confirmed == 0 || (before && totals.confirmed != before->confirmed)) {
    waiting_channels_ = unstored_ = 0;
    published_ = totals.published;
    routed_ = routed;
    report(reply->times, into);
    co_return;
  }

  // A publisher that times out takes its channel with it, but its message stays counted. Messages that expire
  // unread look the same, so this counts only where most messages are confirmed.
  // Nothing shows when such a message stops waiting, so it counts only while further ones arrive.
  if (before && totals.published != before->published) last_published_ = now;
  const bool is_stuck = before && totals.delivered == before->delivered &&
                        totals.messages == before->messages && totals.confirmed > totals.published / 2 &&
                        now - last_published_ < kLongestPublishingPause;
  if (!is_stuck) {
    published_ = totals.published;
    routed_ = routed;
  }
  // The listing of the queues can be older than the totals, so both must have risen.
  unstored_ =
      std::min(routed - std::min(routed, routed_), totals.published - std::min(totals.published, published_));

  // The channels of an idle broker are listed once.
  if ((waiting_channels_ > 0 || counted_at_ != totals) && now >= next_channels_)
    co_await count_channels(node, deadline);
  report(reply->times, into);
}

Task<void> RabbitmqPublishers::count_channels(HttpMember& node, SteadyTime deadline) {
  const auto started = clock_.steady();
  const auto reply = co_await node.get(std::string("/api/channels") + kWaitingChannelsQuery,
                                       &wire::parse_rabbitmq_waiting_channels, deadline);
  next_channels_ =
      started + std::min((clock_.steady() - started) * kChannelListingShare, kLongestChannelPause);
  if (!reply) co_return;
  waiting_channels_ = reply->value;
  counted_at_ = totals_;
}

void RabbitmqPublishers::report(const RequestTimes& times, Facts& into) const {
  const auto add = [&](std::string what, std::uint64_t waiting, std::string progress) {
    into.pending_work.push_back({.member = {},
                                 .asked = times,
                                 .essential = true,
                                 .what = std::move(what),
                                 .waiting = waiting,
                                 .progress = std::move(progress),
                                 .may_be_routine = true,
                                 .needs_progress = true});
  };
  add("publishers wait for confirmations", waiting_channels_, std::to_string(totals_->confirmed));
  add("published messages wait to be stored", unstored_,
      fmt::format("{} {} {}", totals_->confirmed, totals_->delivered, totals_->messages));
}

}  // namespace qw::probes
