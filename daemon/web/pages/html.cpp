#include "daemon/web/pages/html.hpp"

#include <algorithm>

#include "daemon/core/base/escape.hpp"
#include "daemon/core/base/prose.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/base/utf8.hpp"

namespace qw::status {
namespace {

bool is_plain(char c) {
  return c >= ' ' && c <= '~';
}

/// Whether something in it is written from right to left. Beside other text it would order that anew.
bool runs_left(std::string_view text) {
  if (std::ranges::all_of(text, is_plain)) return false;
  while (!text.empty()) {
    const auto character = next_code_point(text);
    const auto c = character.value;
    const bool in_plane =
        (c >= 0x590 && c <= 0x8FF) || (c >= 0xFB1D && c <= 0xFDFF) || (c >= 0xFE70 && c <= 0xFEFE);
    if (in_plane || (c >= 0x10800 && c <= 0x10FFF) || (c >= 0x1E800 && c <= 0x1EFFF)) return true;
    text.remove_prefix(character.size);
  }
  return false;
}

/// Cut before it is cleaned: a text of megabytes costs no more than a short one.
void append_text(std::string& out, std::string_view text, std::size_t max_bytes) {
  if (text.size() <= max_bytes && std::ranges::all_of(text, is_plain)) return append_html(out, text);
  append_html(out, shorten(text, max_bytes));
}

}  // namespace

std::string escaped(std::string_view text, std::size_t max_bytes) {
  std::string out;
  append_text(out, text, max_bytes);
  return out;
}

Html::Element::~Element() {
  if (html_ == nullptr) return;
  html_->out_ += "</";
  html_->out_ += tag_.view();
  html_->out_ += '>';
}

Html::Element Html::in(Literal tag, Attributes attributes) {
  open(tag, attributes);
  return {*this, tag};
}

void Html::leaf(Literal tag, Attributes attributes, std::string_view text) {
  const auto element = in(tag, attributes);
  if (tag.view() == "title") return append_text(out_, text, kMaxText);  // takes no elements
  this->text(text);
}

void Html::lone(Literal tag, Attributes attributes) {
  open(tag, attributes);
}

void Html::text(std::string_view text) {
  if (!runs_left(text.substr(0, kMaxText))) return append_text(out_, text, kMaxText);
  const auto apart = in("bdi");
  append_text(out_, text, kMaxText);
}

void Html::verbatim(std::string_view text) {
  append_html(out_, text);
}

void Html::doctype() {
  out_ += "<!DOCTYPE html>";
}

/// From the page's <base>, so that the reader stays where he came in: below a path of another web server,
/// too.
std::string_view from_base(std::string_view path) {
  if (path == "/") return "./";
  return path.starts_with('/') && !path.starts_with("//") ? path.substr(1) : path;
}

void Html::open(Literal tag, Attributes attributes) {
  out_ += '<';
  out_ += tag.view();
  for (const auto& [name, value] : attributes) {
    out_ += ' ';
    out_ += name.view();
    if (value.empty()) continue;
    out_ += "=\"";
    const bool is_link = name.view() == "href" || name.view() == "src";
    append_text(out_, is_link ? from_base(value) : value, (name.view() == "data-runs" ? 16 : 4) * kMaxText);
    out_ += '"';
  }
  out_ += '>';
}

std::string escaped_lines(std::string_view text, std::size_t max_bytes) {
  std::string out;
  for (std::size_t at = 0; at < text.size() && at < max_bytes;) {
    const auto end = std::min(text.find('\n', at), text.size());
    out += escaped(text.substr(at, end - at), max_bytes - at);
    if (end < text.size()) out += '\n';
    at = end + 1;
  }
  return out;
}

}  // namespace qw::status
