#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/error.hpp"

/// BSON documents, read and written with libbson.
namespace qw::wire::bson {

/// A view of a document or array whose bytes outlive it. A field that is missing or has another type gives
/// nothing, false or an empty value.
class Document {
 public:
  Document() = default;
  /// Checks the structure of the whole document. Errors: protocol.
  static Result<Document> parse(std::string_view bytes);

  bool empty() const { return bytes_.empty(); }
  /// A non-negative integer. Servers send the same field as int32, int64 or double.
  std::optional<std::uint64_t> count(const char* key) const;
  std::optional<double> number(const char* key) const;
  /// True for `true` and for a number other than 0.
  bool flag(const char* key) const;
  std::string_view text(const char* key) const;
  std::string_view binary(const char* key) const;
  /// 24 hexadecimal digits.
  std::string object_id(const char* key) const;
  /// Milliseconds since 1970.
  std::optional<std::int64_t> date(const char* key) const;
  /// Seconds since 1970 in the upper half, and a counter in the lower half.
  std::optional<std::uint64_t> timestamp(const char* key) const;
  Document child(const char* key) const;

  /// The values of this type, in order.
  std::vector<std::string_view> texts() const;
  std::vector<Document> children() const;

 private:
  explicit Document(std::string_view bytes) : bytes_(bytes) {}

  std::string_view bytes_;
};

/// Writes a document, field by field.
class Builder {
 public:
  Builder();

  Builder& number(const char* key, std::int32_t value);
  Builder& flag(const char* key, bool value);
  Builder& text(const char* key, std::string_view value);
  Builder& binary(const char* key, std::string_view value);
  Builder& child(const char* key, const Builder& value);
  Builder& array_of_one(const char* key, const Builder& element);

  const std::string& bytes() const { return bytes_; }

 private:
  template <class Append>
  Builder& add(Append append);

  std::string bytes_;
};

}  // namespace qw::wire::bson
