#include "probes/systems/application/instance_state.hpp"

#include <algorithm>

namespace qw::probes {

Result<InstanceState> InstanceState::select(std::string_view body,
                                            std::span<const wire::Selector> selectors) {
  auto each = wire::select_each(body, selectors);
  if (!each) return std::unexpected(each.error());
  InstanceState state;
  for (auto& found : *each) {
    const auto index = state.parts.size();
    // A problem with some queues or jobs leaves a gap, and the instance still counts as reachable.
    const bool leaves_gap =
        (index >= Part::position && index < Part::parts) ||
        ((index == Part::only_if || index == Part::scope) && selectors[index].stars() > 0);
    if (found.status.problem && !leaves_gap) return std::unexpected(*found.status.problem);
    state.parts.push_back(std::move(found.values));
    state.statuses.push_back(std::move(found.status));
  }
  return state;
}

std::optional<std::string> InstanceState::value(Part part, std::string_view key) const {
  if (parts.empty()) return std::nullopt;
  auto found = parts[part].find(key);
  if (found == parts[part].end()) found = parts[part].find("");
  return found == parts[part].end() ? std::nullopt : std::optional(found->second);
}

std::optional<std::string> InstanceState::scope_of(const ApplicationOptions& options,
                                                   const std::string& key) const {
  return options.selectors[Part::scope].empty() ? key : value(Part::scope, key);
}

bool InstanceState::meets_only_if(const ApplicationOptions& options, std::string_view key) const {
  return options.selectors[Part::only_if].empty() || options.tests_jobs() ||
         is_among(value(Part::only_if, key), options.only_if_values);
}

bool InstanceState::has_value(Part first, Part last) const {
  for (std::size_t part = first; part <= last && part < parts.size(); ++part) {
    // Only a measurement uses an empty text for a missing value.
    const auto is_value = [part](const auto& entry) {
      return part < Part::position || !entry.second.empty();
    };
    if (std::ranges::any_of(parts[part], is_value)) return true;
  }
  return false;
}

std::string_view key_for(const wire::Selector& selector, std::string_view key) {
  const auto stars = selector.stars();
  if (stars == 0) return "";
  const auto separator = key.find(wire::kKeySeparator);
  if (stars > 1 || separator == 0 || separator == std::string_view::npos) return key;
  const auto group = selector.labels.find(selector.second_label);
  const bool matches_group = group != selector.labels.end() && group->second == "*";
  return matches_group ? key.substr(separator) : key.substr(0, separator);
}

std::string print_key(std::string_view key) {
  std::string out(key.substr(key.starts_with(wire::kKeySeparator) ? 1 : 0));
  std::ranges::replace(out, wire::kKeySeparator, '/');
  return out;
}

bool is_among(const std::optional<std::string>& value, const std::vector<std::string>& values) {
  return std::ranges::find(values, value) != values.end();
}

}  // namespace qw::probes
