#pragma once
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <functional>
#include <string_view>
#include <utility>

#include "daemon/core/base/escape.hpp"

namespace qw::exporting {

/// Writes JSON piece by piece. As a tree, a large reply would take ten times the memory of its text.
class JsonStream {
 public:
  explicit JsonStream(std::function<void(std::string_view)> sink) : sink_(std::move(sink)) {}

  /// Its value must follow. `name` is written as it is.
  JsonStream& key(std::string_view name) {
    open("\"");
    sink_(name);
    sink_("\":");
    return *this;
  }
  void value(const boost::json::value& whole) { encoded(boost::json::serialize(whole)); }
  /// A string, in which invalid UTF-8 is replaced.
  void text(std::string_view content) {
    std::string quoted;
    append_json(quoted, content);
    encoded(quoted);
  }
  /// A value that is already JSON.
  void encoded(std::string_view whole) {
    open(whole);
    after_value_ = true;
  }
  void texts(const auto& items) {
    array([&] {
      for (const auto& item : items) text(item);
    });
  }
  /// An array of objects, whose keys and values `members(item, *this)` writes.
  void objects(const auto& items, auto members) {
    array([&] {
      for (const auto& item : items) object([&] { members(item, *this); });
    });
  }
  /// `members` writes the keys and values.
  template <class Members>
  void object(Members members) {
    enclose("{", members, "}");
  }
  template <class Elements>
  void array(Elements elements) {
    enclose("[", elements, "]");
  }

 private:
  void open(std::string_view text) {
    if (std::exchange(after_value_, false)) sink_(",");
    sink_(text);
  }
  template <class Content>
  void enclose(std::string_view before, Content& content, std::string_view after) {
    open(before);
    content();
    sink_(after);
    after_value_ = true;
  }

  std::function<void(std::string_view)> sink_;
  bool after_value_ = false;
};

inline std::string json_object(const std::function<void(JsonStream&)>& members) {
  std::string body;
  JsonStream out([&body](std::string_view piece) { body += piece; });
  out.object([&] { members(out); });
  return body;
}

}  // namespace qw::exporting
