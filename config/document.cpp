#include "config/document.hpp"

#include <fmt/format.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/mark.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

#include "config/files.hpp"
#include "config/unicode_space.hpp"
#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/base/utf8.hpp"

namespace qw::config {
namespace {

// yaml-cpp reads a whole flow list before it tells of its first value: 4 MiB of '[' took it 1 GB. A value has
// at most one bracket of its own and one comma, so no text within kMaxNodes comes near this unless it is
// prose.
constexpr std::uint64_t kMaxFlowCharacters = 2 * kMaxNodes;

constexpr const char* kEndOfDocument = "\n...\n";

// Leaves yaml-cpp from within one of its events.
struct Stop {
  Place place;
  std::string text;
};

Place place_of(const YAML::Mark& mark) {
  if (mark.is_null()) return {1, 1};
  return {static_cast<std::size_t>(mark.line) + 1, static_cast<std::size_t>(mark.column) + 1};
}

// Tells only whether a second document says anything: many end a file in "---".
class SecondDocument final : public YAML::EventHandler {
 public:
  void OnDocumentStart(const YAML::Mark& mark) override { place_ = place_of(mark); }
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark&, YAML::anchor_t) override {}
  void OnAlias(const YAML::Mark&, YAML::anchor_t) override { refuse(); }
  void OnScalar(const YAML::Mark&, const std::string&, YAML::anchor_t, const std::string&) override {
    refuse();
  }
  void OnSequenceStart(const YAML::Mark&, const std::string&, YAML::anchor_t,
                       YAML::EmitterStyle::value) override {
    refuse();
  }
  void OnSequenceEnd() override {}
  void OnMapStart(const YAML::Mark&, const std::string&, YAML::anchor_t, YAML::EmitterStyle::value) override {
    refuse();
  }
  void OnMapEnd() override {}

  [[noreturn]] void refuse() const {
    throw Stop{
        place_,
        "unexpected content after the end of the document; the file must contain a single YAML document"};
  }

 private:
  Place place_;
};

// As YAML 1.1 has it: what another mapping has and this one has not.
constexpr std::string_view kMergeKey = "<<";

}  // namespace

// Builds the nodes from yaml-cpp's events. Its own YAML::Node is avoided: that one drops duplicate keys,
// throws late and would have to be walked before its size is known.
class DocumentBuilder final : public YAML::EventHandler {
 public:
  explicit DocumentBuilder(Document& document) : document_(document) {}

  void OnDocumentStart(const YAML::Mark&) override {}
  void OnDocumentEnd() override {}

  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    Node& node = begin(place_of(mark), "?", Node::Kind::nothing);
    if (anchor != YAML::NullAnchor) anchors_[anchor] = &node;
    attach(&node);
  }

  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& text) override {
    refuse_tag(place_of(mark), tag);
    if (is_key()) return set_key(place_of(mark), text);
    Node& node = begin(place_of(mark), tag, Node::Kind::scalar);
    node.text = text;
    // yaml-cpp's tag of a scalar that has none is "?" for a plain one and "!" for a quoted one.
    node.quoted = tag == "!";
    if (anchor != YAML::NullAnchor) anchors_[anchor] = &node;
    attach(&node);
  }

  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    const Place place = place_of(mark);
    if (is_key()) refuse_key(place);
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end()) throw Stop{place, "an alias cannot refer to a value that contains it"};
    count(place, found->second->size);
    if (stack_.size() + found->second->height > kMaxDepth) too_deep(place);
    count_text(place, *found->second);
    attach(found->second);
  }

  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value) override {
    open(mark, tag, anchor, Node::Kind::list);
  }
  void OnSequenceEnd() override { close(); }
  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value) override {
    open(mark, tag, anchor, Node::Kind::mapping);
  }
  void OnMapEnd() override { close(); }

 private:
  struct Frame {
    Node* node;
    YAML::anchor_t anchor;
    bool has_key = false;
  };

  bool is_key() const {
    return !stack_.empty() && stack_.back().node->kind == Node::Kind::mapping && !stack_.back().has_key;
  }

  void set_key(Place place, const std::string& text) {
    count(place, 1);
    stack_.back().node->entries.push_back({.key = text, .place = place});
    stack_.back().has_key = true;
  }

  static void refuse_tag(Place place, const std::string& tag) {
    if (!tag.empty() && tag != "?" && tag != "!") throw Stop{place, "tags ('!...') are not supported"};
  }
  [[noreturn]] static void refuse_key(Place place) {
    throw Stop{place, "expected a key, which must be a plain word"};
  }
  [[noreturn]] static void too_deep(Place place) {
    throw Stop{place, fmt::format("nested deeper than {} levels", kMaxDepth)};
  }

  void count(Place place, std::uint64_t nodes) {
    nodes_ += nodes;
    if (nodes_ > kMaxNodes)
      throw Stop{place, fmt::format("more than {} values, with aliases expanded", kMaxNodes)};
  }

  Node& begin(Place place, const std::string& tag, Node::Kind kind) {
    if (is_key()) refuse_key(place);
    refuse_tag(place, tag);
    count(place, 1);
    if (stack_.size() + 1 > kMaxDepth) too_deep(place);
    Node& node = document_.nodes_.emplace_back();
    node.kind = kind;
    node.place = place;
    return node;
  }

  void open(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor, Node::Kind kind) {
    stack_.push_back({.node = &begin(place_of(mark), tag, kind), .anchor = anchor});
  }

  /// An alias was counted with all that it stands for.
  static void merge_others(Node& node) {
    std::vector<std::pair<Place, const Node*>> others;
    for (const Entry& entry : node.entries) {
      if (entry.key != kMergeKey) continue;
      if (entry.value->kind != Node::Kind::list) others.emplace_back(entry.place, entry.value);
      for (const Node* one : entry.value->items) others.emplace_back(entry.place, one);
    }
    if (others.empty()) return;
    std::erase_if(node.entries, [](const Entry& entry) { return entry.key == kMergeKey; });
    std::set<std::string, std::less<>> known;
    for (const Entry& entry : node.entries) known.insert(entry.key);
    for (const auto& [place, other] : others) {
      if (other->kind != Node::Kind::mapping)
        throw Stop{place, "expected the alias of a mapping after '<<', or a list of such"};
      for (const Entry& entry : other->entries) {
        if (known.insert(entry.key).second) node.entries.push_back(entry);
      }
    }
  }

  void close() {
    const Frame frame = stack_.back();
    stack_.pop_back();
    if (frame.node->kind == Node::Kind::mapping) merge_others(*frame.node);
    // Only now, so that an alias within its own node finds nothing.
    if (frame.anchor != YAML::NullAnchor) anchors_[frame.anchor] = frame.node;
    attach(frame.node);
  }

  void attach(Node* node) {
    if (stack_.empty()) {
      document_.root_ = node->kind == Node::Kind::nothing ? nullptr : node;
      return;
    }
    Frame& parent = stack_.back();
    parent.node->size += node->size;
    parent.node->height = std::max(parent.node->height, node->height + 1);
    if (parent.node->kind == Node::Kind::list) {
      if (node->kind == Node::Kind::nothing) node->place = parent.node->place;
      parent.node->items.push_back(node);
      return;
    }
    Entry& entry = parent.node->entries.back();
    // yaml-cpp gives a value that is not there the place of what comes next.
    if (node->kind == Node::Kind::nothing) node->place = entry.place;
    entry.value = node;
    parent.has_key = false;
  }

  /// Readers copy the text of an alias at each use. count() has already bounded this walk.
  void count_text(Place place, const Node& node) {
    constexpr std::size_t kMaxAliasedBytes = 16U << 20U;
    aliased_bytes_ += node.text.size();
    for (const Node* item : node.items) count_text(place, *item);
    for (const Entry& entry : node.entries) {
      aliased_bytes_ += entry.key.size();
      count_text(place, *entry.value);
    }
    if (aliased_bytes_ > kMaxAliasedBytes)
      throw Stop{place, fmt::format("aliases expand to more than {} MiB of text", kMaxAliasedBytes >> 20U)};
  }

  Document& document_;
  std::vector<Frame> stack_;
  std::map<YAML::anchor_t, Node*> anchors_;  // of nodes that are complete
  std::uint64_t nodes_ = 0;
  std::size_t aliased_bytes_ = 0;
};

namespace {

// yaml-cpp takes U+0004 for the end of the text and passes invalid UTF-8 on, so neither may reach it.
bool check_characters(std::string_view text, Problems& problems) {
  Place place{1, 1};
  std::uint64_t flow = 0;
  while (!text.empty()) {
    const CodePoint at = next_code_point(text);
    const bool blank = at.value == '\t' || at.value == '\n' || at.value == '\r';
    if (!at.valid) problems.add(place, "", "not UTF-8; save the file as UTF-8");
    if (at.valid && !blank && is_control(at.value)) {
      problems.add(place, "",
                   fmt::format("control character U+{:04X}", static_cast<std::uint32_t>(at.value)));
    }
    if (at.value == '[' || at.value == '{' || at.value == ',') ++flow;
    if (flow > kMaxFlowCharacters) {
      problems.add(place, "", fmt::format("more than {} brackets and commas", kMaxFlowCharacters));
    }
    if (problems.count() > 0) return false;
    place.column += at.size;
    if (at.value == '\n') place = {place.line + 1, 1};
    text.remove_prefix(at.size);
  }
  return true;
}

// Nobody would guess from yaml-cpp's words what is wrong.
std::string_view explain(const std::string& message) {
  if (message == YAML::ErrorMsg::DOC_IN_SCALAR) return "unclosed quote at the end of the document";
  // yaml-cpp 0.8 appends the name, which can be an unquoted password that starts with '*'.
  constexpr std::string_view kUnknownAnchor = "the referenced anchor is not defined";
  if (message.starts_with(kUnknownAnchor)) return kUnknownAnchor;
  return message;
}

bool is_word(char c) {
  return is_alphanumeric(c) || c == '_' || c == '-';
}

/// What people do not see in a line, and yaml-cpp has no word for.
std::optional<Stop> find_mistake(std::string_view line, std::size_t number) {
  const auto at = [number](std::size_t offset) { return Place{number, offset + 1}; };
  const auto indent = std::min(line.find_first_not_of(" \t"), line.size());
  if (const auto tab = line.substr(0, indent).find('\t'); tab != std::string_view::npos)
    return Stop{at(tab), "tab in the indentation; YAML requires spaces"};
  if (const auto found = find_unicode_space(line); found != std::string_view::npos)
    return Stop{at(found), std::string(kUnicodeSpace)};
  if (line.substr(indent).starts_with("```"))
    return Stop{at(indent), "Markdown code fence; remove the lines of backticks"};
  auto key = indent;
  while (line.substr(key).starts_with("- "))
    key = std::min(line.find_first_not_of(' ', key + 1), line.size());
  auto end = key;
  while (end < line.size() && is_word(line[end])) ++end;
  const auto rest = trim(line.substr(std::min(end + 1, line.size())));
  const bool key_alone = end > key && end < line.size() && line[end] == ':' && !line.contains(": ");
  // "- localhost:2379" and "- http://" are values.
  const bool address = rest.starts_with("//") || (key > indent && parse_uint64(rest));
  if (key_alone && !rest.empty() && !address)
    return Stop{at(end), fmt::format("a space is missing after '{}:'", line.substr(key, end - key))};
  return std::nullopt;
}

/// In the line that yaml-cpp names, or, since it notices some things late, in the one before.
std::optional<Stop> find_mistake_near(std::string_view text, std::size_t line) {
  std::string_view before, here;
  std::size_t before_number = 0, number = 0;
  while (!text.empty() && number < line) {
    if (!trim(here).empty()) {
      before = here;
      before_number = number;
    }
    const auto end = std::min(text.find('\n'), text.size());
    here = text.substr(0, end);
    ++number;
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  if (auto found = find_mistake(here, number)) return found;
  return before_number > 0 ? find_mistake(before, before_number) : std::nullopt;
}

}  // namespace

bool parse_document(std::string_view text, Document& document, Problems& problems) {
  if (text.size() > kMaxText) {
    problems.add({}, "", fmt::format("larger than {} MiB", kMaxText >> 20U));
    return false;
  }
  if (!check_characters(text, problems)) return false;
  // For yaml-cpp a file with the line ends of old Macs is one line.
  std::string with_breaks;
  if (!text.contains('\n') && text.contains('\r')) {
    with_breaks = text;
    std::ranges::replace(with_breaks, '\r', '\n');
    text = with_breaks;
  }
  try {
    // yaml-cpp takes the end of the text for the end of an open quote; it does not take the end of the
    // document for it.
    std::istringstream stream{std::string(text) + kEndOfDocument};
    YAML::Parser parser(stream);
    DocumentBuilder builder(document);
    parser.HandleNextDocument(builder);
    // A few more looks: asking until nothing is left never ends on some texts (yaml-cpp #1319).
    constexpr int kMostLooks = 4;
    SecondDocument second;
    for (int looks = 0; parser.HandleNextDocument(second); ++looks) {
      if (looks == kMostLooks) second.refuse();
    }
    return true;
  } catch (const Stop& stop) {
    problems.add(stop.place, "", stop.text);
  } catch (const YAML::Exception& e) {
    if (const auto mistake = find_mistake_near(text, place_of(e.mark).line)) {
      problems.add(mistake->place, "", mistake->text);
      return false;
    }
    // It quotes single bytes of what may be a longer character.
    problems.add(place_of(e.mark), "", fmt::format("not YAML: {}", sanitize(explain(e.msg))));
  }
  return false;
}

}  // namespace qw::config
