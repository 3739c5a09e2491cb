#pragma once
#include <span>
#include <string>
#include <vector>

#include "daemon/app/commands/text_table.hpp"
#include "daemon/web/api/consumer_line.hpp"

namespace qw {

/// The table of `once` and of `status TARGET`.
TextTable consumer_table(std::span<const exporting::ConsumerLine> lines);

/// What the lower bounds in that table mean.
std::vector<std::string> consumer_table_notes(std::span<const exporting::ConsumerLine> lines);

}  // namespace qw
