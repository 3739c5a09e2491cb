#include "probes/systems/mongodb/wire/bson.hpp"

#include <bson/bson.h>

#include <array>
#include <cmath>
#include <cstddef>

namespace qw::wire::bson {
namespace {

constexpr unsigned kMaxBsonDepth = 32;

const std::uint8_t* as_octets(std::string_view bytes) {
  return reinterpret_cast<const std::uint8_t*>(bytes.data());
}

std::string_view as_chars(const std::uint8_t* data, std::size_t size) {
  return {reinterpret_cast<const char*>(data), size};
}

/// False unless the length prefix and the terminator fit `bytes`.
bool iterate(std::string_view bytes, bson_iter_t& at) {
  bson_t document;
  return !bytes.empty() && bson_init_static(&document, as_octets(bytes), bytes.size()) &&
         bson_iter_init(&at, &document);
}

bool seek(std::string_view bytes, const char* key, bson_iter_t& at) {
  return iterate(bytes, at) && bson_iter_find(&at, key);
}

std::optional<std::string_view> nested_at(const bson_iter_t& at) {
  const std::uint8_t* data = nullptr;
  std::uint32_t size = 0;
  if (BSON_ITER_HOLDS_DOCUMENT(&at)) {
    bson_iter_document(&at, &size, &data);
  } else if (BSON_ITER_HOLDS_ARRAY(&at)) {
    bson_iter_array(&at, &size, &data);
  } else {
    return std::nullopt;
  }
  return as_chars(data, size);
}

std::string_view utf8_at(const bson_iter_t& at) {
  std::uint32_t size = 0;
  const char* const data = bson_iter_utf8(&at, &size);
  return {data, size};
}

/// bson_validate() has no depth limit, so a reply could overflow the stack.
bool is_well_formed(std::string_view bytes, unsigned depth) {
  bson_iter_t at;
  if (depth > kMaxBsonDepth || !iterate(bytes, at)) return false;
  while (bson_iter_next(&at)) {
    const auto nested = nested_at(at);
    if (nested && !is_well_formed(*nested, depth + 1)) return false;
  }
  return at.err_off == 0;
}

}  // namespace

Result<Document> Document::parse(std::string_view bytes) {
  if (!is_well_formed(bytes, 1)) return fail(ErrorKind::protocol, "the reply is not valid BSON");
  return Document(bytes);
}

std::optional<std::uint64_t> Document::count(const char* key) const {
  constexpr double kLargestExact = 9'007'199'254'740'992.0;
  const auto value = number(key);
  if (!value || *value < 0 || *value > kLargestExact) return std::nullopt;
  return static_cast<std::uint64_t>(*value);
}

std::optional<double> Document::number(const char* key) const {
  bson_iter_t at;
  if (!seek(bytes_, key, at) || !BSON_ITER_HOLDS_NUMBER(&at)) return std::nullopt;
  const double value = bson_iter_as_double(&at);
  return std::isfinite(value) ? std::optional(value) : std::nullopt;
}

bool Document::flag(const char* key) const {
  bson_iter_t at;
  return seek(bytes_, key, at) && (BSON_ITER_HOLDS_BOOL(&at) || BSON_ITER_HOLDS_NUMBER(&at)) &&
         bson_iter_as_bool(&at);
}

std::string_view Document::text(const char* key) const {
  bson_iter_t at;
  return seek(bytes_, key, at) && BSON_ITER_HOLDS_UTF8(&at) ? utf8_at(at) : std::string_view();
}

std::string_view Document::binary(const char* key) const {
  bson_iter_t at;
  if (!seek(bytes_, key, at) || !BSON_ITER_HOLDS_BINARY(&at)) return {};
  const std::uint8_t* data = nullptr;
  std::uint32_t size = 0;
  bson_subtype_t subtype = BSON_SUBTYPE_BINARY;
  bson_iter_binary(&at, &subtype, &size, &data);
  return subtype == BSON_SUBTYPE_BINARY ? as_chars(data, size) : std::string_view();
}

std::string Document::object_id(const char* key) const {
  bson_iter_t at;
  if (!seek(bytes_, key, at) || !BSON_ITER_HOLDS_OID(&at)) return {};
  std::array<char, 25> digits{};
  bson_oid_to_string(bson_iter_oid(&at), digits.data());
  return digits.data();
}

std::optional<std::int64_t> Document::date(const char* key) const {
  bson_iter_t at;
  if (!seek(bytes_, key, at) || !BSON_ITER_HOLDS_DATE_TIME(&at)) return std::nullopt;
  return bson_iter_date_time(&at);
}

std::optional<std::uint64_t> Document::timestamp(const char* key) const {
  bson_iter_t at;
  if (!seek(bytes_, key, at) || !BSON_ITER_HOLDS_TIMESTAMP(&at)) return std::nullopt;
  std::uint32_t seconds = 0;
  std::uint32_t counter = 0;
  bson_iter_timestamp(&at, &seconds, &counter);
  return std::uint64_t{seconds} << 32U | counter;
}

Document Document::child(const char* key) const {
  bson_iter_t at;
  return Document(seek(bytes_, key, at) ? nested_at(at).value_or("") : "");
}

std::vector<std::string_view> Document::texts() const {
  std::vector<std::string_view> out;
  bson_iter_t at;
  if (!iterate(bytes_, at)) return out;
  while (bson_iter_next(&at)) {
    if (BSON_ITER_HOLDS_UTF8(&at)) out.push_back(utf8_at(at));
  }
  return out;
}

std::vector<Document> Document::children() const {
  std::vector<Document> out;
  bson_iter_t at;
  if (!iterate(bytes_, at)) return out;
  while (bson_iter_next(&at)) {
    if (const auto nested = nested_at(at)) out.push_back(Document(*nested));
  }
  return out;
}

Builder::Builder() : bytes_("\5\0\0\0\0", 5) {}

template <class Append>
Builder& Builder::add(Append append) {
  bson_t* const document = bson_new_from_data(as_octets(bytes_), bytes_.size());
  append(document);
  bytes_ = as_chars(bson_get_data(document), document->len);
  bson_destroy(document);
  return *this;
}

Builder& Builder::number(const char* key, std::int32_t value) {
  return add([&](bson_t* to) { bson_append_int32(to, key, -1, value); });
}

Builder& Builder::flag(const char* key, bool value) {
  return add([&](bson_t* to) { bson_append_bool(to, key, -1, value); });
}

// libbson treats a null pointer as a missing value, so empty views are copied first.
Builder& Builder::text(const char* key, std::string_view value) {
  const std::string copy(value);
  return add([&](bson_t* to) { bson_append_utf8(to, key, -1, copy.data(), static_cast<int>(copy.size())); });
}

Builder& Builder::binary(const char* key, std::string_view value) {
  const std::string copy(value);
  return add([&](bson_t* to) {
    bson_append_binary(to, key, -1, BSON_SUBTYPE_BINARY, as_octets(copy),
                       static_cast<std::uint32_t>(copy.size()));
  });
}

Builder& Builder::child(const char* key, const Builder& value) {
  return add([&](bson_t* to) {
    bson_t nested;
    if (bson_init_static(&nested, as_octets(value.bytes_), value.bytes_.size()))
      bson_append_document(to, key, -1, &nested);
  });
}

Builder& Builder::array_of_one(const char* key, const Builder& element) {
  const auto array = Builder().child("0", element).bytes();
  return add([&](bson_t* to) {
    bson_t nested;
    if (bson_init_static(&nested, as_octets(array), array.size())) bson_append_array(to, key, -1, &nested);
  });
}

}  // namespace qw::wire::bson
