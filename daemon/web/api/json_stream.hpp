#pragma once
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <functional>
#include <string_view>
#include <utility>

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
  void value(const boost::json::value& whole) {
    open(boost::json::serialize(whole));
    after_value_ = true;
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

}  // namespace qw::exporting
