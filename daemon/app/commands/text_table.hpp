#pragma once
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace qw {

enum class Tone { plain, good, bad, faint };

/// In the tone's colour, where the terminal has colours.
std::string paint(std::string_view text, Tone tone, bool color);

struct Cell {
  Cell(std::string text_, Tone tone_ = Tone::plain) : text(std::move(text_)), tone(tone_) {}
  Cell(std::string_view text_, Tone tone_ = Tone::plain) : text(text_), tone(tone_) {}
  Cell(const char* text_, Tone tone_ = Tone::plain) : text(text_), tone(tone_) {}
  std::string text;  ///< harmless on a terminal: sanitize() it
  Tone tone;
};

/// Columns as wide as their widest cell; trailing blanks are left out.
class TextTable {
 public:
  explicit TextTable(std::vector<Cell> header) {
    for (auto& cell : rows_.emplace_back(std::move(header))) cell.tone = Tone::faint;
  }
  void add(std::vector<Cell> row) { rows_.push_back(std::move(row)); }
  std::size_t size() const { return rows_.size() - 1; }
  std::string print(bool color) const;
  /// Shortens cells until a row has at most this many columns: first the last cell, and then the widest.
  void fit(std::size_t columns);
  /// Moves each last cell that would exceed this many columns to lines of its own, below its row.
  void wrap_last_cells(std::size_t columns);

 private:
  std::vector<std::size_t> column_widths() const;

  std::vector<std::vector<Cell>> rows_;
  std::map<std::size_t, std::string> below_;  ///< the wrapped lines, by row
};

/// How many columns of a terminal the text takes: two for each wide character (Chinese, emoji), none for an
/// accent that stands on the letter before. `text` has no control characters (sanitize).
std::size_t columns_of(std::string_view text);

/// One or more lines of at most `columns` columns, broken between words. The first begins with `lead`, and
/// the others with `indent` spaces. A longer word, such as a link, stays whole.
std::string wrap_lines(std::string_view lead, std::string_view text, std::size_t indent, std::size_t columns);

}  // namespace qw
