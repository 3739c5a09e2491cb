#include "probes/wire/event.hpp"

#include <algorithm>
#include <array>

#include "probes/wire/json_reader.hpp"

namespace qw::wire {
namespace {

using Scalar = std::optional<std::string>;

constexpr std::string_view kKeyPointer = "key", kHeaderPointer = "header:";
/// Debezium sets these when it sends an event, so they differ in each redelivery.
constexpr std::array<std::string_view, 4> kSendTimes{"ts_ms", "ts_us", "ts_ns", "__ts_ms"};

/// The Schema Registry's serializers write a zero byte and a four-byte schema ID first.
std::string_view without_schema_prefix(std::string_view bytes) {
  constexpr std::size_t kPrefixBytes = 5;
  return bytes.size() > kPrefixBytes && bytes.front() == '\0' ? bytes.substr(kPrefixBytes) : bytes;
}

/// Bytes that are parsed as JSON only if a pointer needs it.
class EventDocument {
 public:
  explicit EventDocument(std::string_view bytes) : bytes_(bytes) {}

  /// `null_is_value`: JSON's null counts as a value instead of a missing field.
  Scalar at(std::string_view pointer, bool null_is_value) {
    boost::system::error_code missing;
    const auto& parsed = root();
    const auto* const value =
        parsed ? parsed->find_pointer({pointer.data(), pointer.size()}, missing) : nullptr;
    if (value == nullptr || (value->is_null() && !null_is_value)) return std::nullopt;
    return value->is_string() ? std::string(value->get_string()) : json::serialize(*value);
  }

  std::uint64_t hash_without_send_times() {
    if (!bytes_.contains("ts_") || !root() || !root()->is_object()) return stable_hash(bytes_);
    // A copy would double the memory. root() parses the event again if it is still needed.
    auto object = std::move(root_->value().get_object());
    root_.reset();
    erase_send_times(object);
    // Kafka Connect wraps the event if it sends the schema too.
    if (auto* const payload = object.if_contains("payload"); payload != nullptr && payload->is_object())
      erase_send_times(payload->get_object());
    return stable_hash(json::serialize(object));
  }

 private:
  static void erase_send_times(json::object& object) {
    for (const auto name : kSendTimes) object.erase(json::string_view(name.data(), name.size()));
  }
  const Result<json::value>& root() {
    if (!root_) root_.emplace(parse_json(without_schema_prefix(bytes_), kMaxJsonListBytes));
    return *root_;
  }

  std::string_view bytes_;
  std::optional<Result<json::value>> root_;
};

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

/// `hash_all` gives the content if no pointer names it.
template <class Find, class HashAll>
std::optional<Event> event_by(const Find& find, const EventPointers& pointers, const HashAll& hash_all) {
  const auto text = [&find](const std::string& pointer, bool null_is_value = false) {
    return pointer.empty() ? Scalar("") : find(pointer, null_is_value);
  };
  const auto stream = text(pointers.stream), sequence = text(pointers.sequence), id = text(pointers.id);
  const auto content = text(pointers.content, true);
  if (!stream || !sequence || !id || !content) return std::nullopt;
  const auto number = parse_uint64(*sequence);
  if (!number && !pointers.sequence.empty()) return std::nullopt;
  return Event{.stream = stable_hash(*stream),
               .sequence = number,
               .id = stable_hash(pointers.id.empty() ? *sequence + " " + *stream : *id),
               .content = pointers.content.empty() ? hash_all() : stable_hash(*content)};
}

}  // namespace

bool points_outside_value(std::string_view pointer) {
  return pointer.substr(0, pointer.find('/')) == kKeyPointer ||
         (pointer.starts_with(kHeaderPointer) && pointer != kHeaderPointer);
}

std::optional<Event> read_event(const EventRecord& record, const EventPointers& pointers) {
  EventDocument value(record.value.value_or("")), key(record.key.value_or(""));
  const auto find = [&](std::string_view pointer, bool null_is_value) -> Scalar {
    if (pointer == kKeyPointer) return Scalar(record.key);
    if (pointer.starts_with(kKeyPointer)) return key.at(pointer.substr(kKeyPointer.size()), null_is_value);
    if (!pointer.starts_with(kHeaderPointer))
      return !record.value && null_is_value ? Scalar("") : value.at(pointer, null_is_value);
    // Kafka's clients use the last of several headers with one name.
    std::optional<std::string_view> last;
    for (const auto& [name, text] : record.headers) {
      if (name == pointer.substr(kHeaderPointer.size())) last = text;
    }
    return Scalar(last);
  };
  auto event = event_by(find, pointers, [&value] { return value.hash_without_send_times(); });
  // A tombstone often repeats the key and headers of the event before it, which is not a collision.
  if (event && !record.value) event->id = ~event->id;
  return event;
}

std::optional<Event> read_event(std::span<const RespValue> fields, const EventPointers& pointers) {
  const auto find = [fields](std::string_view pointer, bool null_is_value) -> Scalar {
    const auto first = pointer.substr(0, pointer.find('/', 1));
    for (std::size_t i = 1; i < fields.size(); i += 2) {
      if (as_step(fields[i - 1].text) != first) continue;
      if (first == pointer) return fields[i].text;
      return EventDocument(fields[i].text).at(pointer.substr(first.size()), null_is_value);
    }
    return std::nullopt;
  };
  return event_by(find, pointers, [fields] {
    // A sum, since clients write the fields of a map in any order.
    std::uint64_t content = 0;
    for (std::size_t i = 1; i < fields.size(); i += 2) {
      const auto& name = fields[i - 1].text;
      if (std::ranges::find(kSendTimes, name) != kSendTimes.end()) continue;
      content += (stable_hash(name) | 1U) * EventDocument(fields[i].text).hash_without_send_times();
    }
    return content;
  });
}

}  // namespace qw::wire
