#include "daemon/core/model/unlisted_replicas.hpp"

#include <map>
#include <ranges>

namespace qw {

UnlistedReplicas find_unlisted_replicas(const Facts& facts) {
  if (facts.traits.fencing == Fencing::fenced) return {};
  std::map<std::string_view, std::string_view> reported;
  for (const auto& position : facts.positions) {
    if (position.role == Role::replica && position.reported_by != position.member)
      reported.emplace(position.member, position.address.empty() ? position.member : position.address);
  }
  auto unlisted = reported;
  for (const auto& fact : facts.responded) unlisted.erase(fact.member);

  std::set<std::string_view> unmatched;
  for (const auto& fact : facts.unanswered) {
    unlisted.erase(fact.member);
    if (!reported.contains(fact.member)) unmatched.insert(fact.member);
  }
  for (const auto& position : facts.positions) {
    if (position.reported_by != position.member) continue;
    unlisted.erase(position.member);
    if (position.role == Role::replica && position.link != Link::down && !reported.contains(position.member))
      unmatched.insert(position.member);
  }
  UnlistedReplicas out{.addresses = {}, .unmatched = unmatched.size()};
  for (const auto address : unlisted | std::views::values) out.addresses.insert(address);
  return out;
}

}  // namespace qw
