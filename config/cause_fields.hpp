#pragma once
#include <string_view>

#include "config/causes.hpp"

namespace qw::config {

class Reader;

inline constexpr std::string_view kHostsDoc =
    "The addresses and names of each machine, for example `{db-1: [10.0.2.1, db-1.internal]}`. The key "
    "becomes the `host` label. Without an entry, each address is a machine of its own.";

/// Reads the root key `hosts`, whose keys the user chooses, and accepts `causes`.
void read_hosts(Reader& root, CausesOptions& options);

}  // namespace qw::config
