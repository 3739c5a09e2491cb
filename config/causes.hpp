#pragma once
#include <map>
#include <memory>
#include <string>

#include "config/fields.hpp"

namespace qw::config {

/// The keys `causes` and `hosts` of the file.
struct CausesOptions {
  bool explain = false;
  /// The machine that each address or name belongs to. Null if `hosts` is empty.
  std::shared_ptr<const std::map<std::string, std::string, std::less<>>> hosts = nullptr;
};

}  // namespace qw::config
