#include "daemon/web/pages/row_list.hpp"

#include <fmt/format.h>

namespace qw::status {

void RowList::finish(Html& html, std::size_t total, std::string_view where) const {
  if (total <= rows_) return;
  html.leaf("p", {{"class", "more"}}, fmt::format("and {} more{}", total - rows_, where));
}

void write_table_head(Html& html, const std::vector<std::string_view>& columns) {
  const auto head = html.in("thead");
  const auto line = html.in("tr");
  for (const auto name : columns) html.leaf("th", {{"scope", "col"}}, name);
}

}  // namespace qw::status
