#include "daemon/targets/discovery/sd_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <set>

#include "config/document.hpp"
#include "config/unicode_space.hpp"
#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/base/utf8.hpp"

namespace qw::members {
namespace {

using config::join_path;
using config::Node;
using config::quote;

constexpr std::size_t kLongestAddress = 1024;

/// JSON is YAML but for two things: a tab is white space anywhere outside of texts, and two escapes may stand
/// for one character.
class JsonToYaml {
 public:
  explicit JsonToYaml(std::string_view text) : text_(text) {}

  std::string convert() {
    out_.reserve(text_.size());
    while (at_ < text_.size()) {
      const char c = text_[at_];
      if (c == '\\' && quoted_) {
        escape();
        continue;
      }
      if (c == '"') quoted_ = !quoted_;
      if (!quoted_ && !comment_ && begins_comment()) comment_ = at_;
      out_ += c == '\t' && !quoted_ ? ' ' : c;
      ++at_;
    }
    return std::move(out_);
  }

  /// After convert(): where the first `//` or `/*` outside a string begins.
  std::optional<config::Place> comment() const {
    if (!comment_) return std::nullopt;
    const auto before = text_.substr(0, *comment_);
    return config::Place{static_cast<std::size_t>(std::ranges::count(before, '\n')) + 1,
                         before.size() - (before.rfind('\n') + 1) + 1};
  }

 private:
  bool begins_comment() const {
    const auto rest = text_.substr(at_);
    // An unquoted URL is a different mistake.
    return rest.starts_with("/*") || (rest.starts_with("//") && !text_.substr(0, at_).ends_with(':'));
  }

  void escape() {
    const auto high = unit(at_);
    const auto low = unit(at_ + kEscape);
    if (high && low && *high >= 0xD800 && *high < 0xDC00 && *low >= 0xDC00 && *low < 0xE000) {
      append_utf8(out_, static_cast<char32_t>(0x10000 + ((*high - 0xD800) << 10U) + (*low - 0xDC00)));
      at_ += 2 * kEscape;
      return;
    }
    out_ += text_.substr(at_, 2);
    at_ += 2;
  }

  /// The sixteen bits of "\uXXXX".
  std::optional<std::uint64_t> unit(std::size_t at) const {
    if (at + kEscape > text_.size() || text_.substr(at, 2) != "\\u") return std::nullopt;
    return parse_hex_uint64(text_.substr(at + 2, 4));
  }

  static constexpr std::size_t kEscape = 6;
  std::string_view text_;
  std::string out_;
  std::size_t at_ = 0;
  bool quoted_ = false;
  std::optional<std::size_t> comment_;
};

/// True for `cluster`, `pg_cluster` and `cluster_name`, but not for `cluster_role`.
bool names_a_cluster(std::string_view label) {
  constexpr std::array<std::string_view, 7> kWords{"cluster", "cls",       "env",    "environment",
                                                   "job",     "namespace", "service"};
  const auto name = lower_case(label);
  auto words = split(name, '_');
  if (words.size() > 1 && (words.back() == "name" || words.back() == "id")) words.pop_back();
  return !words.empty() && std::ranges::find(kWords, words.back()) != kWords.end();
}

class SdReader {
 public:
  SdReader(config::Problems& problems, bool json) : problems_(problems), json_(json) {}

  std::vector<SdAddress> read(const Node* root) {
    if (root == nullptr) {
      // Somebody may be just writing it: members do not go away because of that.
      problems_.add({}, "", "the file is empty; write [] for no members");
      return {};
    }
    if (root->kind != Node::Kind::list) {
      wrong(*root, "", "expected a list of mappings, each with 'targets' and 'labels'");
      return {};
    }
    for (std::size_t i = 0; i < root->items.size(); ++i) read_group(*root->items[i], join_path("", i));
    if (found_.size() > kMaxAddresses)
      problems_.add({}, "", fmt::format("has more than {} addresses", kMaxAddresses));
    return std::move(found_);
  }

  /// After read().
  std::vector<SdGroup> take_groups() { return std::move(groups_); }

 private:
  void read_group(const Node& group, const std::string& path) {
    if (group.kind != Node::Kind::mapping)
      return wrong(group, path, "expected a mapping with 'targets' and 'labels'");
    std::set<std::string_view> seen;
    SdGroup labelled{.labels = {}, .place = group.place, .path = path};
    const auto before = found_.size();
    for (const auto& entry : group.entries) {
      if (!seen.insert(entry.key).second) {
        problems_.add(entry.place, path, fmt::format("duplicate key {}", quote(entry.key)));
      } else if (entry.key == "targets") {
        read_targets(*entry.value, join_path(path, entry.key));
      } else if (entry.key == "labels") {
        read_labels(*entry.value, join_path(path, entry.key), labelled);
      } else {
        problems_.add(entry.place, path,
                      fmt::format("unknown key {}; valid keys: targets, labels", quote(entry.key)));
      }
    }
    labelled.has_one_address = found_.size() == before + 1;
    const bool is_wanted =
        groups_.empty() || (groups_.size() == 1 && !separating_label(groups_.front(), labelled).empty());
    if (is_wanted && found_.size() > before) groups_.push_back(std::move(labelled));
  }

  void read_targets(const Node& list, const std::string& path) {
    if (list.kind == Node::Kind::nothing) return;
    if (list.kind != Node::Kind::list) return wrong(list, path, "expected a list of addresses");
    for (std::size_t i = 0; i < list.items.size() && found_.size() <= kMaxAddresses; ++i) {
      const auto& item = *list.items[i];
      if (!is_text(item) || item.text.empty() || item.text.size() > kLongestAddress) {
        problems_.add(item.place, join_path(path, i), "expected an address");
      } else {
        found_.push_back({.text = item.text, .place = item.place, .path = join_path(path, i)});
      }
    }
  }

  void read_labels(const Node& labels, const std::string& path, SdGroup& into) {
    if (labels.kind == Node::Kind::nothing) return;
    if (labels.kind != Node::Kind::mapping) return wrong(labels, path, "expected a mapping of strings");
    for (const auto& entry : labels.entries) {
      const bool good = is_text(*entry.value) || entry.value->kind == Node::Kind::nothing;
      if (!good) problems_.add(entry.value->place, join_path(path, entry.key), "expected a string");
      if (!entry.value->text.empty()) into.labels[entry.key] = entry.value->text;
    }
  }

  /// A no-break space after a colon or dash turns a mapping or list into a string.
  void wrong(const Node& node, const std::string& path, std::string_view expectation) {
    const bool odd = config::find_unicode_space(node.text) != std::string_view::npos;
    problems_.add(node.place, path, odd ? config::kUnicodeSpace : expectation);
  }

  /// In JSON a number is no text.
  bool is_text(const Node& node) const { return node.kind == Node::Kind::scalar && (node.quoted || !json_); }

  config::Problems& problems_;
  bool json_;
  std::vector<SdAddress> found_;
  std::vector<SdGroup> groups_;
};

}  // namespace

std::string separating_label(const SdGroup& one, const SdGroup& other) {
  // The labels of a single address usually describe that member, such as its name, zone or role.
  const bool are_members = one.has_one_address && other.has_one_address;
  for (const auto& [group, rest] : {std::pair(&one, &other), std::pair(&other, &one)}) {
    for (const auto& [name, value] : group->labels) {
      const auto same = rest->labels.find(name);
      const bool differs = same == rest->labels.end() || same->second != value;
      if (differs && (!are_members || names_a_cluster(name))) return name;
    }
  }
  return "";
}

SdFile read_sd_file(std::string_view text, const std::string& file) {
  config::Problems problems(file);
  SdFile out;
  if (text.size() > kMaxFileBytes) {
    problems.add({}, "", fmt::format("larger than {} KiB", kMaxFileBytes >> 10U));
    return {.addresses = {}, .problems = problems.take()};
  }
  const bool json = lower_case(file).ends_with(".json");
  config::Document document;
  JsonToYaml converter(text);
  const bool read = json ? config::parse_document(converter.convert(), document, problems)
                         : config::parse_document(text, document, problems);
  SdReader reader(problems, json);
  if (read) out.addresses = reader.read(document.root());
  out.groups = reader.take_groups();
  out.problems = problems.take();
  if (out.problems.empty()) return out;
  out.addresses.clear();
  if (const auto comment = converter.comment()) {
    // The other problems only follow from it.
    config::Problems cause(file);
    cause.add(*comment, "", "JSON does not allow comments; remove the comment, or use a YAML file");
    out.problems = cause.take();
  }
  return out;
}

}  // namespace qw::members
