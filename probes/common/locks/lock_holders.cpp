#include "probes/common/locks/lock_holders.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "daemon/core/base/shown_name.hpp"
#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/net/digest.hpp"

namespace qw::probes {
namespace {

/// In bytes. A value has no limit of its own.
constexpr std::size_t kLongestLockValue = 400;

MemberNames find_holder_names(const Facts& store, const LastRounds& last_rounds) {
  MemberNames names;
  const auto add_member = [&names](const std::string& member) {
    names.insert(member);
    names.emplace(host_of(member));
  };
  std::ranges::for_each(members_in(store), add_member);
  if (!last_rounds) return names;
  for (const auto& round : last_rounds("application")) {
    for (const auto& claim : round->facts->lock_claims) {
      add_member(claim.member);
      names.insert(claim.instance);
    }
  }
  return names;
}

}  // namespace

std::string short_hash(std::string_view secret) {
  const auto digest = net::sha256(secret);
  return fmt::format("sha256:{:02x}", fmt::join(std::span(digest).first(4), ""));
}

Secret lock_value(std::string_view value) {
  return Secret(std::string(value.substr(0, kLongestLockValue)));
}

void LockHolders::name_members(Facts& facts) {
  const auto shows_hash = [](const Grant& grant) {
    return !grant.value.empty() && grant.holder == short_hash(grant.value.reveal());
  };
  if (std::ranges::none_of(facts.grants, shows_hash)) return;
  const auto names = find_holder_names(facts, last_rounds_);
  for (auto& grant : facts.grants) {
    if (!shows_hash(grant)) continue;
    auto& name = named_[grant.scope];
    if (names.contains(grant.value.reveal())) name = grant.value.reveal();
    if (name == grant.value.reveal()) grant.holder = shown_name(name, kLongestLockValue);
  }
}

}  // namespace qw::probes
