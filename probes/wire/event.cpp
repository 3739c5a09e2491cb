#include "probes/wire/event.hpp"

#include "probes/wire/json_reader.hpp"

namespace qw::wire {
namespace {

using Scalar = std::optional<std::string>;

Scalar scalar_at(const Result<json::value>& root, std::string_view pointer) {
  json::error_code missing;
  const auto* const value = root ? root->find_pointer({pointer.data(), pointer.size()}, missing) : nullptr;
  if (value == nullptr || value->is_null()) return std::nullopt;
  return value->is_string() ? std::string(value->get_string()) : json::serialize(*value);
}

std::string as_step(std::string_view name) {
  std::string out = "/";
  for (const char c : name) {
    if (c == '~' || c == '/') {
      out += c == '~' ? "~0" : "~1";
    } else {
      out += c;
    }
  }
  return out;
}

template <class Find>
std::optional<Event> event_by(const Find& find, const EventPointers& pointers, std::uint64_t content) {
  const auto text = [&find](const std::string& pointer) {
    return pointer.empty() ? Scalar("") : find(pointer);
  };
  const auto stream = text(pointers.stream), sequence = text(pointers.sequence), id = text(pointers.id);
  if (!stream || !sequence || !id) return std::nullopt;
  const auto number = parse_uint64(*sequence);
  if (!number && !pointers.sequence.empty()) return std::nullopt;
  return Event{stable_hash(*stream), number,
               stable_hash(pointers.id.empty() ? *sequence + " " + *stream : *id), content};
}

}  // namespace

std::optional<Event> read_event(std::string_view json, const EventPointers& pointers) {
  const auto root = parse_json(json, kMaxJsonListBytes);
  return event_by([&root](std::string_view pointer) { return scalar_at(root, pointer); }, pointers,
                  stable_hash(json));
}

std::optional<Event> read_event(std::span<const RespValue> fields, const EventPointers& pointers) {
  // A sum, since clients write the fields of a map in any order.
  std::uint64_t content = 0;
  for (std::size_t i = 1; i < fields.size(); i += 2)
    content += (stable_hash(fields[i - 1].text) | 1U) * std::hash<std::string>()(fields[i].text);
  const auto find = [fields](std::string_view pointer) -> Scalar {
    const auto first = pointer.substr(0, pointer.find('/', 1));
    for (std::size_t i = 1; i < fields.size(); i += 2) {
      if (as_step(fields[i - 1].text) != first) continue;
      if (first == pointer) return fields[i].text;
      return scalar_at(parse_json(fields[i].text, kMaxJsonListBytes), pointer.substr(first.size()));
    }
    return std::nullopt;
  };
  return event_by(find, pointers, content);
}

}  // namespace qw::wire
