#pragma once
#include <functional>
#include <span>
#include <string>
#include <string_view>

namespace qw::storage {

/// Passes each line that ends in `block` to `take`. `rest` carries an incomplete line, cut at `max_bytes`, to
/// the next call.
void split_lines(std::string_view block, std::string& rest, std::size_t max_bytes,
                 const std::function<void(std::string_view)>& take);

/// The fields of one line. A line that is cut short or is not text has a single empty field.
using Record = std::span<const std::string_view>;

/// Passes each line after the header "NAME 1" to `take`, which returns whether the record is valid. Continues
/// after invalid lines. Returns a description of the damage, or "" if there is none.
std::string read_records(std::string_view text, std::string_view name, char separator,
                         const std::function<bool(Record)>& take);

/// Whether a record of an unknown type may be from a later release, rather than damaged.
bool is_well_formed(Record record);

}  // namespace qw::storage
