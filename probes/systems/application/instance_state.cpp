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
    if (!found && (index < Part::position || index >= Part::parts)) return std::unexpected(found.error());
    if (!found) state.failures.emplace(static_cast<Part>(index), found.error());
    state.parts.push_back(found ? std::move(*found) : wire::Selection());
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
  return options.selectors[Part::only_if].empty() ||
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

bool is_among(const std::optional<std::string>& value, const std::vector<std::string>& values) {
  return std::ranges::find(values, value) != values.end();
}

}  // namespace qw::probes
