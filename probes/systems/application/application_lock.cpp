#include "probes/systems/application/application_lock.hpp"

#include <fmt/format.h>

#include "daemon/core/base/ascii.hpp"
#include "daemon/core/model/warnings.hpp"

namespace qw::probes {
namespace {

const Grant* find_grant(const Round* keeper, std::string_view scope) {
  if (keeper == nullptr) return nullptr;
  const auto found = std::ranges::find(keeper->facts->grants, scope, &Grant::scope);
  return found == keeper->facts->grants.end() ? nullptr : &*found;
}

/// Whether the holder's earlier hold may have expired, and it now has a new one.
bool was_acquired_again(const Grant& before, const Grant& now) {
  return before.holder == now.holder && before.tenure != now.tenure && before.left &&
         now.asked.received >= before.asked.sent + *before.left;
}

}  // namespace

bool names_holder(std::string_view holder, std::string_view name) {
  if (name.empty()) return false;
  const auto in_word = [holder](std::size_t at) {
    return at < holder.size() && (is_alphanumeric(holder[at]) || holder[at] == '-');
  };
  for (auto at = holder.find(name); at != std::string_view::npos; at = holder.find(name, at + 1)) {
    if ((at == 0 || !in_word(at - 1)) && !in_word(at + name.size())) return true;
  }
  return false;
}

ApplicationLock::ApplicationLock(LockReference lock, const Access& access, const ProbeMemory& memory)
    : lock_(std::move(lock)), naming_(memory.keep<Naming>()) {
  for (const auto& member : access.members) {
    // The host name of a machine or a Pod is the first label of its DNS name.
    const bool address = member.host.find_first_not_of("0123456789.") == std::string::npos;
    names_[member.print()] = address ? member.host : member.host.substr(0, member.host.find('.'));
  }
}

std::set<std::string> ApplicationLock::members_named(const Grant& grant) const {
  const auto is_named = [&grant](std::string_view name) {
    return names_holder(grant.holder, name) || names_holder(grant.value.reveal(), name);
  };
  std::set<std::string> out;
  for (const auto& [member, name] : names_) {
    if (is_named(name)) out.insert(member);
  }
  // Instances on one host differ only in their ports.
  std::set<std::string> with_port;
  for (const auto& member : out) {
    const auto port = member.substr(std::min(member.rfind(':'), member.size()));
    if (is_named(member) || is_named(names_.at(member) + port)) with_port.insert(member);
  }
  return with_port.empty() ? out : with_port;
}

Warning ApplicationLock::explain_unknown_holder(const std::string& holder) const {
  const auto problem = fmt::format("the lock holder {} matches no member", holder);
  constexpr std::string_view kByHost = "list the members by the names under which they acquire the lock";
  if (missing_name_ == MissingName::old_version)
    return hint(fmt::format("{}, because this version does not report its name: upgrade it, or {}", problem,
                            kByHost));
  return gap(GapPart::locks, GapReason::missing,
             missing_name_ == MissingName::unexpected
                 ? fmt::format("{}, because the response has no value for 'instance': correct that key, {}, "
                               "or remove 'lock'",
                               problem, kByHost)
                 : problem + ": point 'instance' to the name under which an instance acquires the lock");
}

void ApplicationLock::add_claims(const Round* keeper, Facts& facts) {
  const auto* const grant = find_grant(keeper, lock_.scope);
  // In the first round, the other target may not have been probed yet.
  if (std::exchange(polled_, true) && !grant) {
    facts.warnings.push_back(gap(GapPart::locks, GapReason::missing,
                                 fmt::format("the lock's state is unknown: this daemon must also probe "
                                             "{}/{}, and that target must be able to read {}",
                                             lock_.target.system, lock_.target.name, lock_.scope)));
  }

  const auto holders = grant ? members_named(*grant) : std::set<std::string>();
  naming_->is_comparable |= !holders.empty();
  if (grant && !grant->holder.empty() && !naming_->is_comparable)
    facts.warnings.push_back(explain_unknown_holder(grant->holder));
  missing_name_ = MissingName::none;

  for (const auto& claim : facts.claims) {
    if (claim.claim == Claim::unknown) continue;
    LockClaim lock_claim{.member = claim.member,
                         .scope = lock_.scope,
                         .asked = claim.asked,
                         .leads = claim.claim == Claim::leader};
    if (const auto name = names_.find(claim.member); name != names_.end()) lock_claim.instance = name->second;
    if (grant) {
      // A key that has never been seen held may simply be the wrong key.
      const bool free = grant->holder.empty() && grant->seen_held != false;
      const bool matches = holders.contains(claim.member);
      const bool ambiguous = matches && holders.size() > 1;
      if ((naming_->is_comparable || free) && !ambiguous) lock_claim.holds = matches;
      lock_claim.lock_asked = grant->asked;
      lock_claim.holder = holders.size() == 1 ? *holders.begin() : grant->holder;
      lock_claim.ttl = grant->ttl ? grant->ttl : grant->left;
    }
    // A holder that watches its key acquires it again too fast for a poll to find it free.
    if (lock_claim.holds.value_or(false) && previous_ && was_acquired_again(*previous_, *grant)) {
      auto& between = facts.lock_claims.emplace_back(lock_claim);
      between.holds = false;
      between.holder.clear();
      between.lock_asked.sent = previous_->asked.sent;
    }
    facts.lock_claims.push_back(std::move(lock_claim));
  }
  if (grant) previous_ = *grant;
}

}  // namespace qw::probes
