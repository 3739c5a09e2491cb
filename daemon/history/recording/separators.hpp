#pragma once
#include <string_view>

/// The separators of nested values, shared by the writer and the reader.
namespace qw::recording {

/// Between the elements of a list, and between the fields of one element, by how deep the list lies.
inline constexpr std::string_view kBetweenElements = ",;";
inline constexpr std::string_view kBetweenFields = ":/";
/// These and all control characters are percent-encoded. The second set applies within lists.
inline constexpr std::string_view kEscaped = " %", kEscapedInLists = " %,;:/";

}  // namespace qw::recording
