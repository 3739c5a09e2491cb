#pragma once
#include <cstddef>
#include <string_view>

#include <algorithm>
#include <vector>
#include "daemon/web/pages/html.hpp"

namespace qw::status {

/// The rows of a list that ends after so many rows or bytes, and then says how many more there are. The page
/// stays small whatever the targets say.
class RowList {
 public:
  struct Limits {
    std::size_t rows;
    std::size_t bytes;
  };
  RowList(Html& html, Limits limits) : html_(html), limits_(limits) {}

  /// False: there is no room for it, nor for any after it. `write(Html&)` writes the row.
  template <class Write>
  bool add(Write write) {
    Html row;
    full_ = full_ || rows_ == limits_.rows;
    if (!full_) write(row);
    full_ = full_ || bytes_ + row.size() > limits_.bytes;
    if (full_) return false;
    bytes_ += row.size();
    ++rows_;
    html_.append(row);
    return true;
  }
  std::size_t rows() const { return rows_; }
  /// After the list: "and 12 more", if `total` is more than were added.
  void finish(Html& html, std::size_t total, std::string_view where = {}) const;

 private:
  Html& html_;
  Limits limits_;
  std::size_t rows_ = 0, bytes_ = 0;
  bool full_ = false;
};

void write_table_head(Html& html, const std::vector<std::string_view>& columns);

struct TableLayout {
  std::vector<std::string_view> columns;
  RowList::Limits limits;
  std::string_view more = {};  ///< follows "and 12 more"
  std::size_t total = 0;       ///< the number of items, if the caller passes only some of them
  std::string_view css_class = {};
};

/// A table with as many items as its limits allow. `write_row(Html&, item)` writes the <tr> of an item.
template <class Items, class WriteRow>
void write_table(Html& html, const TableLayout& layout, const Items& items, WriteRow write_row) {
  RowList rows(html, layout.limits);
  {
    const auto table =
        layout.css_class.empty() ? html.in("table") : html.in("table", {{"class", layout.css_class}});
    write_table_head(html, layout.columns);
    const auto body = html.in("tbody");
    for (const auto& item : items) {
      if (!rows.add([&](Html& row) { write_row(row, item); })) break;
    }
  }
  rows.finish(html, std::max(layout.total, items.size()), layout.more);
}

}  // namespace qw::status
