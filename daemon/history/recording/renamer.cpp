#include "daemon/history/recording/renamer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace qw::recording {
namespace {

/// In the order of Text.
constexpr std::array<std::string_view, 8> kWords{"",      "target", "member", "cluster",
                                                 "group", "topic",  "text",   "scope"};

/// Labels whose values quorumwatch defines. Rules select by them, so they are kept.
constexpr std::array<std::string_view, 17> kOwnLabels{
    "alarm",     "bound",  "cause", "claim_source", "direction", "kind",     "method",     "part",  "reason",
    "partition", "source", "state", "status",       "window",    "severity", "port_class", "expect"};

Text text_of_label(std::string_view label) {
  if (std::ranges::find(kOwnLabels, label) != kOwnLabels.end()) return Text::word;
  if (label == "topic") return Text::topic;
  if (label == "group" || label == "consumer_group") return Text::group;
  return label == "member" || label == "peer" ? Text::member : Text::other;
}

}  // namespace

/// Visits the fields of a fact and changes only the strings.
class RenamedFields {
 public:
  explicit RenamedFields(Renamer& by) : by_(by) {}

  template <class T>
  void operator()(std::string_view /*name*/, T& value, const std::type_identity_t<T>& /*otherwise*/ = {}) {
    go_into(value);
  }
  void text(std::string_view /*name*/, std::string& value, Text what) { by_.rename(value, what); }
  void text(std::string_view /*name*/, std::optional<std::string>& value, Text what) {
    if (value) by_.rename(*value, what);
  }
  void family(std::string_view /*name*/, const MetricFamily* /*value*/) {}
  void labels(std::string_view /*name*/, std::vector<std::pair<std::string, std::string>>& value) {
    for (auto& [label, text] : value) by_.rename(text, text_of_label(label));
  }
  void error(Error& value) {
    auto reason = value.message();
    by_.rename(reason, Text::other);
    value = value.reworded(std::move(reason));
  }

 private:
  template <class T>
  void go_into(std::vector<T>& list) {
    for (auto& element : list) go_into(element);
  }
  template <class T>
  void go_into(std::optional<T>& value) {
    if (value) go_into(*value);
  }
  template <class T>
  void go_into(T& value) {
    if constexpr (requires(RenamedFields& io) { fields(io, value); }) fields(*this, value);
  }

  Renamer& by_;
};

void Renamer::rename(std::string& text, Text what) {
  if (what == Text::word || text.empty()) return;
  const auto known = words_.find(text);
  if (known != words_.end()) {
    text = known->second;
    return;
  }
  const auto kind = static_cast<std::size_t>(what);
  auto word = fmt::format("{}-{}", kWords[kind], ++count_[kind]);
  words_.emplace(std::exchange(text, word), word);
}

void Renamer::rename(Round& round) {
  rename(round.target.name, Text::target);
  rename(round.reason, Text::other);
  RenamedFields io(*this);
  fields(io, round.facts->traits);
  for (auto& poll : round.looks) fields(io, poll);
  const auto rename_list = [&io](auto& list) {
    for (auto& fact : list) fields(io, fact);
  };
  std::apply([&](auto... list) { (rename_list((*round.facts).*list), ...); }, kFactLists);
}

}  // namespace qw::recording
