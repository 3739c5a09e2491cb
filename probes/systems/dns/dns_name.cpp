#include "probes/systems/dns/dns_name.hpp"

#include <fmt/format.h>
#include <algorithm>
#include "daemon/base/duration.hpp"
#include "daemon/base/text.hpp"
#include "daemon/model/metric_names.hpp"
#include "daemon/model/warnings.hpp"

namespace qw::probes {
namespace {

constexpr MetricFamily kDnsBehind{
    metric::kDnsBehindSeconds, MetricType::gauge,
    "How long the server is known to have returned a stale answer; 0 if the answer is correct. An answer is "
    "stale if it is not the leader's address, or shares no address with the authoritative servers (or, "
    "without them, most resolvers).",
    "member name"};
constexpr MetricFamily kDnsTtl{"quorumwatch_dns_ttl_seconds", MetricType::gauge,
                               "Highest TTL that any server recently returned in the name's CNAME chain. "
                               "Clients may cache a stale address for this long.",
                               "name"};
constexpr MetricFamily kDnsBudget{"quorumwatch_dns_failover_budget_seconds", MetricType::gauge,
                                  "The configured `failover_budget`.", "name"};
constexpr MetricFamily kDnsAnswers{"quorumwatch_dns_different_answers", MetricType::gauge,
                                   "Number of distinct address sets that the resolvers return.", "name"};
constexpr MetricFamily kDnsStale{
    metric::kDnsStaleAnswersTotal, MetricType::counter,
    "Stale answers with a TTL of 0, which a cache returns after the record has expired.", "member name"};
constexpr const MetricFamily* kDnsFamilies[] = {&kDnsBehind, &kDnsTtl, &kDnsBudget, &kDnsAnswers, &kDnsStale};

constexpr std::size_t kRememberedLooks = 20;

bool have_any_in_common(const std::set<std::string>& a, const std::set<std::string>& b) {
  return std::ranges::any_of(a, [&b](const std::string& one) { return b.contains(one); });
}

/// RFC 1918.
bool is_private(const std::string& address) {
  const auto second = parse_uint64(std::string_view(address).substr(4, 2));
  return address.starts_with("10.") || address.starts_with("192.168.") ||
         (address.starts_with("172.") && address[6] == '.' && second >= 16U && second < 32U);
}

std::string print_records(const std::set<std::string>& records) {
  return records.empty() ? "no address" : name_some(records);
}

}  // namespace

std::span<const MetricFamily* const> dns_families() {
  return kDnsFamilies;
}

void DnsName::hear(std::vector<DnsAnswer> answers) {
  answers_ = std::move(answers);
  if (answers_.empty()) return;
  std::erase_if(servers_, [this](const auto& one) {
    return std::ranges::count(answers_, one.first, &DnsAnswer::member) == 0;
  });
  looks_.push_front(
      {find_reference(), std::ranges::max_element(answers_, {}, &DnsAnswer::longest_ttl)->longest_ttl});
  if (looks_.size() > kRememberedLooks) looks_.pop_back();
}

DnsRecords DnsName::find_reference() const {
  DnsRecords out;
  const bool told = std::ranges::any_of(answers_, &DnsAnswer::authoritative);
  for (const auto& answer : answers_) {
    const bool of_most =
        answers_.size() > 1 &&
        2 * std::ranges::count(answers_, answer.records, &DnsAnswer::records) > std::ssize(answers_);
    if (told ? !answer.authoritative : !of_most) continue;
    for (std::size_t kind = 0; kind < out.size(); ++kind)
      out[kind].insert(answer.records[kind].begin(), answer.records[kind].end());
  }
  return out;
}

/// A name whose answer changes again and again hands out parts of one set. A fail-over and its way back are
/// two changes.
std::set<std::string> DnsName::accepted(std::size_t kind) const {
  std::set<std::string> all;
  int changes = 0;
  const auto* newer = &looks_.front().reference[kind];
  if (newer->empty()) return all;
  for (const auto& look : looks_) {
    const auto& records = look.reference[kind];
    if (!records.empty() && records != *std::exchange(newer, &records)) ++changes;
    all.insert(records.begin(), records.end());
  }
  return changes > 2 ? all : looks_.front().reference[kind];
}

void DnsName::follow(const DnsLeader* leader, SteadyTime now) {
  follows_ = true;
  knows_leader_ = leader != nullptr;
  if (leader == nullptr) return;
  if (!leader_.name.empty() && leader_.addresses != leader->addresses) led_since_ = now;
  leader_ = *leader;
}

std::optional<std::string> DnsName::find_flaw(const DnsAnswer& answer) const {
  const auto& records = answer.records;
  // An authoritative server does not follow an alias into another zone.
  const bool only_alias =
      answer.authoritative && records[0].empty() && records[1].empty() && !records[2].empty();
  if (follows_ && (!knows_leader_ || only_alias)) return std::nullopt;
  if (follows_) {
    auto all = records[0];
    all.insert(records[1].begin(), records[1].end());
    const bool leads_there =
        have_any_in_common(all, leader_.addresses[0]) || have_any_in_common(all, leader_.addresses[1]);
    return leads_there && !have_any_in_common(all, leader_.others)
               ? ""
               : fmt::format("the server returns {}, but the leader is {}", print_records(all), leader_.name);
  }
  std::optional<std::string> out;
  for (std::size_t kind = 0; kind < records.size(); ++kind) {
    const auto right = accepted(kind);
    // Resolvers may hide IPv6 and aliases.
    if (right.empty() || (kind > 0 && records[kind].empty() && !records[0].empty())) continue;
    if (!have_any_in_common(records[kind], right))
      return fmt::format("the server returns {} instead of {}", print_records(records[kind]),
                         print_records(right));
    out = "";
  }
  return out;
}

bool DnsName::is_another_view(const DnsAnswer& answer) const {
  const auto& right = follows_ ? leader_.addresses[0] : looks_.front().reference[0];
  const auto& given = answer.records[0];
  const auto was_right = [&given](const Look& look) { return have_any_in_common(given, look.reference[0]); };
  return !right.empty() && !given.empty() && is_private(*right.begin()) != is_private(*given.begin()) &&
         (follows_ ? !have_any_in_common(given, leader_.others) : std::ranges::none_of(looks_, was_right));
}

void DnsName::add(SteadyTime now, Nanoseconds budget, const Readings& out, std::vector<Warning>& warnings) {
  if (answers_.empty()) return;
  std::set<DnsRecords> different;
  for (const auto& answer : answers_) {
    if (!answer.authoritative) different.insert(answer.records);
    const auto flaw = find_flaw(answer);
    if (!flaw) continue;
    if (!flaw->empty() && is_another_view(answer)) {
      warnings.push_back(
          hint(*flaw + ": this is another network's DNS view and needs its own target", answer.member));
      continue;
    }
    auto& server = servers_[answer.member];
    const auto member = out.of("member", answer.member);
    if (flaw->empty()) {
      server.wrong_since.reset();
      member.add(kDnsBehind, 0);
    } else {
      // What it said before the leader changed has been wrong since then, as long as its cache holds it.
      const auto since = server.wrong_since.value_or(std::max(answer.at, led_since_.value_or(answer.at)));
      server.wrong_since = since;
      const auto until = answer.authoritative ? answer.at : std::min(now, answer.at + answer.shortest_ttl);
      const double behind = std::max(0.001, seconds(until - since));
      if (until >= since)
        member.add(kDnsBehind, behind,
                   fmt::format("{}; stale for at least {}", *flaw, spoken_duration(behind)));
      const bool expired = answer.at >= since && answer.shortest_ttl == Nanoseconds{} &&
                           !answer.records[0].empty() && looks_.front().longest_ttl > Nanoseconds{};
      if (expired && std::exchange(server.last_stale, answer.at) != answer.at) ++server.stale;
    }
    if (!answer.authoritative) member.add(kDnsStale, server.stale);
  }
  // A cache counts down; an authoritative server tells the whole time.
  const auto& longest =
      std::ranges::any_of(answers_, &DnsAnswer::authoritative) && looks_.front().reference[2].empty()
          ? looks_.front()
          : *std::ranges::max_element(looks_, {}, &Look::longest_ttl);
  const auto& first = answers_.front().records;
  out.add(kDnsTtl, seconds(longest.longest_ttl),
          fmt::format("{} returns {}; an answer may be cached for {}", answers_.front().member,
                      print_records(first[first[0].empty() ? 1 : 0]),
                      spoken_duration(seconds(longest.longest_ttl))));
  out.add(kDnsBudget, seconds(budget));
  out.add(kDnsAnswers, different.size());
}

}  // namespace qw::probes
