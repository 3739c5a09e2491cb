#include "daemon/alerting/rules/saved_episodes.hpp"

#include <algorithm>
#include <string>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::rules {
namespace {

constexpr std::string_view kEpisodeRecord = "cause_episode";
constexpr std::uint64_t kMaxSavedEpisodes = 1'000'000;

}  // namespace

void pack_episodes(std::span<const causes::PastEpisode> episodes, Millis now, SavedRule& into) {
  for (const auto& episode : episodes) {
    auto& record = into.alerts.emplace_back();
    record.labels = {{"alertname", std::string(kEpisodeRecord)}, {"incident", episode.incident}};
    record.annotations = {{"episodes", std::to_string(episode.episodes)},
                          {"since", print_timestamp(episode.since)},
                          {"ended", episode.ended ? print_timestamp(*episode.ended) : ""}};
    record.active_at = now;
  }
}

std::vector<causes::PastEpisode> unpack_episodes(const SavedState& saved) {
  std::vector<causes::PastEpisode> out;
  for (const auto& rule : saved.rules) {
    for (const auto& record : rule.alerts) {
      if (record.labels.get("alertname") != kEpisodeRecord) continue;
      const auto since = parse_timestamp(record.annotations.get("since"));
      const auto episodes = parse_uint64(record.annotations.get("episodes"));
      if (!since || !episodes) continue;
      out.push_back({.incident = std::string(record.labels.get("incident")),
                     .episodes = static_cast<unsigned>(std::min(*episodes, kMaxSavedEpisodes)),
                     .since = *since,
                     .ended = parse_timestamp(record.annotations.get("ended"))});
    }
  }
  return out;
}

}  // namespace qw::rules
