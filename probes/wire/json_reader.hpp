#pragma once
#include <fmt/format.h>

#include <boost/json.hpp>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/shown_name.hpp"
#include "daemon/core/base/text.hpp"

/// JSON that servers send: bounded, and refused with the path of the first field that is not as expected.
namespace qw::wire {

namespace json = boost::json;

inline constexpr std::size_t kMaxJsonBytes = 1 << 20;
inline constexpr std::size_t kMaxJsonEntries = 1024;

/// For lists that grow with an installation: 30,000 nodes of Consul. A worker reads those.
inline constexpr std::size_t kMaxJsonListBytes = 16 << 20;
inline constexpr std::size_t kMaxNameBytes = 256;

inline std::unexpected<Error> malformed(std::string_view what) {
  return fail(ErrorKind::protocol, std::string(what));
}

/// Errors: protocol; too_large beyond `most_bytes`, or beyond the memory of parse_bounded_json().
Result<json::value> parse_json(std::string_view body, std::size_t most_bytes = kMaxJsonBytes);
Result<json::object> parse_json_object(std::string_view body);

/// Reads the fields of one object and keeps the first problem, so that the caller can read all fields and
/// check once. Readers of nested values share that problem. A null counts as a missing field.
class JsonReader {
 public:
  JsonReader(const json::object& object, std::string path) : object_(object), path_(std::move(path)) {}
  /// Reads a whole reply. If it is a list, use list("").
  static JsonReader of(std::string_view body, std::size_t most_bytes = kMaxJsonBytes);

  bool has(std::string_view key) const { return find(key) != nullptr; }
  /// An object that must be there.
  JsonReader inner(std::string_view key);
  /// The objects of a list; none when it is left out.
  std::vector<JsonReader> list(std::string_view key);
  /// A text that is fit for a label; empty when it is left out.
  std::string name(std::string_view key) { return shown_name(text(key), kMaxNameBytes); }
  std::optional<std::uint64_t> maybe_plain(std::string_view key) {
    return has(key) ? std::optional(plain(key)) : std::nullopt;
  }
  // For servers that write "", [] or a word where they have no value: these three never complain.
  std::optional<std::uint64_t> if_count(std::string_view key) const;
  std::optional<std::string> if_name(std::string_view key) const;
  /// Returns a reader without fields if the value is not an object.
  JsonReader if_inner(std::string_view key) const;
  /// The texts of a list, each fit for a label.
  std::vector<std::string> names(std::string_view key);
  /// Of an object that is a map.
  std::vector<std::string> keys() const;
  /// The value, or the first problem.
  template <class T>
  Result<T> finish(T value) const {
    if (!good()) return error();
    return value;
  }

  /// "15276262748873838274"; a field that is left out is 0, as proto3 leaves zeros out.
  std::uint64_t decimal(std::string_view key) {
    const auto* value = find(key);
    if (value == nullptr) return 0;
    return number(key, text_of(value), parse_uint64, "a decimal string");
  }

  /// "bb7d371eb677b2bf", without leading zeros; must be there.
  std::uint64_t hex(std::string_view key) {
    return number(key, text_of(find(key)), parse_hex_uint64, "a hex string");
  }

  /// A bare JSON number; must be there.
  std::uint64_t plain(std::string_view key) {
    const auto* value = find(key);
    if (value != nullptr && value->is_uint64()) return value->get_uint64();
    if (value != nullptr && value->is_int64() && value->get_int64() >= 0) {
      return static_cast<std::uint64_t>(value->get_int64());
    }
    complain(key, "a number");
    return 0;
  }

  /// Empty when it is left out.
  std::string_view text(std::string_view key) {
    const auto* value = find(key);
    if (value == nullptr) return {};
    const auto found = text_of(value);
    if (!found) complain(key, "a string");
    return found.value_or("");
  }

  bool flag(std::string_view key) {
    const auto* value = find(key);
    if (value == nullptr) return false;
    if (!value->is_bool()) complain(key, "a boolean");
    return value->is_bool() && value->get_bool();
  }

  /// Null when it is left out.
  const json::array* array(std::string_view key) {
    const auto* value = find(key);
    if (value == nullptr) return nullptr;
    if (!value->is_array()) {
      complain(key, "a list");
      return nullptr;
    }
    if (value->get_array().size() > kMaxJsonEntries) {
      complain(key, "at most 1,024 entries");
      return nullptr;
    }
    return &value->get_array();
  }

  /// Must be there.
  const json::object* object(std::string_view key) {
    const auto* value = find(key);
    if (value == nullptr || !value->is_object()) {
      complain(key, "an object");
      return nullptr;
    }
    return &value->get_object();
  }

  void complain(std::string_view key, std::string_view expected) {
    if (!good()) return;
    whole_->problem = malformed(fmt::format("{}: expected {}", path_to(key), expected)).error();
  }

  bool good() const { return !whole_->problem; }
  std::unexpected<Error> error() const { return std::unexpected(*whole_->problem); }

 private:
  struct Whole {
    json::object root;
    std::optional<Error> problem;
  };
  JsonReader(const json::object& object, std::string path, std::shared_ptr<Whole> whole)
      : object_(object), path_(std::move(path)), whole_(std::move(whole)) {}

  std::string path_to(std::string_view key) const {
    return fmt::format("{}{}{}", path_, path_.empty() ? "" : ".", key);
  }
  const json::value* find(std::string_view key) const {
    const auto* value = object_.if_contains(json::string_view(key.data(), key.size()));
    return value != nullptr && value->is_null() ? nullptr : value;
  }

  static std::optional<std::string_view> text_of(const json::value* value) {
    if (value == nullptr || !value->is_string()) return std::nullopt;
    return std::string_view(value->get_string().data(), value->get_string().size());
  }

  std::uint64_t number(std::string_view key, std::optional<std::string_view> text,
                       std::optional<std::uint64_t> (*parse)(std::string_view), std::string_view expected) {
    const auto parsed = text ? parse(*text) : std::nullopt;
    if (!parsed) complain(key, expected);
    return parsed.value_or(0);
  }

  const json::object& object_;
  std::string path_;
  std::shared_ptr<Whole> whole_ = std::make_shared<Whole>();
};

}  // namespace qw::wire
