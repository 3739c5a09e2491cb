#include "probes/wire/selection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>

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

std::optional<double> parse_whole_double(std::string_view text) {
  double value = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), value);
  if (parsed.ec != std::errc() || parsed.ptr != text.data() + text.size()) return std::nullopt;
  return value;
}

std::optional<std::string> scalar_text(const json::value* value) {
  if (value == nullptr || value->is_null() || value->is_structured()) return std::nullopt;
  if (value->is_string()) return shown_name(value->get_string(), kMaxNameBytes);
  return value->is_double() ? number_text(value->get_double()) : json::serialize(*value);
}

void note_problem(Selected& out, ErrorKind kind, std::string_view message) {
  if (!out.status.problem) out.status.problem = fail(kind, std::string(message)).error();
}

/// Whether a value may be stored under `key`. Keys that are already stored keep collecting their series.
bool admit_value(const Selector& selector, const std::string& key, std::string_view name, Selected& out) {
  out.status.has_listing = true;
  if (!name.empty() && !selector.names.wants(name)) return false;
  if (out.values.size() < kMaxSelected || out.values.contains(key)) return true;
  out.status.is_partial = true;
  note_problem(out, ErrorKind::too_large, "a \"*\" matches more than 4,096 values");
  return false;
}

/// Walks through a document for one selector.
class JsonSelection {
 public:
  JsonSelection(const json::value& root, const Selector& selector, Selected& out)
      : root_(&root), selector_(&selector), out_(&out) {}

  void select(const json::value& from, std::string_view pointer) {
    const auto star = find_star(pointer);
    if (star == std::string_view::npos) return add(from, pointer);
    const auto* const found = at_pointer(from, pointer.substr(0, star));
    if (found == nullptr) return;
    const auto select_in = [&](std::string name, const json::value& entry) {
      if (out_->status.is_partial) return;
      matches_.push_back(std::move(name));
      select(entry, pointer.substr(star + 2));
      matches_.pop_back();
    };
    if (const auto* const object = found->if_object()) {
      if (object->empty()) out_->status.has_listing = true;
      for (const auto& field : *object) select_in(field.key(), field.value());
    } else if (const auto* const list = found->if_array()) {
      if (list->empty()) out_->status.has_listing = true;
      for (std::size_t i = 0; i < list->size(); ++i) select_in(std::to_string(i), (*list)[i]);
    }
  }

 private:
  static std::size_t find_star(std::string_view pointer) {
    const auto inner = pointer.find("/*/");
    return inner == std::string_view::npos && pointer.ends_with("/*") ? pointer.size() - 2 : inner;
  }

  void add(const json::value& entry, std::string_view pointer) {
    auto text = scalar_text(at_pointer(entry, pointer));
    const bool keeps_key =
        selector_->keeps_keys && !matches_.empty() && (entry.is_object() || pointer.empty());
    if (!text && !keeps_key) return;
    std::string key;
    for (const auto& match : matches_) {
      if (&match != &matches_.front()) key += kKeySeparator;
      key += shown_name(match, kMaxNameBytes);
    }
    const auto name = selector_->name_pointer.empty() ? key.substr(0, key.find(kKeySeparator)) : find_name();
    if (admit_value(*selector_, key, name, *out_)) out_->values[key] = std::move(text).value_or("");
  }

  /// Follows `name_pointer` through the entries that the wildcards currently match.
  std::string find_name() const {
    const auto* value = root_;
    std::string_view pointer = selector_->name_pointer;
    for (const auto& match : matches_) {
      const auto star = find_star(pointer);
      if (star == std::string_view::npos) break;
      value = at_pointer(*value, pointer.substr(0, star));
      if (value != nullptr)
        value = value->is_object() ? value->get_object().if_contains(match) : at_pointer(*value, "/" + match);
      if (value == nullptr) return {};
      pointer.remove_prefix(star + 2);
    }
    return scalar_text(at_pointer(*value, pointer)).value_or("");
  }

  const json::value* root_;
  const Selector* selector_;
  Selected* out_;
  std::vector<std::string> matches_;  ///< the object key or list index for each "*" so far
};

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

/// `line` is what follows the metric's name.
void add_series(std::string_view line, const Selector& selector, Selected& out) {
  line = trim(line);
  auto labels = take_labels(line);
  const auto note_malformed = [&] {
    if (!out.status.problem)
      out.status.problem = malformed(selector.metric + ": expected labels and a number").error();
  };
  if (!labels) {
    out.status.is_partial = true;
    return note_malformed();
  }
  const auto key = match_labels(std::move(*labels), selector);
  if (!key || !admit_value(selector, *key, std::string_view(*key).substr(0, key->find(kKeySeparator)), out))
    return;

  line = trim(line);
  if (line.starts_with('+')) line.remove_prefix(1);
  const auto value = parse_whole_double(line.substr(0, line.find_first_of(" \t")));
  if (!value) note_malformed();
  const auto text = value ? number_text(*value) : "";
  const auto [stored, is_new] = out.values.emplace(*key, text);
  if (is_new) return;
  stored->second = combine_values(selector, stored->second, text);
  if (selector.combine == Combine::never)
    note_problem(out, ErrorKind::config,
                 selector.metric + " has several series: select one with 'labels', or set a label to \"*\"");
}

void select_metric(std::string_view page, const Selector& selector, Selected& out) {
  const auto declaration = "# TYPE " + selector.metric + " ";
  bool is_declared = false, has_series = false;
  while (!page.empty()) {
    const auto line = page.substr(0, page.find('\n'));
    page.remove_prefix(std::min(line.size() + 1, page.size()));
    is_declared = is_declared || line.starts_with(declaration);
    if (!line.starts_with(selector.metric) || line.find_first_of("{ \t") != selector.metric.size()) continue;
    has_series = true;
    add_series(line.substr(selector.metric.size()), selector, out);
  }
  // If there are series but none matches, the selector's labels may be wrong.
  if (is_declared && !has_series && selector.stars() > 0) out.status.has_listing = true;
}

}  // namespace

std::size_t Selector::stars() const {
  return static_cast<std::size_t>(
      std::ranges::count(split(pointer, '/'), "*") +
      std::ranges::count_if(labels, [](const auto& label) { return label.second == "*"; }));
}

std::optional<double> parse_amount(std::string_view text) {
  const auto value = parse_whole_double(trim(text));
  return value && std::isfinite(*value) && *value >= 0 ? value : std::nullopt;
}

std::string combine_values(const Selector& selector, std::string_view first, std::string_view second) {
  const auto left = parse_amount(first);
  const auto right = parse_amount(second);
  switch (selector.combine) {
    case Combine::sum:
      return left && right ? number_text(*left + *right) : std::string(left ? second : first);
    case Combine::highest:
      return std::string(right > left ? second : first);
    case Combine::worst:
      return std::string(std::ranges::count(selector.accepted, first) > 0 ? second : first);
    case Combine::never:
      break;
  }
  return {};
}

Result<std::vector<Selected>> select_each(std::string_view body, std::span<const Selector> selectors) {
  const auto first = std::ranges::find(selectors, false, &Selector::empty);
  const bool is_json = first != selectors.end() && !first->pointer.empty();
  const auto root = is_json ? parse_json(body, kMaxJsonListBytes) : Result<json::value>();
  if (!root) return std::unexpected(root.error());
  std::vector<Selected> out;
  for (const auto& selector : selectors) {
    auto& found = out.emplace_back();
    if (selector.empty()) continue;
    if (is_json) {
      JsonSelection(*root, selector, found).select(*root, selector.pointer);
    } else {
      select_metric(body, selector, found);
    }
  }
  return out;
}

Result<std::vector<Selection>> select_values(std::string_view body, std::span<const Selector> selectors) {
  auto each = select_each(body, selectors);
  if (!each) return std::unexpected(each.error());
  std::vector<Selection> out;
  for (auto& found : *each) {
    if (found.status.problem) return std::unexpected(*found.status.problem);
    out.push_back(std::move(found.values));
  }
  return out;
}

}  // namespace qw::wire
