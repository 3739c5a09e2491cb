#include "probes/systems/kafka/kafka_rights.hpp"

#include <fmt/format.h>

#include <optional>
#include <utility>

#include "daemon/base/text.hpp"
#include "daemon/model/warnings.hpp"

namespace qw::probes {
namespace {

/// Somebody may have allowed it meanwhile.
constexpr std::uint64_t kAskAgainRounds = 60;
/// More than these are not counted.
constexpr std::size_t kMostNames = 100'000;
constexpr std::size_t kNamed = 3;

struct Words {
  std::uint64_t rounds;  ///< for which a refusal is told, when nobody asks again
  std::string_view one, many;
  std::string_view missing;
  std::string_view cure;
  std::optional<GapPart> hides;
};

/// By right. What is asked rarely is told for long, so that its warning does not come and go.
constexpr Words kWords[] = {
    {720, "topic", "topics",
     "may not be read, so that marks of transactions cannot be told from messages that wait",
     "allow Read, if that matters to you", std::nullopt},
    {180, "topic", "topics",
     "may not be asked for the configuration, so that neither the age at which messages are deleted nor the "
     "number of replicas that a safe write needs is known",
     "allow DescribeConfigs on topics", GapPart::topic_settings},
    {12, "group", "groups", "may not be described, so that neither lag nor state is known",
     "allow Describe on groups", GapPart::consumer_groups},
    {12, "group", "groups", "may not be asked for members, for want of a right on a topic that is read",
     "allow Describe on topics", GapPart::consumer_groups},
};

}  // namespace

void KafkaRights::refused(Right right, std::string_view name) {
  auto& rounds = refused_[std::to_underlying(right)];
  const auto known = rounds.find(name);
  if (known != rounds.end()) {
    known->second = round_;
  } else if (rounds.size() < kMostNames) {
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
  return known != rounds.end() && round_ - known->second < kAskAgainRounds;
}

void KafkaRights::add_warnings(Facts& into) {
  for (std::size_t i = 0; i < kRights; ++i) {
    const auto& words = kWords[i];
    auto& rounds = refused_[i];
    std::erase_if(rounds, [&](const auto& entry) { return round_ - entry.second >= words.rounds; });
    if (rounds.empty()) continue;
    std::string names;
    std::size_t named = 0;
    for (const auto& [name, round] : rounds) {
      if (named == kNamed) break;
      names += (named++ ? ", " : "") + sanitize(name);
    }
    if (rounds.size() > named) names += fmt::format(" and {} more", rounds.size() - named);
    auto text = fmt::format("{} {} ({}) {}: {}", rounds.size(), rounds.size() == 1 ? words.one : words.many,
                            names, words.missing, words.cure);
    into.warnings.push_back(words.hides ? gap(*words.hides, GapReason::permission, std::move(text))
                                        : hint(std::move(text)));
  }
}

}  // namespace qw::probes
