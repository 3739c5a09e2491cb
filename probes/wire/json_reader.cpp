#include "probes/wire/json_reader.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/bounded_json.hpp"

namespace qw::wire {

Result<json::value> parse_json(std::string_view body, std::size_t most_bytes) {
  if (body.size() > most_bytes)
    return fail(ErrorKind::too_large, fmt::format("the reply exceeds {} MiB", most_bytes >> 20U));
  return parse_bounded_json(body);
}

Result<json::object> parse_json_object(std::string_view body) {
  auto value = parse_json(body);
  if (!value) return std::unexpected(value.error());
  auto* object = value->if_object();
  if (object == nullptr) return malformed("not a JSON object");
  return std::move(*object);
}

JsonReader JsonReader::of(std::string_view body, std::size_t most_bytes) {
  auto value = parse_json(body, most_bytes);
  // With the same storage, the assignments below move the document instead of copying it.
  const auto whole = std::make_shared<Whole>(
      Whole{.root = json::object(value ? value->storage() : json::storage_ptr()), .problem = std::nullopt});
  if (!value) {
    whole->problem = value.error();
  } else if (value->is_object()) {
    whole->root = std::move(value->get_object());
  } else {
    whole->root[""] = std::move(*value);
  }
  return {whole->root, "", whole};
}

JsonReader JsonReader::inner(std::string_view key) {
  object(key);
  return if_inner(key);
}

std::vector<JsonReader> JsonReader::list(std::string_view key) {
  constexpr std::size_t kMaxObjects = 100'000;
  std::vector<JsonReader> out;
  const auto* const value = find(key);
  if (value == nullptr) return out;
  const auto* const items = value->if_array();
  if (items == nullptr || items->size() > kMaxObjects ||
      !std::ranges::all_of(*items, &json::value::is_object)) {
    complain(key, "a list of at most 100,000 objects");
    return out;
  }
  out.reserve(items->size());
  for (const auto& item : *items) out.push_back({item.get_object(), path_to(key), whole_});
  return out;
}

std::optional<std::uint64_t> JsonReader::if_count(std::string_view key) const {
  const auto* const value = find(key);
  if (value == nullptr || !value->is_int64() || value->get_int64() < 0) return std::nullopt;
  return value->get_int64();
}

std::optional<std::string> JsonReader::if_name(std::string_view key) const {
  return text_of(find(key)).transform([](std::string_view text) { return shown_name(text, kMaxNameBytes); });
}

JsonReader JsonReader::if_inner(std::string_view key) const {
  static const json::object kNothing;
  const auto* const value = find(key);
  return {value != nullptr && value->is_object() ? value->get_object() : kNothing, path_to(key), whole_};
}

std::vector<std::string> JsonReader::names(std::string_view key) {
  std::vector<std::string> out;
  if (const auto* const items = array(key)) {
    for (const auto& item : *items) out.push_back(shown_name(text_of(&item).value_or(""), kMaxNameBytes));
  }
  return out;
}

std::vector<std::string> JsonReader::keys() const {
  std::vector<std::string> out;
  for (const auto& field : object_) out.emplace_back(field.key());
  return out;
}

}  // namespace qw::wire
