#include "probes/systems/kafka/kafka_rights.hpp"

#include <fmt/format.h>

#include <optional>
#include <utility>

#include "daemon/core/base/text.hpp"
#include "daemon/core/model/warnings.hpp"

namespace qw::probes {
namespace {

/// The permission may have been granted in the meantime.
constexpr std::uint64_t kRetryRefusedAfterRounds = 60;
/// More than these are not counted.
constexpr std::size_t kMaxNames = 100'000;
constexpr std::size_t kNamed = 3;

struct RightWarning {
  std::uint64_t rounds;  ///< how long the warning stays after the last refusal
  std::string_view singular, plural;
  std::string_view missing;
  std::string_view fix;
  std::optional<GapPart> hides;
};

/// Indexed by Right. The warnings of rare requests last longer, so that they do not flap.
constexpr RightWarning kRightWarnings[] = {
    {720, "topic", "topics",
     "cannot be read, so transaction markers cannot be distinguished from unconsumed messages",
     "allow Read on topics (optional)", std::nullopt},
    {180, "topic", "topics",
     "cannot be queried for configuration, so retention and min.insync.replicas are unknown",
     "allow DescribeConfigs on topics", GapPart::topic_settings},
    {12, "group", "groups", "cannot be described, so lag and state are unknown", "allow Describe on groups",
     GapPart::consumer_groups},
    {12, "group", "groups",
     "cannot be queried for members, because the user lacks permission on a consumed topic",
     "allow Describe on topics", GapPart::consumer_groups},
};

}  // namespace

void KafkaRights::refused(Right right, std::string_view name) {
  auto& rounds = refused_[std::to_underlying(right)];
  const auto known = rounds.find(name);
  if (known != rounds.end()) {
    known->second = round_;
  } else if (rounds.size() < kMaxNames) {
    rounds.emplace(name, round_);
  }
}

void KafkaRights::granted(Right right, std::string_view name) {
  auto& rounds = refused_[std::to_underlying(right)];
  const auto known = rounds.find(name);
  if (known != rounds.end()) rounds.erase(known);
}

bool KafkaRights::is_refused(Right right, std::string_view name) const {
  const auto& rounds = refused_[std::to_underlying(right)];
  const auto known = rounds.find(name);
  return known != rounds.end() && round_ - known->second < kRetryRefusedAfterRounds;
}

void KafkaRights::add_warnings(Facts& into) {
  for (std::size_t i = 0; i < kRights; ++i) {
    const auto& warning = kRightWarnings[i];
    auto& rounds = refused_[i];
    std::erase_if(rounds, [&](const auto& entry) { return round_ - entry.second >= warning.rounds; });
    if (rounds.empty()) continue;
    std::string names;
    std::size_t named = 0;
    for (const auto& [name, round] : rounds) {
      if (named == kNamed) break;
      names += (named++ ? ", " : "") + sanitize(name);
    }
    if (rounds.size() > named) names += fmt::format(" and {} more", rounds.size() - named);
    auto text = fmt::format("{} {} ({}) {}: {}", rounds.size(),
                            rounds.size() == 1 ? warning.singular : warning.plural, names, warning.missing,
                            warning.fix);
    into.warnings.push_back(warning.hides ? gap(*warning.hides, GapReason::permission, std::move(text))
                                          : hint(std::move(text)));
  }
}

}  // namespace qw::probes
