#include "probes/signals/names/name_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/name_some.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/signals/names/name_metrics.hpp"

namespace qw::signals {
namespace {

constexpr std::size_t kRememberedPolls = 20;

RecordSets sets_of(const std::vector<NameRecord>& records) {
  RecordSets out;
  for (const auto& record : records) out[std::to_underlying(record.type)].insert(record.value);
  return out;
}

std::set<std::string> addresses_in(const RecordSets& sets) {
  auto out = sets[0];
  out.insert(sets[1].begin(), sets[1].end());
  return out;
}

bool have_any_in_common(const std::set<std::string>& a, const std::set<std::string>& b) {
  return std::ranges::any_of(a, [&b](const std::string& address) { return b.contains(address); });
}

bool contradict(const RecordSets& a, const RecordSets& b) {
  if ((a == RecordSets()) != (b == RecordSets())) return true;
  for (std::size_t type = 0; type < a.size(); ++type) {
    if (!a[type].empty() && !b[type].empty() && !have_any_in_common(a[type], b[type])) return true;
  }
  return false;
}

bool has_private_address(const std::vector<NameRecord>& records) {
  return std::ranges::any_of(records, &NameRecord::is_private);
}

std::string print_records(const std::set<std::string>& records) {
  return records.empty() ? "no address" : name_some(records);
}

std::string print_answer(const NameAnswer& answer) {
  const auto sets = sets_of(answer.records);
  const auto addresses = addresses_in(sets);
  if (!addresses.empty()) return fmt::format("{} returns {}", answer.member, name_some(addresses));
  if (!sets[2].empty())
    return fmt::format("{} returns a CNAME to {} and no address", answer.member, name_some(sets[2]));
  return fmt::format("{} returns {}", answer.member, answer.exists ? "no A or AAAA record" : "NXDOMAIN");
}

}  // namespace

void NameHistory::observe(const WatchedName& name, const std::vector<NameAnswer>& answers, SteadyTime now) {
  name_ = name;
  if (!name.leader.empty()) {
    auto addresses = sets_of(name.leader_addresses);
    if (leader_ && *leader_ != addresses) led_since_ = now;
    leader_ = std::move(addresses);
  }
  answers_.clear();
  if (answers.empty()) return;
  auto latest = answers.front().asked.sent;
  for (const auto& answer : answers) {
    answers_.push_back({answer, sets_of(answer.records)});
    latest = std::max(latest, answer.asked.sent);
  }
  if (!polls_.empty() && polls_.front().at == latest) return;
  polls_.push_front(summarise(latest));
  if (polls_.size() > kRememberedPolls) polls_.pop_back();
  // One lost query must not restart the time for which a server has been stale.
  std::erase_if(servers_, [this](const auto& entry) {
    return polls_.size() == kRememberedPolls && entry.second.last_answer < polls_.back().at;
  });
}

NameHistory::Poll NameHistory::summarise(SteadyTime at) const {
  Poll out;
  out.at = at;
  for (const auto& answer : answers_) {
    if (!answer.records.empty())
      out.ttl = std::max(out.ttl, name_.alias_moves ? std::optional(answer.longest_ttl) : answer.address_ttl);
    if (!is_reference(answer)) continue;
    out.private_reference = out.private_reference || has_private_address(answer.records);
    for (std::size_t type = 0; type < out.reference.size(); ++type)
      out.reference[type].insert(answer.sets[type].begin(), answer.sets[type].end());
  }
  return out;
}

bool NameHistory::is_reference(const Answer& answer) const {
  if (std::ranges::any_of(answers_, &Answer::authoritative))
    return answer.authoritative && newer_than(answer) == nullptr;
  // A resolver without an address is never right, so it has no vote.
  return answers_.size() > 1 && answer.has_address() &&
         2 * std::ranges::count(answers_, answer.sets, &Answer::sets) >
             std::ranges::count_if(answers_, &Answer::has_address);
}

const NameHistory::Answer* NameHistory::newer_than(const Answer& answer) const {
  const auto found = std::ranges::find_if(answers_, [&answer](const Answer& other) {
    // Serials wrap around (RFC 1982).
    return answer.serial && other.serial && other.zone == answer.zone &&
           static_cast<std::int32_t>(*other.serial - *answer.serial) > 0;
  });
  return found == answers_.end() ? nullptr : &*found;
}

/// A name whose answer keeps changing returns parts of one set. A failover and a failback are two changes.
std::set<std::string> NameHistory::accepted(std::size_t type) const {
  std::set<std::string> all;
  int changes = 0;
  const auto* newer = &polls_.front().reference[type];
  if (newer->empty()) return all;
  for (const auto& poll : polls_) {
    const auto& records = poll.reference[type];
    if (!records.empty() && records != *std::exchange(newer, &records)) ++changes;
    all.insert(records.begin(), records.end());
  }
  return changes > 2 ? all : polls_.front().reference[type];
}

std::optional<std::string> NameHistory::compare_with_leader(const Answer& answer) const {
  if (name_.leader.empty() || answer.is_only_alias()) return std::nullopt;
  const auto given = addresses_in(answer.sets);
  if (have_any_in_common(given, addresses_in(sets_of(name_.leader_addresses))) &&
      !have_any_in_common(given, addresses_in(sets_of(name_.other_addresses))))
    return "";
  return fmt::format("the server returns {}, but the leader is {}", print_records(given), name_.leader);
}

std::optional<std::string> NameHistory::find_flaw(const Answer& answer) const {
  if (name_.follows) return compare_with_leader(answer);
  const auto& sets = answer.sets;
  const bool only_alias = answer.is_only_alias() && !polls_.front().reference[2].empty();
  std::optional<std::string> out;
  for (std::size_t type = only_alias ? 2 : 0; type < sets.size(); ++type) {
    const auto right = accepted(type);
    // Resolvers may hide IPv6 and aliases.
    if (right.empty() || (type > 0 && sets[type].empty() && !sets[0].empty())) continue;
    out = "";
    if (have_any_in_common(sets[type], right)) continue;
    const auto* const newer = newer_than(answer);
    return fmt::format(
        "the server returns {} instead of {}{}", print_records(sets[type]), print_records(right),
        newer == nullptr ? ""
                         : fmt::format(" (its SOA serial is {}, and {} has {})", answer.serial.value_or(0),
                                       newer->member, newer->serial.value_or(0)));
  }
  return out;
}

bool NameHistory::is_another_view(const Answer& answer) const {
  const auto& given = answer.sets[0];
  if (given.empty() || newer_than(answer) != nullptr) return false;
  const bool is_private = has_private_address(answer.records);
  if (name_.follows)
    return !sets_of(name_.leader_addresses)[0].empty() &&
           is_private != has_private_address(name_.leader_addresses) &&
           !have_any_in_common(given, sets_of(name_.other_addresses)[0]);
  const auto was_right = [&given](const Poll& poll) { return have_any_in_common(given, poll.reference[0]); };
  return !polls_.front().reference[0].empty() && is_private != polls_.front().private_reference &&
         std::ranges::none_of(polls_, was_right);
}

void NameHistory::report(SteadyTime now, std::vector<Reading>& readings, std::vector<Warning>& hints) {
  if (answers_.empty()) return;
  std::set<RecordSets> different;
  for (const auto& answer : answers_) {
    if (!answer.authoritative) different.insert(answer.sets);
    const auto flaw = find_flaw(answer);
    if (!flaw) continue;
    if (!flaw->empty() && is_another_view(answer)) {
      hints.push_back(
          hint(*flaw + ": this is another network's DNS view and needs its own target", answer.member));
    } else {
      add_server(answer, *flaw, now, readings);
    }
  }
  add_missing(readings);
  add_conflict(readings);
  add_ttl(readings);
  readings.push_back({&kDnsBudget, {{"name", name_.name}}, seconds(name_.failover_budget)});
  if (led_since_) readings.push_back({&kDnsFailoverAge, {{"name", name_.name}}, seconds(now - *led_since_)});
  readings.push_back({&kDnsAnswers, {{"name", name_.name}}, static_cast<double>(different.size())});
}

void NameHistory::add_server(const Answer& answer, const std::string& flaw, SteadyTime now,
                             std::vector<Reading>& out) {
  const auto add = [&](const MetricFamily& family, double value, std::string detail = {}) {
    out.push_back({&family, {{"name", name_.name}, {"member", answer.member}}, value, std::move(detail)});
  };
  auto& server = servers_[answer.member];
  const auto at = answer.asked.sent;
  server.last_answer = at;
  if (flaw.empty()) {
    server.wrong_since.reset();
    add(kDnsBehind, 0);
  } else {
    // An answer from before the leader changed has been wrong since the change, for as long as it is cached.
    const auto since = server.wrong_since.value_or(std::max(at, led_since_.value_or(at)));
    server.wrong_since = since;
    const auto until = answer.authoritative ? at : std::min(now, at + answer.shortest_ttl);
    const double behind = std::max(0.001, seconds(until - since));
    if (until >= since)
      add(kDnsBehind, behind, fmt::format("{}; stale for at least {}", flaw, spoken_duration(behind)));
    const bool expired = at >= since && answer.shortest_ttl == Nanoseconds{} && !answer.sets[0].empty() &&
                         polls_.front().ttl > Nanoseconds{};
    if (expired && std::exchange(server.last_stale, at) != at) ++server.stale;
  }
  if (!answer.authoritative) add(kDnsStale, static_cast<double>(server.stale));
}

void NameHistory::add_missing(std::vector<Reading>& out) const {
  std::vector<std::string> printed;
  bool resolves = false;
  for (const auto& answer : answers_) {
    if (answer.authoritative) continue;
    resolves = resolves || answer.has_address();
    printed.push_back(print_answer(answer));
  }
  if (!printed.empty())
    out.push_back(
        {&kDnsMissing, {{"name", name_.name}}, resolves ? 0.0 : 1.0, resolves ? "" : name_some(printed)});
}

void NameHistory::add_conflict(std::vector<Reading>& out) const {
  if (std::ranges::count_if(answers_, &Answer::authoritative) < 2) return;
  std::string detail;
  for (const auto& answer : answers_) {
    for (const auto& other : answers_) {
      if (detail.empty() && answer.authoritative && other.authoritative &&
          contradict(answer.sets, other.sets))
        detail = fmt::format("{}, but {}", print_answer(answer), print_answer(other));
    }
  }
  out.push_back({&kDnsConflict, {{"name", name_.name}}, detail.empty() ? 0.0 : 1.0, detail});
}

void NameHistory::add_ttl(std::vector<Reading>& out) const {
  // A cache counts down, so its full TTL shows only over time. An authoritative server returns it at once.
  const bool in_full =
      polls_.front().reference[2].empty() && std::ranges::any_of(answers_, &Answer::authoritative);
  const auto ttl = (in_full ? polls_.front() : *std::ranges::max_element(polls_, {}, &Poll::ttl)).ttl;
  if (!ttl) return;
  out.push_back({&kDnsTtl,
                 {{"name", name_.name}},
                 seconds(*ttl),
                 fmt::format("{}; an answer may be cached for {}", print_answer(answers_.front()),
                             spoken_duration(seconds(*ttl)))});
}

}  // namespace qw::signals
