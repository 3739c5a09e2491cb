#include "probes/systems/pacemaker/wire/pacemaker_dependencies.hpp"

#include <fmt/format.h>
#include <utility>
#include <vector>
#include "daemon/core/base/text.hpp"
#include "probes/systems/pacemaker/wire/pacemaker_xml.hpp"

namespace qw::wire {
namespace {

constexpr std::size_t kMaxDependencies = 50'000;

bool starts_resource(std::string_view action) {
  return action.empty() || action == "start" || action == "promote";
}

bool is_mandatory_order(XmlAttributes has) {
  return (has["kind"].empty() ? has["score"] != "0" : has["kind"] == "Mandatory") &&
         starts_resource(has["first-action"]) && starts_resource(has["then-action"]);
}

/// Whether a ticket is on standby, or booth has granted it to another site. If no site has a ticket, its
/// resources run nowhere.
bool is_withdrawn(XmlAttributes ticket) {
  const auto owner = parse_int64(ticket["owner"]).value_or(-1);
  return ticket.is("standby") || (!ticket.is("granted") && owner != -1 && owner != 0);
}

class ConstraintReader : public XmlReader {
 public:
  explicit ConstraintReader(PacemakerDependencies& into) : into_(into) {}
  std::set<std::string> read(std::string_view xml) {
    parse(xml);
    return std::move(withdrawn_);
  }

 private:
  enum class Kind : std::uint8_t { none, order, colocation, ticket };

  void begin(std::string_view element, XmlAttributes has) override {
    if (element == "rsc_order" && is_mandatory_order(has)) {
      kind_ = Kind::order;
      if (!has["first"].empty()) constrain(has.name("then"), has.name("first"));
    } else if (element == "rsc_colocation" && (has["score"] == "INFINITY" || has["score"] == "+INFINITY")) {
      kind_ = Kind::colocation;
      if (!has["rsc"].empty()) constrain(has.name("rsc"), has.name("with-rsc"));
    } else if (element == "rsc_ticket") {
      kind_ = Kind::ticket;
      ticket_ = "ticket " + has.name("ticket");
      if (!has["rsc"].empty()) constrain(has.name("rsc"), ticket_);
    } else if (element == "ticket_state" && is_withdrawn(has)) {
      withdrawn_.insert("ticket " + has.name("id"));
    } else if (element == "resource_ref" && kind_ == Kind::ticket) {
      constrain(has.name("id"), ticket_);
    } else if (element == "resource_set" && kind_ != Kind::none) {
      begin_set(has);
    } else if (element == "resource_ref" && !set_.empty()) {
      add_to_set(has.name("id"));
    }
  }

  void end(std::string_view element) override {
    if (element != "rsc_order" && element != "rsc_colocation" && element != "rsc_ticket") return;
    kind_ = Kind::none;
    set_.clear();
  }

  void constrain(const std::string& dependent, const std::string& needed) {
    into_.add(dependent, needed);
    into_.add(PacemakerDependencies::start_of(dependent), needed);
  }

  /// A set has a name of its own, which no resource can have, so that the number of edges stays linear.
  void begin_set(XmlAttributes has) {
    previous_set_ = std::exchange(set_, fmt::format("set {}", ++sets_));
    previous_.clear();
    applies_ = starts_resource(has["action"]);
    sequential_ = has["sequential"] != "false";
    requires_all_ = has["require-all"] != "false";
  }

  void add_to_set(const std::string& name) {
    if (!applies_) return;
    if (sequential_ && !previous_.empty()) constrain(name, previous_);
    previous_ = name;
    // A set starts after the set before it, but is placed with the set after it.
    if (kind_ == Kind::order) {
      if (requires_all_) into_.add(set_, name);
      if (!previous_set_.empty()) constrain(name, previous_set_);
    } else {
      constrain(name, set_);
      if (!previous_set_.empty()) into_.add(previous_set_, name);
    }
  }

  PacemakerDependencies& into_;
  Kind kind_ = Kind::none;
  std::string set_, previous_set_, previous_, ticket_;
  std::set<std::string> withdrawn_;
  std::size_t sets_ = 0;
  bool applies_ = true, sequential_ = true, requires_all_ = true;
};

}  // namespace

void PacemakerDependencies::add(const std::string& dependent, const std::string& needed) {
  if (edges_.size() < kMaxDependencies) edges_.emplace(needed, dependent);
}

std::set<std::string> PacemakerDependencies::add_constraints(std::string_view xml) {
  // cibadmin wraps several matches in one element.
  const auto start = std::min(xml.find("<xpath-query"), xml.find("<constraints"));
  return ConstraintReader(*this).read(xml.substr(std::min(start, xml.size())));
}

std::set<std::string> PacemakerDependencies::with_dependents(std::set<std::string> stopped) const {
  std::vector<std::string> pending(stopped.begin(), stopped.end());
  while (!pending.empty()) {
    const auto needed = std::move(pending.back());
    pending.pop_back();
    for (auto edge = edges_.lower_bound({needed, ""}); edge != edges_.end() && edge->first == needed;
         ++edge) {
      if (stopped.insert(edge->second).second) pending.push_back(edge->second);
    }
  }
  return stopped;
}

}  // namespace qw::wire
