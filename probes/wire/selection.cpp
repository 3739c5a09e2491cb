#include "probes/wire/selection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "probes/wire/json_reader.hpp"

namespace qw::wire {
namespace {

/// 1, 1.0 and 1e+00 are one value.
std::string number_text(double value) {
  return fmt::format("{}", value);
}

const json::value* at_pointer(const json::value& from, std::string_view pointer) {
  boost::system::error_code missing;
  return from.find_pointer({pointer.data(), pointer.size()}, missing);
}

void add_scalar(const json::value* value, const std::string& key, Selection& out) {
  if (value == nullptr || value->is_null() || value->is_structured()) return;
  auto& text = out[key];
  if (value->is_string()) {
    text = shown_name(value->get_string(), kMaxNameBytes);
  } else {
    text = value->is_double() ? number_text(value->get_double()) : json::serialize(*value);
  }
}

/// `prefix` is the key so far, with its separator.
void select_json(const json::value& from, const std::string& pointer, const std::string& prefix,
                 bool keeps_keys, Selection& out) {
  const auto star = (pointer + "/").find("/*/");
  const auto* const found = at_pointer(from, pointer.substr(0, star));
  if (found == nullptr) return;
  if (star == std::string::npos) return add_scalar(found, "", out);

  const auto rest = pointer.substr(star + 2);
  const bool has_second_star = (rest + "/").contains("/*/");
  const auto select_in = [&](std::string_view name, const json::value& entry) {
    if (out.size() > kMaxSelected) return;
    const auto key = prefix + shown_name(name, kMaxNameBytes);
    if (has_second_star) return select_json(entry, rest, key + kKeySeparator, keeps_keys, out);
    if (keeps_keys && (entry.is_object() || rest.empty())) out.try_emplace(key);
    add_scalar(at_pointer(entry, rest), key, out);
  };
  if (const auto* const object = found->if_object()) {
    for (const auto& field : *object) select_in(field.key(), field.value());
  } else if (const auto* const list = found->if_array()) {
    for (std::size_t i = 0; i < list->size(); ++i) select_in(std::to_string(i), (*list)[i]);
  }
}

/// Takes `{a="b",c="d"}` from the front of `rest`; nothing where it has no end.
std::optional<Selection> take_labels(std::string_view& rest) {
  Selection out;
  if (!rest.starts_with('{')) return out;
  rest.remove_prefix(1);
  while (out.size() < kMaxSelected) {
    rest.remove_prefix(std::min(rest.find_first_not_of(", "), rest.size()));
    if (rest.starts_with('}')) {
      rest.remove_prefix(1);
      return out;
    }
    auto at = rest.find("=\"");
    if (at == std::string_view::npos) break;
    auto& value = out[std::string(rest.substr(0, at))];
    for (at += 2; at < rest.size() && rest[at] != '"'; ++at) {
      const bool escaped = rest[at] == '\\' && at + 1 < rest.size();
      if (escaped) ++at;
      value += escaped && rest[at] == 'n' ? '\n' : rest[at];
    }
    if (at == rest.size()) break;
    rest.remove_prefix(at + 1);
  }
  return std::nullopt;
}

/// The key that the wildcards match, or nullopt if the series is not selected.
std::optional<std::string> match_labels(Selection labels, const Selector& selector) {
  std::string first, second;
  for (const auto& [name, expected] : selector.labels) {
    if (expected != "*") {
      if (expected != labels[name]) return std::nullopt;
    } else if (name == selector.second_label) {
      second = kKeySeparator + shown_name(labels[name], kMaxNameBytes);
    } else {
      first = shown_name(labels[name], kMaxNameBytes);
    }
  }
  return first + second;
}

Result<Selection> select_metric(std::string_view page, const Selector& selector) {
  Selection out;
  while (!page.empty() && out.size() <= kMaxSelected) {
    auto line = page.substr(0, page.find('\n'));
    page.remove_prefix(std::min(line.size() + 1, page.size()));
    if (!line.starts_with(selector.metric) || line.find_first_of("{ \t") != selector.metric.size()) continue;
    line.remove_prefix(selector.metric.size());
    auto labels = take_labels(line);
    line = trim(line);
    if (line.starts_with('+')) line.remove_prefix(1);
    double value = 0;
    const auto number = line.substr(0, line.find_first_of(" \t"));
    const auto parsed = std::from_chars(number.data(), number.data() + number.size(), value);
    if (!labels || parsed.ec != std::errc() || parsed.ptr != number.data() + number.size())
      return malformed(selector.metric + ": expected labels and a number");
    const auto key = match_labels(std::move(*labels), selector);
    if (key && !out.emplace(*key, number_text(value)).second)
      return fail(ErrorKind::config,
                  selector.metric + " has several series: select one with 'labels', or set a label to \"*\"");
  }
  return out;
}

}  // namespace

std::size_t Selector::stars() const {
  return static_cast<std::size_t>(
      std::ranges::count(split(pointer, '/'), "*") +
      std::ranges::count_if(labels, [](const auto& label) { return label.second == "*"; }));
}

Result<std::vector<Result<Selection>>> select_each(std::string_view body,
                                                   std::span<const Selector> selectors) {
  const auto first = std::ranges::find(selectors, false, &Selector::empty);
  const bool is_json = first != selectors.end() && !first->pointer.empty();
  const auto root = is_json ? parse_json(body, kMaxJsonListBytes) : Result<json::value>();
  if (!root) return std::unexpected(root.error());
  std::vector<Result<Selection>> out;
  for (const auto& selector : selectors) {
    auto& found = out.emplace_back();
    if (selector.empty()) continue;
    if (is_json) {
      select_json(*root, selector.pointer, "", selector.keeps_keys, *found);
    } else {
      found = select_metric(body, selector);
    }
    if (found && found->size() > kMaxSelected)
      found = fail(ErrorKind::too_large, "a \"*\" matches more than 4,096 values");
  }
  return out;
}

Result<std::vector<Selection>> select_values(std::string_view body, std::span<const Selector> selectors) {
  auto each = select_each(body, selectors);
  if (!each) return std::unexpected(each.error());
  std::vector<Selection> out;
  for (auto& found : *each) {
    if (!found) return std::unexpected(found.error());
    out.push_back(std::move(*found));
  }
  return out;
}

}  // namespace qw::wire
