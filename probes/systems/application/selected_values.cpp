#include "probes/systems/application/selected_values.hpp"

#include <fmt/format.h>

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

void ProvenSelectors::observe(const InstanceState& state) {
  for (std::size_t index = 0; index < parts.size(); ++index) {
    const auto part = static_cast<ApplicationOptions::Part>(index);
    if (!parts.test(index) && state.has_value(part, part)) parts.set(index);
  }
}

std::string SelectedNumbers::find(Part part, Keys keys) const {
  const auto& selector = options_->selectors[part];
  const auto& values = answer_->state.parts[part];
  const auto value_of = [&values](std::string_view key) {
    const auto found = values.find(key);
    return found == values.end() ? std::string_view() : std::string_view(found->second);
  };
  // A value that several of the keys share, such as `produced` for the groups of a queue, counts once.
  std::optional<std::string_view> last;
  std::string combined;
  for (const auto key : keys) {
    const auto own = key_for(selector, key);
    if (own == last) continue;
    combined = last ? wire::combine_values(selector, combined, value_of(own)) : std::string(value_of(own));
    last = own;
  }
  return combined;
}

std::optional<std::string> SelectedNumbers::text(Part part, Keys keys) {
  const auto& selector = options_->selectors[part];
  if (selector.empty()) return std::nullopt;
  if (auto found = find(part, keys); !found.empty()) return found;
  if (!add_selector_problem(part)) add_missing_value(part, key_for(selector, keys.front()));
  return std::nullopt;
}

std::optional<double> SelectedNumbers::number(Part part, Keys keys) {
  const auto found = text(part, keys);
  if (!found) return std::nullopt;
  // Exporters use NaN and -1 for "unknown".
  if (const auto value = wire::parse_amount(*found); value && *value <= kLargestCount) return value;
  add_gap(part, keys.front(), reason_for_unknown(), "finds no number of 0 or more",
          part == Part::lag ? "`quorumwatch once` shows the value; if it means that there is nothing to "
                              "replicate, add it to 'idle_values'"
                            : "`quorumwatch once` shows the value");
  return std::nullopt;
}

std::optional<std::uint64_t> SelectedNumbers::count(Part part, Keys keys) {
  // A double would round a large position.
  if (const auto exact = parse_uint64(find(part, keys))) return exact;
  return number(part, keys).transform([](double value) {
    return static_cast<std::uint64_t>(std::ceil(value));
  });
}

std::optional<Nanoseconds> SelectedNumbers::duration(Part part, Keys keys, Nanoseconds unit) {
  const auto value = number(part, keys);
  if (!value) return std::nullopt;
  const auto length = *value * unit;
  if (length <= kLongestDuration) return std::chrono::duration_cast<Nanoseconds>(length);
  add_gap(part, keys.front(), GapReason::unreadable, "finds more than ten years",
          "check 'unit', and select a duration instead of a timestamp");
  return std::nullopt;
}

bool SelectedNumbers::check_selectors(std::initializer_list<Part> parts) {
  bool is_whole = true;
  for (const auto part : parts) {
    if (!answer_->state.statuses[part].is_partial) continue;
    add_selector_problem(part);
    is_whole = false;
  }
  return is_whole;
}

bool SelectedNumbers::add_selector_problem(Part part) {
  const auto& problem = answer_->state.statuses[part].problem;
  if (!problem) return false;
  if (problem->kind() == ErrorKind::too_large) {
    add_gap(part, "", GapReason::limit, "matches more than 4,096 values, and the rest are not monitored",
            gap_part_ == GapPart::queues ? "exclude some with 'queues', or split the target into several"
                                         : "select fewer, or split the target into several");
  } else {
    add_gap(part, "", reason_for_unknown(), "cannot read every series", problem->message());
  }
  return true;
}

bool SelectedNumbers::is_confirmed_empty(Part listing) {
  if (!options_->vouches_for_listing(options_->selectors[listing])) return false;
  // A misspelled selector looks the same.
  if (!proven_->parts.test(listing))
    into_->warnings.push_back(hint(
        fmt::format("'{}' ({}) has found no value yet, which counts as an empty listing because 'only_if' "
                    "is met: if the service should list something, correct the selector",
                    key_of(listing), print_selector(options_->selectors[listing])),
        answer_->member));
  return true;
}

void SelectedNumbers::add_missing_value(Part part, std::string_view key) {
  if (!proven_->parts.test(part))
    return add_gap(part, key, GapReason::missing, "finds no value",
                   "compare the selector with the response to 'path'");
  add_gap(part, key, reason_for_unknown(), "finds no value",
          "the selector has found values before, so check the service or its exporter; if the value is "
          "omitted on purpose, select the service's or the job's state with 'only_if'");
}

void SelectedNumbers::add_gap(Part part, std::string_view key, GapReason reason, std::string_view problem,
                              std::string_view fix) {
  if (!gaps_.emplace(part, reason).second) return;
  const auto subject = key.empty() ? "" : fmt::format(" for '{}'", print_key(key));
  into_->warnings.push_back(gap(gap_part_, reason,
                                fmt::format("'{}' ({}) {}{}: {}", key_of(part),
                                            print_selector(options_->selectors[part]), problem, subject, fix),
                                answer_->member));
}

}  // namespace qw::probes
