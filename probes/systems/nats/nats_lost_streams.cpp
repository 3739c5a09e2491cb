#include "probes/systems/nats/nats_lost_streams.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "daemon/core/base/percent.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/common/service/stored_history.hpp"
#include "probes/signals/service/resets.hpp"

namespace qw::probes {
namespace {

/// A lost volume takes all streams of its server, so a sample is enough.
constexpr std::size_t kMaxRememberedStreams = 256;
/// Each one is an alert.
constexpr std::size_t kMaxLostStreams = 5;
constexpr std::size_t kStreamsOnLoop = 300;
constexpr Nanoseconds kStreamKept = std::chrono::hours(24);
/// Limits how often the file is written while nothing changes.
constexpr Nanoseconds kStreamRefresh = std::chrono::hours(1);

/// A bookmark's key is one of these and a topic.
constexpr std::string_view kStreamPrefix = "stream:";
constexpr std::string_view kLostStreamPrefix = "lost:";

std::string stream_key(std::string_view prefix, const std::string& topic) {
  return std::string(prefix) + percent_encode(topic);
}

/// A server without `server_name` is named after its process.
std::uint64_t hash_nats_server(const Answer<NatsState>& answer) {
  return stable_hash(answer.state.name == answer.state.jetstream.server_id ? answer.member
                                                                           : answer.state.name);
}

}  // namespace

NatsLostStreams::NatsLostStreams(const ProbeContext& context, std::string path, NameFilter filter)
    : clock_(context.clock),
      pool_(context.pool),
      path_(std::move(path)),
      filter_(std::move(filter)),
      bookmarks_(context, "streams") {}

Task<void> NatsLostStreams::update(const NatsRound& round, Facts& into, SteadyTime deadline) {
  const bool has_just_loaded = co_await bookmarks_.load();
  if (has_just_loaded) restore();
  if (!bookmarks_.is_loaded()) co_return;

  std::size_t size = 0;
  for (const auto& answer : round.answers) size += answer.state.jetstream.streams.size();
  Processes running;
  bool has_suspects = false;
  co_await async::run_borrowed(
      size > kStreamsOnLoop ? pool_ : nullptr,
      [&] {
        auto listing = list(round);
        has_suspects = compare(listing);
        running = std::move(listing.running);
      },
      async::IfCancelled::finish);

  ready_.clear();
  if (has_suspects) {
    const bool is_ready = co_await are_ready(round, deadline);
    if (is_ready) ready_ = std::move(running);
  }
  report(into);
  bookmarks_.save(into);
}

/// The identity of a stored stream is "WITNESS.SERVER.PROCESS.SERVER.PROCESS", with any number of pairs.
void NatsLostStreams::store(const std::string& topic, const Stream& stream) {
  auto identity = fmt::format("{:x}", stream.witness);
  for (const auto& [server, process] : stream.holders) identity += fmt::format(".{:x}.{:x}", server, process);
  bookmarks_.values()[stream_key(kStreamPrefix, topic)] =
      StoredHistory{.identity = identity, .position = stream.last, .at = stream.seen}.print();
  streams_[topic] = stream;
}

void NatsLostStreams::restore() {
  for (const auto& [key, value] : bookmarks_.values()) {
    const auto stored = key.starts_with(kStreamPrefix) ? StoredHistory::parse(value) : std::nullopt;
    if (!stored || streams_.size() >= kMaxRememberedStreams) continue;
    std::vector<std::uint64_t> hashes;
    for (const auto word : split(stored->identity, '.')) hashes.push_back(parse_hex_uint64(word).value_or(0));
    if (hashes.size() < 3) continue;
    Stream stream{.last = stored->position.value_or(0), .witness = hashes.front(), .seen = stored->at};
    for (std::size_t i = 1; i + 1 < hashes.size(); i += 2) stream.holders[hashes[i]] = hashes[i + 1];
    streams_[percent_decode_leniently(std::string_view(key).substr(kStreamPrefix.size()))] =
        std::move(stream);
  }
}

NatsLostStreams::Listing NatsLostStreams::list(const NatsRound& round) const {
  Listing out;
  std::map<std::string, Processes> clusters;  // by the prefix of their topics
  std::map<std::string, const Processes*> cluster_of;
  for (const auto& answer : round.answers) {
    if (round.members.unlisted.contains(answer.member)) continue;
    const auto& state = answer.state;
    const auto server = hash_nats_server(answer);
    const auto process = stable_hash(state.jetstream.server_id);
    out.running[server] = process;
    if (state.jetstream.meta) clusters[state.prefix][server] = process;
    for (const auto& stream : state.jetstream.streams) {
      if (stream.in_memory) continue;
      const auto topic = state.topic(stream.account, stream.name);
      auto& listed = out.streams[topic];
      listed.last = std::max(listed.last, stream.last);
      listed.holders[server] = process;
      listed.seen = clock_.wall();
      if (state.jetstream.meta) cluster_of[topic] = &clusters[state.prefix];
    }
  }
  for (const auto& [topic, cluster] : cluster_of) {
    auto& stream = out.streams.at(topic);
    const auto other = std::ranges::find_if(
        *cluster, [&stream](const auto& entry) { return !stream.holders.contains(entry.first); });
    if (other != cluster->end()) stream.witness = other->second;
  }
  return out;
}

NatsLostStreams::Fate NatsLostStreams::fate_of(const Stream& before, const Stream* now,
                                               const Processes& running) {
  // A crash may lose the tail of a stream, but not half of it.
  if (now != nullptr && now->last >= before.last - before.last / 2) return Fate::kept;
  // A cluster that outlives the holders creates their streams again, unless a client has deleted them.
  if (now == nullptr && std::ranges::count(std::views::values(running), before.witness) > 0)
    return Fate::deleted;
  auto fate = Fate::lost;
  for (const auto& [server, process] : before.holders) {
    const auto current = running.find(server);
    if (current == running.end()) {
      fate = Fate::unknown;
    } else if (current->second == process) {
      return Fate::deleted;
    }
  }
  return fate;
}

bool NatsLostStreams::compare(const Listing& listing) {
  const auto now = clock_.wall();
  auto& values = bookmarks_.values();
  const auto is_loss = [](const auto& entry) { return entry.first.starts_with(kLostStreamPrefix); };
  bool has_suspects = false;
  for (auto entry = streams_.begin(); entry != streams_.end();) {
    const auto& [topic, before] = *entry;
    const auto found = listing.streams.find(topic);
    const auto* const listed = found == listing.streams.end() ? nullptr : &found->second;
    auto fate = fate_of(before, listed, listing.running);
    if (fate != Fate::kept && (std::chrono::abs(now - before.seen) > kStreamKept || !filter_.wants(topic)))
      fate = Fate::deleted;
    // A server responds while it is still loading its streams, or copying them from its peers.
    if (fate == Fate::lost && ready_ != listing.running) {
      has_suspects = true;
      fate = Fate::unknown;
    }

    if (fate == Fate::kept && (listed->holders != before.holders || listed->witness != before.witness ||
                               listed->last > before.last + before.last / 4 ||
                               std::chrono::abs(now - before.seen) > kStreamRefresh))
      store(topic, *listed);
    if (fate == Fate::kept || fate == Fate::unknown) {
      ++entry;
      continue;
    }
    if (fate == Fate::lost && std::cmp_less(std::ranges::count_if(values, is_loss), kMaxLostStreams))
      values[stream_key(kLostStreamPrefix, topic)] =
          StoredHistory{.identity = {}, .position = before.last, .at = now}.print();
    values.erase(stream_key(kStreamPrefix, topic));
    entry = streams_.erase(entry);
  }

  for (const auto& [topic, stream] : listing.streams) {
    if (streams_.size() >= kMaxRememberedStreams) break;
    if (stream.last > 0 && !streams_.contains(topic)) store(topic, stream);
  }
  return has_suspects;
}

Task<bool> NatsLostStreams::are_ready(const NatsRound& round, SteadyTime deadline) const {
  for (const auto& answer : round.answers) {
    const auto reply = co_await round.clients.at(answer.member)
                           ->exchange(net::HttpRequest("GET", path_ + "/healthz"), deadline);
    if (!reply || reply->status != 200) co_return false;
  }
  co_return true;
}

void NatsLostStreams::report(Facts& into) {
  auto& values = bookmarks_.values();
  auto entry = values.lower_bound(std::string(kLostStreamPrefix));
  while (entry != values.end() && entry->first.starts_with(kLostStreamPrefix)) {
    const auto stored = StoredHistory::parse(entry->second);
    if (!stored || std::chrono::abs(clock_.wall() - stored->at) > signals::Resets::kReportedFor) {
      entry = values.erase(entry);
      continue;
    }
    into.replaced_histories.push_back(
        {.ago = clock_.wall() - stored->at,
         .scope = percent_decode_leniently(std::string_view(entry->first).substr(kLostStreamPrefix.size())),
         .position = stored->position});
    ++entry;
  }
}

}  // namespace qw::probes
