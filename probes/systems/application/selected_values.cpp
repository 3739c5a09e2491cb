#include "probes/systems/application/selected_values.hpp"

#include <fmt/format.h>

#include <charconv>
#include <cmath>

#include "daemon/core/base/text.hpp"
#include "probes/common/readings.hpp"

namespace qw::probes {
namespace {

constexpr std::size_t kValuesShown = 5;
constexpr std::size_t kValueBytesShown = 60;
/// Below 2^64, so that the conversion to an integer is defined.
constexpr double kLargestCount = 1.8e19;
/// A longer duration is a Unix timestamp.
constexpr Nanoseconds kLongestDuration = std::chrono::years(10);

/// As in PromQL, if it is a metric.
std::string print_selector(const wire::Selector& selector) {
  std::string labels;
  for (const auto& [name, value] : selector.labels)
    labels += fmt::format("{}{}=\"{}\"", labels.empty() ? "{" : ",", name, value);
  return selector.pointer + selector.metric + labels + (labels.empty() ? "" : "}");
}

std::string print_key(std::string_view key) {
  std::string out(key.substr(key.starts_with(wire::kKeySeparator) ? 1 : 0));
  std::ranges::replace(out, wire::kKeySeparator, '/');
  return out;
}

}  // namespace

void add_selected_values(const ApplicationOptions& options, const Answer<InstanceState>& answer,
                         Facts& into) {
  if (answer.state.parts.empty()) return;
  for (std::size_t index = 0; index < ApplicationOptions::parts; ++index) {
    const auto& selector = options.selectors[index];
    if (selector.empty()) continue;
    std::size_t found = 0;
    std::string values;
    for (const auto& [key, value] : answer.state.parts[index]) {
      if (value.empty() || ++found > kValuesShown) continue;
      values += fmt::format("{}{}{}{}", found > 1 ? ", " : "", print_key(key), key.empty() ? "" : " = ",
                            mask_secrets(value, options.token.parts, kValueBytesShown));
    }
    if (found > kValuesShown) values += fmt::format(" and {} more", found - kValuesShown);
    Readings(into)
        .of("member", answer.member)
        .of("selector", key_of(static_cast<ApplicationOptions::Part>(index)))
        .add(kSelectedValues, found,
             fmt::format("{} found {}", print_selector(selector), found == 0 ? "nothing" : values));
  }
}

std::optional<std::string_view> SelectedNumbers::text(Part part, std::string_view key) {
  const auto& selector = options_->selectors[part];
  if (selector.empty()) return std::nullopt;
  const auto& state = answer_->state;
  if (const auto failure = state.failures.find(part); failure != state.failures.end()) {
    const auto& error = failure->second;
    const bool is_limit = error.kind() == ErrorKind::too_large;
    add_gap(
        part, "", is_limit ? GapReason::limit : GapReason::unreadable, "cannot be read",
        std::string(error.message()) + (is_limit ? "; select fewer, or split the target into several" : ""));
    return std::nullopt;
  }

  const auto stars = selector.stars();
  if (stars == 0) key = "";
  if (stars == 1 && !key.starts_with(wire::kKeySeparator)) key = key.substr(0, key.find(wire::kKeySeparator));
  const auto found = state.parts[part].find(key);
  if (found != state.parts[part].end() && !found->second.empty()) return found->second;
  add_gap(part, key, GapReason::missing, "finds no value",
          "compare the selector with the response to 'path'");
  return std::nullopt;
}

std::optional<double> SelectedNumbers::number(Part part, std::string_view key) {
  const auto found = text(part, key).transform(trim);
  if (!found) return std::nullopt;
  double value = 0;
  const auto parsed = std::from_chars(found->data(), found->data() + found->size(), value);
  const bool is_whole_text = parsed.ec == std::errc() && parsed.ptr == found->data() + found->size();
  // NaN fails both comparisons. Exporters use NaN and -1 for "unknown".
  if (is_whole_text && value >= 0 && value <= kLargestCount) return value;
  add_gap(part, key, GapReason::unreadable, "finds no number of 0 or more",
          "`quorumwatch once` shows the value");
  return std::nullopt;
}

std::optional<std::uint64_t> SelectedNumbers::count(Part part, std::string_view key) {
  // A double would round a large position.
  if (const auto exact = text(part, key).and_then(parse_uint64)) return exact;
  return number(part, key).transform(
      [](double value) { return static_cast<std::uint64_t>(std::ceil(value)); });
}

std::optional<Nanoseconds> SelectedNumbers::duration(Part part, std::string_view key, Nanoseconds unit) {
  const auto value = number(part, key);
  if (!value) return std::nullopt;
  const auto length = *value * unit;
  if (length <= kLongestDuration) return std::chrono::duration_cast<Nanoseconds>(length);
  add_gap(part, key, GapReason::unreadable, "finds more than ten years",
          "check 'unit', and select a duration instead of a timestamp");
  return std::nullopt;
}

void SelectedNumbers::add_gap(Part part, std::string_view key, GapReason reason, std::string_view problem,
                              std::string_view fix) {
  if (has_gap_.test(part)) return;
  has_gap_.set(part);
  const auto subject = key.empty() ? "" : fmt::format(" for '{}'", print_key(key));
  into_->warnings.push_back(gap(gap_part_, reason,
                                fmt::format("'{}' ({}) {}{}: {}", key_of(part),
                                            print_selector(options_->selectors[part]), problem, subject, fix),
                                answer_->member));
}

}  // namespace qw::probes
