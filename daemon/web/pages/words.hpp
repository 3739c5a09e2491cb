#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/base/time.hpp"
#include "daemon/history/journal/incident_record.hpp"
#include "daemon/web/pages/html.hpp"

/// What the sections have in common: how ages, targets and severities are said.
namespace qw::status {

/// "just now", "40s", "12m", "3h", "5d": coarse, so that a section does not change with every second.
std::string age(Nanoseconds duration);
/// <time>: the time of day, or the date where it was not today, and the age in brackets.
void write_time(Html& html, WallTime at, WallTime now);
/// <time> with only the time of day. The script can show any <time> in the browser's time zone.
void write_time_of_day(Html& html, WallTime at);
/// The start, followed by "ongoing" or "ended after 1m 10s".
void write_period(Html& html, const journal::Period& period, WallTime now);
/// "/target/redis/sessions", percent-encoded.
std::string path_of(const TargetId& target);
std::string path_of(const journal::IncidentRecord& incident);
/// The target's name as a link to its page, with the system before it.
void write_target(Html& html, const TargetId& target);
/// Whether a link from an annotation is an HTTP URL or a path of the daemon, and so safe to offer.
bool is_web_link(std::string_view url);
/// A text in which commands and configuration keys are in backquotes.
void write_with_code(Html& html, std::string_view text);
/// A mark and the word itself: "critical", "warning".
void write_severity(Html& html, journal::Severity severity);

/// "48213", "0.25"; "unknown" where there is none.
std::string number(const std::optional<double>& value);
/// "3.4ms"; "unknown" where there is none.
std::string duration(const std::optional<double>& seconds);
/// "2.5%"; "unknown" where there is none.
std::string percent(const std::optional<double>& ratio);
/// "1 target", "2 targets".
std::string count(std::size_t number, std::string_view noun);
/// The subject of an event. That of an alert loses the labels `instance` and `job`, which name this daemon.
std::string brief_subject(const journal::Event& event);
/// The first letter as a capital.
std::string sentence(std::string text);

/// A section with its heading; `id` is what the script finds it by.
Html::Element begin_section(Html& html, Literal id, Literal title);

/// A section that shows only its heading and one line until the reader opens it.
struct FoldedSection {
  Html::Element section;
  std::optional<Html::Element> details;
};
enum class LineStyle : std::uint8_t { healthy, neutral, problem };
/// An empty `line` begins an ordinary section.
FoldedSection begin_folded(Html& html, Literal id, Literal title, std::string_view line, LineStyle style);
/// A section that consists of its heading and one green line.
void write_healthy_section(Html& html, Literal id, Literal title, std::string_view line);

}  // namespace qw::status
