#include "daemon/core/model/fact_members.hpp"

namespace qw {

MemberNames members_in(const Facts& facts) {
  MemberNames out;
  const auto add = [&out](const auto& list) {
    for (const auto& one : list) {
      // They mostly come member by member.
      if (!out.contains(one.member)) out.insert(one.member);
    }
  };
  add(facts.claims);
  add(facts.memberships);
  add(facts.positions);
  add(facts.round_trips);
  add(facts.trains);
  add(facts.clocks);
  add(facts.clock_states);
  add(facts.writers);
  add(facts.unanswered);
  return out;
}

std::string_view host_of(std::string_view member) {
  if (const auto scheme = member.find("://"); scheme != std::string_view::npos)
    member.remove_prefix(scheme + 3);
  member = member.substr(0, member.find('/'));
  if (member.contains(' ')) return {};
  if (member.starts_with('[')) return member.substr(1, member.find(']') - 1);
  // Several colons without brackets are an IPv6 address without a port.
  const auto colon = member.find(':');
  return colon == member.rfind(':') ? member.substr(0, colon) : member;
}

}  // namespace qw
