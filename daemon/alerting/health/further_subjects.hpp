#pragma once
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/model/labels.hpp"

/// The alerts of one fault share an Alertmanager group, and a pager does not ring again for an acknowledged
/// group. A subject that fails later therefore gets a further page: the label `worsened="page 2"`, which
/// changes the group label. The verdict applies this to its problems, and each plain rule to its alerts.
/// Times are in milliseconds, on the caller's time line.
namespace qw::health {

inline constexpr std::string_view kWorsenedLabel = "worsened";

/// A team's pager rings no sooner than this after the first page of a fault, and after a later one.
inline constexpr std::int64_t kAfterFirstPage = 60'000, kBetweenPages = 300'000;
/// Alertmanager keeps a group until it has sent the resolution. This is twice the shipped `group_interval`.
inline constexpr std::int64_t kGroupLasts = 120'000;

/// Which page of its fault reports a subject. Pages are numbered, because daemons that detect several
/// subjects in a different order still agree on the number.
struct Page {
  std::int64_t number = 0;  ///< from 1; 0 until assign_pages() has seen the subject
  std::int64_t joined = 0;  ///< the page under which it was sent first, which keeps its alert
  std::int64_t count = 0;   ///< the pages of the fault so far
  std::int64_t onset = 0;   ///< when the subject failed with which this one counts as one fault
  std::int64_t opened = 0;
  std::int64_t quiet_until = 0;  ///< its team gets no further page before this time
  bool is_owed = false;          ///< it has joined an earlier page until then

  bool operator==(const Page&) const = default;
};

/// The page of a subject that failed at `since`, if it is the first of its fault.
Page first_page(std::int64_t since, std::int64_t now);
/// The values of `worsened`, one for each alert of the subject. That of the first page is empty.
std::vector<std::string> worsened_values(const Page& page);

std::string print_page(const Page& page);
/// Accepts only what print_page() writes.
std::optional<Page> parse_page(std::string_view text);

/// A critical alert that fires, or that has ended within kGroupLasts.
struct PagingAlert {
  Labels labels;  ///< with alertname and severity
  std::int64_t since = 0;
  bool is_failing = true;  ///< false if it has recovered, even if its alert still fires
  bool has_ended = false;
  Page page;
};

/// Whether assign_pages() has anything to decide about an alert that fires.
bool awaits_page(const Page& page, bool is_failing, std::int64_t now);
/// Gives each new alert a page, and opens the pages that were postponed.
void assign_pages(std::span<PagingAlert> alerts, std::int64_t now);

}  // namespace qw::health
