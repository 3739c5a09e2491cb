#include "probes/systems/mysql/wire/mysql_gtid.hpp"

#include <algorithm>
#include "daemon/base/ascii.hpp"
#include "daemon/base/text.hpp"

namespace qw::wire {

Result<Gtids> Gtids::of_mysql(std::string_view executed) {
  Gtids out;
  if (trim(executed).empty()) return out;
  for (const auto server : split(executed, ',')) {
    const auto parts = split(trim(server), ':');
    if (parts.size() < 2 || parts[0].size() > 64)
      return fail(ErrorKind::protocol, "invalid GTID set: expected UUID:FIRST-LAST");
    std::string name(parts[0]);
    for (const auto part : std::span(parts).subspan(1)) {
      const auto first = parse_uint64(part.substr(0, part.find('-'))),
                 last = parse_uint64(part.substr(part.find('-') + 1));
      if (!part.empty() && !is_digit(part.front())) {
        name = std::string(parts[0]).append(":").append(part.substr(0, 32));
        continue;
      }
      auto& set = out.sets_[name];
      if (!first || last < first || *first <= (set.empty() ? 0 : set.back().second))
        return fail(ErrorKind::protocol, "invalid GTID set: the intervals are not in ascending order");
      set.emplace_back(*first, *last);
    }
  }
  return out;
}

Result<Gtids> Gtids::of_mariadb(std::string_view logged, std::string_view applied) {
  Gtids out;
  for (const bool as_replica : {false, true}) {
    for (const auto one : split(as_replica ? applied : logged, ',')) {
      if (trim(one).empty()) continue;
      const auto parts = split(trim(one), '-');
      const auto number = parts.size() == 3 ? parse_uint64(parts[2]) : std::nullopt;
      if (!number) return fail(ErrorKind::protocol, "invalid GTID: expected DOMAIN-SERVER-NUMBER");
      auto& domain = out.domains_[std::string(parts[0])];
      auto& last = domain.last[std::string(parts[1])];
      last = std::max(last, *number);
      if (as_replica) domain.applied = *number;
    }
  }
  return out;
}

std::uint64_t Gtids::Domain::top(std::string_view without) const {
  std::uint64_t out = 0;
  for (const auto& [server, number] : last) {
    if (server != without) out = std::max(out, number);
  }
  return out;
}

std::uint64_t Gtids::Domain::beyond(const Domain& other, const std::string& origin) const {
  const auto own = last.find(origin), known = other.last.find(origin);
  // Of what a server applied without logging it, or got with a backup, it remembers only the last number.
  const auto shared = std::max(other.applied, known == other.last.end() ? 0 : known->second);
  if (own == last.end() || own->second <= shared) return 0;
  // Where others have written since, it is not known where its own began.
  return own->second - std::min(own->second - 1, std::max(shared, top(origin)));
}

std::uint64_t Gtids::count_shared(const std::string& name, const Set& with) const {
  const auto found = sets_.find(name);
  if (found == sets_.end()) return 0;
  std::uint64_t out = 0;
  for (auto a = found->second.begin(), b = with.begin(); a != found->second.end() && b != with.end();
       ++(a->second < b->second ? a : b)) {
    const auto first = std::max(a->first, b->first), last = std::min(a->second, b->second);
    if (first <= last) out += last - first + 1;
  }
  return out;
}

std::uint64_t Gtids::count() const {
  return count_of(*this, "");
}

std::uint64_t Gtids::count_of(const Gtids& leader, const std::string& self) const {
  std::uint64_t out = 0;
  for (const auto& [name, set] : leader.sets_) out += count_shared(name, set);
  for (const auto& [name, theirs] : leader.domains_) {
    const auto ours = domains_.find(name);
    if (ours == domains_.end()) continue;
    // Writes of its own take numbers, and bring it no further.
    const auto& domain = ours->second;
    out += std::min(theirs.top(), domain.beyond(theirs, self) > 0 ? domain.top(self) : domain.top());
  }
  return out;
}

std::uint64_t Gtids::count_beyond(const Gtids& other, const std::string& origin) const {
  std::uint64_t out = 0;
  for (const auto& [name, set] : sets_) {
    if (name.substr(0, name.find(':')) == origin)
      out += count_shared(name, set) - other.count_shared(name, set);
  }
  for (const auto& [name, domain] : domains_) {
    const auto theirs = other.domains_.find(name);
    out += domain.beyond(theirs == other.domains_.end() ? Domain() : theirs->second, origin);
  }
  return out;
}

}  // namespace qw::wire
