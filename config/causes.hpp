#pragma once
#include <map>
#include <memory>
#include <string>

#include "config/fields.hpp"

namespace qw::config {

/// The key `hosts` of the file.
struct CausesOptions {
  /// The machine that each address or name belongs to. Null if `hosts` is empty.
  std::shared_ptr<const std::map<std::string, std::string, std::less<>>> hosts = nullptr;
};

}  // namespace qw::config
