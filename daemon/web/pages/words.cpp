#include "daemon/web/pages/words.hpp"

#include <fmt/format.h>

#include <cmath>
#include <ranges>
#include <utility>

#include "daemon/alerting/rules/links.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/percent.hpp"
#include "daemon/core/base/prose.hpp"
#include "daemon/core/base/rfc3339.hpp"

namespace qw::status {
namespace {

Html::Element begin_brief(Html& html, Literal id) {
  return html.in(
      "section",
      {{"id", id.view()}, {"class", "brief"}, {"aria-labelledby", fmt::format("{}-title", id.view())}});
}

void write_brief(Html& html, Literal id, Literal title, std::string_view line, LineStyle style) {
  html.leaf("h2", {{"id", fmt::format("{}-title", id.view())}}, title.view());
  constexpr std::pair<std::string_view, std::string_view> kLooks[] = {
      {"good", "\xE2\x9C\x93 "}, {"soft", ""}, {"part", "! "}};
  const auto [css_class, mark] = kLooks[std::to_underlying(style)];
  html.leaf("span", {{"class", css_class}}, fmt::format(" {}{}", mark, line));
}

}  // namespace

std::string age(Nanoseconds duration) {
  using std::chrono::days;
  using std::chrono::floor;
  using std::chrono::hours;
  using std::chrono::minutes;
  const auto whole = floor<std::chrono::seconds>(duration).count();
  if (whole < 10) return "just now";
  if (duration < minutes(1)) return fmt::format("{}s", whole / 10 * 10);
  if (duration < hours(1)) return fmt::format("{}m", floor<minutes>(duration).count());
  if (duration < days(2)) return fmt::format("{}h", floor<hours>(duration).count());
  return fmt::format("{}d", floor<days>(duration).count());
}

void write_time(Html& html, WallTime at, WallTime now) {
  using std::chrono::days;
  using std::chrono::floor;
  const auto full = format_time(at);
  const bool today = floor<days>(at) == floor<days>(now);
  const auto shown = today ? format_time_of_day(at) : full.substr(5, 5) + " " + full.substr(11, 5);
  const auto past = now - at;
  {
    const auto time = html.in("time", {{"datetime", full}, {"title", full}});
    html.text(shown);
  }
  html.leaf("span", {{"class", "age"}},
            past < std::chrono::seconds(10) ? " (just now)" : fmt::format(" ({} ago)", age(past)));
}

void write_time_of_day(Html& html, WallTime at) {
  html.leaf("time", {{"datetime", format_time(std::chrono::floor<std::chrono::seconds>(at))}},
            format_time_of_day(at));
}

void write_period(Html& html, const journal::Period& period, WallTime now) {
  write_time(html, period.since, now);
  if (!period.ended) {
    html.text(", ");
    html.leaf("b", "ongoing");
  } else if (*period.ended > period.since) {
    html.text(", ended after " + duration(seconds(period.duration(now))));
  }
  if (period.is_repeated) html.text(", one of several occurrences");
}

std::string path_of(const TargetId& target) {
  return "/target/" + percent_encode(target.system) + "/" + percent_encode(target.name);
}

std::string path_of(const journal::IncidentRecord& incident) {
  return std::string(rules::kIncidentPages) + percent_encode(incident.id);
}

void write_target(Html& html, const TargetId& target) {
  const auto link = html.in("a", {{"href", path_of(target)}});
  html.leaf("span", {{"class", "system"}}, target.system);
  html.text(" ");
  html.leaf("strong", target.name);
}

bool is_web_link(std::string_view url) {
  return url.starts_with("https://") || url.starts_with("http://") ||
         (url.starts_with("/") && !url.starts_with("//"));
}

void write_with_code(Html& html, std::string_view text) {
  constexpr std::size_t kMaxBytes = 2'000;
  bool is_code = false;
  const auto shown = shorten(text, kMaxBytes);
  for (const auto part : std::views::split(shown, '`')) {
    if (is_code) {
      html.leaf("code", std::string_view(part));
    } else {
      html.verbatim(std::string_view(part));
    }
    is_code = !is_code;
  }
}

void write_severity(Html& html, journal::Severity severity) {
  const std::string_view mark = severity == journal::Severity::critical  ? "\xE2\x97\x86 "   // a diamond
                                : severity == journal::Severity::warning ? "\xE2\x96\xB2 "   // a triangle
                                                                         : "\xE2\x97\x8B ";  // a circle
  const auto badge = html.in("span", {{"class", fmt::format("badge {}", journal::name(severity))}});
  html.leaf("span", {{"aria-hidden", "true"}}, mark);
  html.text(journal::name(severity));
}

std::string number(const std::optional<double>& value) {
  if (!value) return "unknown";
  if (std::trunc(*value) == *value && std::abs(*value) < 1e15) return fmt::format("{:.0f}", *value);
  return fmt::format("{:.4g}", *value);
}

std::string duration(const std::optional<double>& seconds) {
  return seconds ? spoken_duration(*seconds) : "unknown";
}

std::string percent(const std::optional<double>& ratio) {
  if (!ratio) return "unknown";
  return *ratio > 0 && *ratio < 0.001 ? "< 0.1%" : fmt::format("{:.3g}%", *ratio * 100);
}

std::string count(std::size_t number, std::string_view noun) {
  return fmt::format("{} {}{}", number, noun, number == 1 ? "" : "s");
}

std::string brief_subject(const journal::Event& event) {
  auto subject = event.subject;
  if (event.kind != journal::Kind::alert) return subject;
  for (const auto* label : {" instance=", " job="}) {
    if (const auto at = subject.find(label); at != std::string::npos)
      subject.erase(at, subject.find(' ', at + 1) - at);
  }
  return subject;
}

std::string sentence(std::string text) {
  if (!text.empty() && text[0] >= 'a' && text[0] <= 'z') text[0] = static_cast<char>(text[0] - 'a' + 'A');
  return text;
}

Html::Element begin_section(Html& html, Literal id, Literal title) {
  const auto heading = fmt::format("{}-title", id.view());
  auto section = html.in("section", {{"id", id.view()}, {"aria-labelledby", heading}});
  html.leaf("h2", {{"id", heading}}, title.view());
  return section;
}

FoldedSection begin_folded(Html& html, Literal id, Literal title, std::string_view line, LineStyle style) {
  if (line.empty()) return {.section = begin_section(html, id, title), .details = std::nullopt};
  FoldedSection out{.section = begin_brief(html, id),
                    .details = html.in("details", {{"id", fmt::format("{}-details", id.view())}})};
  const auto summary = html.in("summary");
  write_brief(html, id, title, line, style);
  return out;
}

void write_healthy_section(Html& html, Literal id, Literal title, std::string_view line) {
  const auto section = begin_brief(html, id);
  write_brief(html, id, title, line, LineStyle::healthy);
}

}  // namespace qw::status
