#include "probes/systems/kafka/kafka_events.hpp"

#include <fmt/format.h>
#include "daemon/core/base/text.hpp"
#include "probes/systems/kafka/wire/kafka_fetch.hpp"

namespace qw::probes {
namespace {

constexpr std::uint64_t kMaxFetched = 1U << 20U;

std::string print_offset(EventPlace place) {
  return fmt::format("offset {} of partition {}", place.second, place.first);
}

/// A Fetch response, shared with a worker.
struct Fetched {
  std::string body;
  wire::kafka::FetchReply reply;  ///< points into `body`
  wire::kafka::MessagesRead read;
};

}  // namespace

KafkaEvents::KafkaEvents(const ProbeContext& context, const EventOptions& options)
    : clock_(context.clock), check_(context, options, &print_offset) {}

void KafkaEvents::request_ends(KafkaCluster& cluster) const {
  if (auto* const topic = cluster.find(check_.options().topic)) cluster.want(*topic);
}

Task<void> KafkaEvents::read(KafkaCluster& cluster, KafkaBrokers& brokers, Facts& into, SteadyTime deadline) {
  co_await check_.begin();
  Result<bool> outcome =
      fail(ErrorKind::rejected, "the topic does not exist, or the user lacks Describe on it");
  if (const auto* const topic = cluster.find(check_.options().topic)) {
    auto unread = find_unread(*topic, brokers);
    outcome = co_await read_all(std::move(unread), brokers, deadline);
  }
  co_await check_.end(std::move(outcome), into);
}

std::vector<KafkaEvents::Unread> KafkaEvents::find_unread(const KafkaTopic& topic, KafkaBrokers& brokers) {
  auto& places = check_.places();
  const auto identity = "id-" + wire::kafka::print(topic.id);
  if (const auto known = places["topic"]; known != identity) {
    if (!known.empty()) check_.skip("the topic was recreated");
    entered_ = std::make_shared<Entered>();
    places = {{"topic", identity}, {"partitions", std::to_string(topic.partitions.size())}};
  }

  const auto at_first = parse_uint64(places["partitions"]).value_or(topic.partitions.size());
  std::vector<Unread> out;
  std::int64_t skipped = 0;
  for (std::size_t i = 0; i < topic.partitions.size(); ++i) {
    const auto& partition = topic.partitions[i];
    const auto number = static_cast<std::int32_t>(i);
    if (!partition.end) {
      out.push_back({number, nullptr, 0, 0});
      continue;
    }
    const auto end = static_cast<std::int64_t>(*partition.end);
    auto& place = places[std::to_string(i)];
    // Streams move to a partition that is added, so it is read from its start.
    auto from = std::max<std::int64_t>(0, parse_int64(place).value_or(i < at_first ? end : 0));
    if (from < end && check_.is_left_behind()) skipped += end - std::exchange(from, end);
    place = std::to_string(from);
    if (from != end) out.push_back({number, brokers.find(partition.leader), from, end});
  }

  if (skipped > 0)
    check_.skip(
        fmt::format("{} offsets were skipped because the check was behind for a whole window", skipped));
  return out;
}

Task<Result<bool>> KafkaEvents::read_all(std::vector<Unread> all, KafkaBrokers& brokers,
                                         SteadyTime deadline) {
  Result<bool> outcome = true;
  if (std::erase_if(
          all, [](const Unread& unread) { return unread.leader == nullptr || !unread.leader->well; }) > 0)
    outcome = fail(ErrorKind::unreachable, "a partition leader is unreachable");
  const auto enough = deadline - (deadline - clock_.steady()) / 4;
  while (!all.empty()) {
    if (!check_.may_read() || clock_.steady() >= enough) co_return false;
    const auto next = all.begin() + static_cast<std::ptrdiff_t>(turn_++ % all.size());
    const auto before = next->from;
    const auto fetched = co_await fetch(*next, brokers.aside(*next->leader), deadline);
    if (!fetched) outcome = std::unexpected(fetched.error());
    check_.places()[std::to_string(next->partition)] = std::to_string(next->from);
    // An open transaction blocks further progress.
    if (next->from == before || next->from >= next->end) all.erase(next);
  }
  co_return outcome;
}

Task<Result<void>> KafkaEvents::fetch(Unread& unread, KafkaConnection& connection, SteadyTime deadline) {
  using wire::kafka::ErrorCode, wire::kafka::FetchRequest;
  auto done = co_await connection.open(deadline);
  if (!done) co_return done;
  if (!connection.version_of<FetchRequest>())
    co_return fail(ErrorKind::protocol, "the broker offers no supported Fetch version");

  const auto most = static_cast<std::int32_t>(std::min(kMaxFetched, check_.options().max_bytes_per_second));
  std::vector<KafkaRequest> requests;
  requests.push_back(connection.prepare(FetchRequest{.topic = check_.options().topic,
                                                     .partition = unread.partition,
                                                     .from = unread.from,
                                                     .most_bytes = most}));
  const auto fetched = std::make_shared<Fetched>();
  const KafkaTake take = [&fetched](std::size_t, const KafkaReply& reply) -> Result<void> {
    fetched->body = reply.body;
    auto read = wire::kafka::FetchReply::read(fetched->body, reply.version);
    if (!read) return std::unexpected(read.error());
    fetched->reply = std::move(*read);
    return {};
  };
  done = co_await connection.exchange(std::move(requests), take, deadline);
  if (!done) co_return done;

  const auto error = fetched->reply.error;
  if (error == ErrorCode::offset_out_of_range) {
    check_.skip("the check's offset is no longer in the log");
    unread.from = unread.end;
    entered_ = std::make_shared<Entered>();
    co_return done;
  }
  if (error == ErrorCode::topic_authorization_failed)
    co_return std::unexpected(wire::kafka::to_error(error).reworded("the user lacks Read on the topic"));
  if (error != ErrorCode::none) co_return std::unexpected(wire::kafka::to_error(error));

  co_await check_.enter(
      fetched->body.size(), [fetched, unread, entered = entered_](
                                EventLedger& ledger, const wire::EventPointers& pointers, SteadyTime now) {
        auto& next = (*entered)[unread.partition];
        fetched->read =
            wire::kafka::read_messages(fetched->reply, std::max(unread.from, next),
                                       [&](std::int64_t offset, const wire::EventRecord& record) {
                                         const auto event = wire::read_event(record, pointers);
                                         // A tombstone is an event only if its key and headers identify it.
                                         if (event || record.value)
                                           ledger.add(event, EventPlace(unread.partition, offset), now);
                                       });
        next = fetched->read.until;
      });
  unread.from = fetched->read.until;
  if (fetched->read.damaged)
    check_.skip("a record batch is corrupt, larger than 32 MiB or in the Kafka 0.10 format");
  co_return done;
}

}  // namespace qw::probes
