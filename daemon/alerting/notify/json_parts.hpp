#pragma once
#include <boost/json/value.hpp>
#include <string_view>

/// What is taken out of the JSON that Prometheus and Alertmanager answer: nothing where it is of another
/// kind.
namespace qw::notify {

inline const boost::json::value* find(const boost::json::value& value, std::string_view key) {
  const auto* object = value.if_object();
  return object ? object->if_contains({key.data(), key.size()}) : nullptr;
}

}  // namespace qw::notify
