#include "daemon/alerting/health/further_subjects.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <map>
#include <ranges>

#include "daemon/core/base/text.hpp"
#include "daemon/core/model/fault_label.hpp"

namespace qw::health {
namespace {

/// Consumers that stop together are detected at different times, because their timeouts differ.
constexpr std::int64_t kFailedTogether = 60'000;
/// A number is not used again while a silence may still match it. The count then restarts, so that daemons
/// that have counted differently agree again.
constexpr std::int64_t kCountLasts = 24LL * 3'600'000;

struct PartOfFault : faults::FaultPart {
  PagingAlert* alert = nullptr;

  Page& page() const { return alert->page; }
  bool is_open() const { return page().number > 0 && !alert->has_ended; }
};
using PartsOfFault = std::vector<PartOfFault>;

/// A clock that was set back must not postpone a page.
bool is_quiet(const Page& page, std::int64_t now) {
  return now < page.quiet_until && page.quiet_until - now <= kBetweenPages;
}

std::int64_t count_pages(const PartsOfFault& parts, std::int64_t now) {
  std::int64_t count = 0;
  for (const auto& part : parts) {
    const auto& page = part.page();
    count = std::max(count, now - page.quiet_until < kCountLasts ? page.count : page.number);
  }
  return count;
}

/// A subject that failed even earlier, but was hidden or had a longer wait, joins a page that has just begun.
bool has_failed_with(const Page& page, std::int64_t since, std::int64_t now) {
  return std::abs(since - page.onset) <= kFailedTogether ||
         (since < page.onset && std::abs(now - page.opened) <= kFailedTogether);
}

/// A new alert takes the page of its own subject, or of one that failed at the same time.
void join_same_fault(const PartsOfFault& parts, std::int64_t now) {
  std::map<Labels, Page> by_subject;
  std::map<std::int64_t, Page> by_onset;
  for (const auto& part : parts) {
    if (part.page().number == 0) continue;
    for (auto* const latest : {&by_subject[part.subject], &by_onset[part.page().onset]}) {
      if (part.page().number > latest->number) *latest = part.page();
    }
  }
  for (const auto& part : parts) {
    auto& page = part.page();
    if (page.number > 0) continue;
    if (const auto own = by_subject.find(part.subject); own != by_subject.end()) {
      page = own->second;
    } else {
      for (const auto& earlier : std::views::values(by_onset)) {
        if (has_failed_with(earlier, part.alert->since, now)) page = earlier;
      }
    }
    page.joined = page.number;
  }
}

/// Gives the team's further subjects the page `next`, or lets them join its latest page while it may not
/// ring. Returns whether it rings.
bool ring_or_postpone(const PartsOfFault& team, std::int64_t next, std::int64_t now) {
  std::int64_t latest = 0, quiet_until = 0;
  for (const auto& part : team) {
    if (!part.is_open()) continue;
    latest = std::max(latest, part.page().number);
    if (is_quiet(part.page(), now)) quiet_until = std::max(quiet_until, part.page().quiet_until);
  }
  bool rings = false;
  for (const auto& part : team) {
    auto& page = part.page();
    if (page.number == 0) {
      page = {.joined = quiet_until > 0 ? latest : next,
              .onset = part.alert->since,
              .opened = now,
              .is_owed = true};
      page.number = page.joined;
    } else if (!page.is_owed || !part.alert->is_failing) {
      continue;
    }
    page.quiet_until = quiet_until;
    if (quiet_until > 0) continue;
    page.number = next;
    page.opened = now;
    page.is_owed = false;
    rings = true;
  }
  if (!rings) return false;
  for (const auto& part : team) part.page().quiet_until = now + (next == 1 ? kAfterFirstPage : kBetweenPages);
  return true;
}

void assign_pages_of_fault(const PartsOfFault& parts, std::int64_t now) {
  const auto count = count_pages(parts, now);
  join_same_fault(parts, now);
  std::map<Labels, PartsOfFault> teams;
  for (const auto& part : parts) teams[part.team].push_back(part);
  // Teams share the numbers, because their routes may lead to the same group.
  bool has_rung = false;
  for (const auto& [labels, team] : teams) has_rung = ring_or_postpone(team, count + 1, now) || has_rung;
  // Each subject has a copy, so that the count outlasts any of them.
  for (const auto& part : parts) part.page().count = count + (has_rung ? 1 : 0);
}

}  // namespace

Page first_page(std::int64_t since, std::int64_t now) {
  return {.number = 1,
          .joined = 1,
          .count = 1,
          .onset = since,
          .opened = now,
          .quiet_until = now + kAfterFirstPage};
}

std::vector<std::string> worsened_values(const Page& page) {
  const auto value = [](std::int64_t number) { return number > 1 ? fmt::format("page {}", number) : ""; };
  if (page.joined == page.number) return {value(page.number)};
  return {value(page.joined), value(page.number)};
}

std::string print_page(const Page& page) {
  return fmt::format("{} {} {} {} {} {} {:d}", page.number, page.joined, page.count, page.onset, page.opened,
                     page.quiet_until, page.is_owed);
}

std::optional<Page> parse_page(std::string_view text) {
  // Larger values would overflow when they are moved or subtracted.
  constexpr std::int64_t kLargest = 1LL << 52;
  std::array<std::int64_t, 7> values{};
  const auto words = split(text, ' ');
  if (words.size() != values.size()) return std::nullopt;
  std::ranges::transform(words, values.begin(), [](std::string_view word) {
    return std::clamp(parse_int64(word).value_or(0), -kLargest, +kLargest);
  });
  const auto [number, joined, count, onset, opened, quiet_until, is_owed] = values;
  const Page page{.number = number,
                  .joined = joined,
                  .count = count,
                  .onset = onset,
                  .opened = opened,
                  .quiet_until = quiet_until,
                  .is_owed = is_owed != 0};
  if (joined < 0 || number < joined || print_page(page) != text) return std::nullopt;
  return page;
}

bool awaits_page(const Page& page, bool is_failing, std::int64_t now) {
  return page.number == 0 || (page.is_owed && is_failing && !is_quiet(page, now));
}

void assign_pages(std::span<PagingAlert> alerts, std::int64_t now) {
  std::map<std::string, PartsOfFault> by_fault;
  for (auto& alert : alerts) {
    if (alert.has_ended && alert.page.number == 0) continue;
    by_fault[faults::fault_of(alert.labels).name()].push_back({faults::part_of_fault(alert.labels), &alert});
  }
  for (const auto& [fault, parts] : by_fault) assign_pages_of_fault(parts, now);
}

}  // namespace qw::health
