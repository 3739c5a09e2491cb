#pragma once
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "daemon/core/base/error.hpp"

namespace qw::wire {

/// Cuts the items of long lists out of a JSON text that arrives in pieces, so that neither the whole text nor
/// its parsed form is ever in memory. It only finds the items; the caller parses them.
class JsonItems {
 public:
  /// `list` counts the lists that were cut out, from 0.
  using Take = std::function<Result<void>(std::size_t list, std::string_view item)>;

  /// Cuts out every list under `key`, at any depth. With an empty key, the text itself is the list.
  JsonItems(std::string_view key, Take take);

  /// Errors: those of `take`; too_large for an item beyond 1 MiB, or a rest beyond 16 MiB.
  Result<void> put(std::string_view piece);
  /// The rest of the text without whitespace, and with the number of each list in its place.
  /// Errors: protocol, if the text ends inside a list.
  Result<std::string> finish();
  std::size_t buffered_bytes() const { return rest_.size() + item_.size(); }

 private:
  std::size_t copy_string(std::string_view piece, std::size_t at);
  Result<void> put_in_list(char c);
  bool starts_list() const;

  std::string marker_;  ///< what precedes a list
  Take take_;
  std::string rest_, item_;
  std::size_t lists_ = 0, depth_ = 0;
  bool in_list_ = false, in_string_ = false, escaped_ = false;
};

/// Receives a reply in pieces and keeps what it needs of it.
template <class T>
class JsonStream {
 public:
  JsonStream() = default;
  JsonStream(const JsonStream&) = delete;
  JsonStream& operator=(const JsonStream&) = delete;
  virtual ~JsonStream() = default;

  virtual Result<void> put(std::string_view piece) = 0;
  virtual Result<T> finish() = 0;
  /// The text that is kept until it can be parsed.
  virtual std::size_t buffered_bytes() const = 0;

  /// For a reply that is in memory anyway.
  Result<T> read_all(std::string_view text) {
    if (const auto taken = put(text); !taken) return std::unexpected(taken.error());
    return finish();
  }
};

/// Reads a reply that is one list, by adding each item to a T.
template <class T>
class JsonListStream final : public JsonStream<T> {
 public:
  explicit JsonListStream(std::function<Result<void>(std::string_view item, T& into)> add)
      : items_("", [this, add = std::move(add)](std::size_t /*list*/, std::string_view item) {
          return add(item, value_);
        }) {}

  Result<void> put(std::string_view piece) override { return items_.put(piece); }
  std::size_t buffered_bytes() const override { return items_.buffered_bytes(); }
  Result<T> finish() override {
    const auto rest = items_.finish();
    if (!rest) return std::unexpected(rest.error());
    if (*rest != "0" && *rest != "null") return fail(ErrorKind::protocol, "not a JSON list");
    return std::move(value_);
  }

 private:
  T value_;
  JsonItems items_;
};

}  // namespace qw::wire
