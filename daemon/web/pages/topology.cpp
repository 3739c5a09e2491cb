#include "daemon/web/pages/topology.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>
#include <vector>

#include "daemon/core/base/prose.hpp"
#include "daemon/web/pages/host_names.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {
namespace {

using Side = ClusterMember::Side;
using MemberList = std::vector<const ClusterMember*>;

constexpr std::size_t kMaxDrawnMembers = 40;
constexpr RowList::Limits kShardCells{.rows = 120, .bytes = 20'000};

bool has_failed(const ClusterMember& member) {
  return !member.problem().empty();
}

/// Draws each member once, below the member that it follows.
class Forest {
 public:
  Forest(Html& html, const Cluster& cluster) : html_(&html), cluster_(&cluster) {}

  void write() {
    if (cluster_->sides && cluster_->has_two_leaders()) write_sides(*cluster_->sides);
    {
      const auto trees = html_->in("div", {{"class", "trees"}});
      for (const auto* root : roots()) write_tree(*root);
    }
    MemberList others;
    for (const auto& member : cluster_->members) {
      if (!drawn_.contains(&member)) others.push_back(&member);
    }
    std::ranges::sort(others, {}, [](const auto* member) { return std::pair(!has_failed(*member), member); });
    // The active controller of Kafka reports all controllers, so the members without a role are brokers.
    const bool are_brokers =
        cluster_->system == "kafka" && std::ranges::any_of(drawn_, &ClusterMember::leads) &&
        std::ranges::all_of(others, [](const auto* member) { return member->role.empty(); });
    if (!others.empty() && !drawn_.empty()) html_->leaf("h3", are_brokers ? "Brokers" : "Other members");
    write_boxes(others);
    if (drawn_.size() < cluster_->members.size())
      html_->leaf("p", {{"class", "more"}},
                  fmt::format("and {} more", cluster_->members.size() - drawn_.size()));
  }

 private:
  void write_sides(const SideComparison& sides) {
    write_side_table(*html_, sides, cluster_->tuning);
    // Undecided sides have the same advice.
    const auto* const first = cluster_->find(sides.members.front());
    if (first == nullptr || first->advice != SplitAdvice::undecided) return;
    shared_advice_ = caption_of(*first).advice;
    html_->leaf("p", shared_advice_);
  }

  /// The leaders, and the members that others follow although they do not lead or do not respond.
  MemberList roots() const {
    MemberList out;
    for (const auto& member : cluster_->members) {
      const bool is_followed = std::ranges::find(cluster_->members, member.name, &ClusterMember::follows) !=
                               cluster_->members.end();
      if (heads_side(member) || member.leads || (is_followed && upstream_of(member) == nullptr))
        out.push_back(&member);
    }
    std::ranges::sort(out, {}, [](const auto* member) {
      return std::tuple(!member->leads && member->side == Side::unknown, member->side, member);
    });
    return out;
  }

  /// A leader that stops responding during a split brain is not known to have stepped down.
  bool heads_side(const ClusterMember& member) const {
    return cluster_->has_two_leaders() && (member.leads || (member.side != Side::unknown &&
                                                            member.is_up == false && member.follows.empty()));
  }

  const ClusterMember* upstream_of(const ClusterMember& member) const {
    return member.follows == member.name ? nullptr : cluster_->find(member.follows);
  }

  void write_tree(const ClusterMember& root) {
    if (drawn_.size() >= kMaxDrawnMembers) return;
    const bool is_side = heads_side(root);
    const auto caption = is_side ? caption_of(root) : Caption();
    const auto tree = html_->in("div", {{"class", caption.style}});
    if (is_side) {
      html_->leaf("h3", caption.title);
      auto text =
          root.evidence.empty() || cluster_->sides ? "" : fmt::format("This side {}. ", root.evidence);
      if (caption.advice != shared_advice_) text += caption.advice;
      if (!text.empty()) html_->leaf("p", text);
    }
    const auto list = html_->in("ul");
    write_branch(root);
  }

  struct Caption {
    std::string_view style = "tree";
    std::string title = {};
    std::string_view advice = {};
  };

  Caption caption_of(const ClusterMember& root) const {
    const auto& row = cluster_->whole.value_or(LeadershipRow());
    const auto leader = cluster_->words.leader;
    // Only fencing makes the newer leader the right one.
    if (row.fenced == 1.0 && row.unfenced != 1.0 && root.side != Side::unknown) {
      if (root.side == Side::new_leader)
        return {
            .style = "tree new", .title = fmt::format("New {}", leader), .advice = "This side took over."};
      return {.style = "tree old",
              .title = fmt::format("\xE2\x9C\x95 Old {}", leader),
              .advice = "This side cannot commit writes. Move its clients away."};
    }
    if (root.advice == SplitAdvice::keep)
      return {.style = "tree new", .title = fmt::format("Keep this {}", leader)};
    if (root.advice == SplitAdvice::stop) {
      return {.style = "tree old",
              .title = fmt::format("\xE2\x9C\x95 Discard this {} after you copy its data", leader),
              .advice = "First block the writes on this side, as the runbook describes."};
    }
    return {.style = row.unfenced == 1.0 ? "tree rival split" : "tree rival",
            .title = fmt::format("? Competing {}", leader),
            .advice =
                "The evidence does not show which side to keep, so you must choose. Until then, block "
                "the writes on one side as the runbook describes."};
  }

  void write_branch(const ClusterMember& member) {
    const auto item = html_->in("li", {{"class", member.has_broken_link() ? "broken" : ""}});
    write_box(member);
    MemberList replicas, voters;
    for (const auto& other : cluster_->members) {
      if (upstream_of(other) == &member && !drawn_.contains(&other))
        (other.holds_data ? replicas : voters).push_back(&other);
    }
    if (!replicas.empty()) {
      const auto list = html_->in("ul");
      for (const auto* replica : replicas) {
        if (drawn_.size() < kMaxDrawnMembers) write_branch(*replica);
      }
    }
    write_boxes(voters);
  }

  void write_boxes(const MemberList& members) {
    if (members.empty()) return;
    const auto row = html_->in("div", {{"class", "boxes"}});
    for (const auto* member : members) {
      if (drawn_.size() < kMaxDrawnMembers) write_box(*member);
    }
  }

  void write_box(const ClusterMember& member) {
    drawn_.insert(&member);
    const bool lags = member.replica && !describe(*member.replica).empty();
    const auto box = html_->in("div", {{"class", has_failed(member) ? "box failed"
                                                 : member.leads     ? "box leads"
                                                 : lags             ? "box lags"
                                                                    : "box"}});
    if (!member.role.empty()) {
      html_->leaf("span", {{"class", "role"}},
                  fmt::format("{}{}{}", member.leads ? "\xE2\x98\x85 " : "", member.role,
                              member.votes && !member.leads ? ", votes" : ""));
    }
    const auto host = configured_host(cluster_->tuning, member.name);
    html_->leaf("strong", host.empty() ? member.name : host);
    if (!host.empty()) html_->leaf("span", {{"class", "soft"}}, member.name);
    if (has_failed(member))
      html_->leaf("span", {{"class", "bad"}}, fmt::format("\xE2\x9C\x95 {}", member.problem()));
    if (cluster_->has_two_leaders() && !heads_side(member) && !member.evidence.empty())
      html_->leaf("span", {{"class", "soft"}}, member.evidence);
    if (member.replica && !member.leads)
      html_->leaf("span", {{"class", lags ? "lag part" : "soft"}}, describe_replica_lag(*member.replica));
  }

  Html* html_;
  const Cluster* cluster_;
  std::set<const ClusterMember*> drawn_;
  std::string_view shared_advice_;  ///< written below the table of the sides
};

void write_shard_grid(Html& html, const std::vector<LeadershipRow>& scopes, const Tuning* tuning) {
  std::vector<std::pair<std::string, const LeadershipRow*>> shards;
  shards.reserve(scopes.size());
  for (const auto& row : scopes) shards.emplace_back(describe(row), &row);
  std::ranges::sort(shards, {}, [](const auto& shard) {
    return std::pair(shard.first.empty(), numeric_order(shard.second->scope));
  });

  html.leaf("h3", std::ranges::all_of(scopes, [](const auto& row) { return row.held.has_value(); })
                      ? "Locks and their holders"
                      : "Shards and their leaders");
  RowList cells(html, kShardCells);
  {
    const auto grid = html.in("div", {{"class", "shards"}});
    for (const auto& shard : shards) {
      const auto write = [&shard, tuning](Html& cell) {
        const auto& [problem, row] = shard;
        const auto box = cell.in("div", {{"class", problem.empty() ? "box" : "box failed"}});
        cell.leaf("strong", row->scope);
        cell.leaf("span", {{"class", "soft"}}, with_host_names(tuning, name_leaders(*row)));
        if (!problem.empty()) cell.leaf("span", {{"class", "bad"}}, "\xE2\x9C\x95 " + problem);
      };
      if (!cells.add(write)) break;
    }
  }
  cells.finish(html, shards.size(), " (unhealthy ones are listed first)");
}

std::string describe_quorum(const LeadershipRow& row) {
  if (!row.voters || !row.failures_tolerated) return {};
  const auto voters = count(static_cast<std::size_t>(*row.voters), "voter");
  if (*row.failures_tolerated < 0) return voters + ". The quorum is lost.";
  if (*row.failures_tolerated == 0) return voters + ". One more failure loses the quorum.";
  return fmt::format("{}. The quorum survives {}.", voters,
                     count(static_cast<std::size_t>(*row.failures_tolerated), "more failure"));
}

}  // namespace

void write_side_table(Html& html, const SideComparison& sides, const Tuning* tuning) {
  const auto table = html.in("table", {{"class", "sides"}});
  {
    const auto head = html.in("thead");
    const auto row = html.in("tr");
    html.leaf("th", {{"scope", "col"}}, "side");
    for (const auto member : sides.members)
      html.leaf("th", {{"scope", "col"}}, with_host_names(tuning, member));
  }
  const auto body = html.in("tbody");
  for (const auto& [aspect, states] : sides.rows) {
    if (states.front() == "unknown" && states.back() == "unknown") continue;
    const auto row = html.in("tr");
    html.leaf("th", {{"scope", "row"}}, aspect);
    for (const auto state : states) html.leaf("td", state);
  }
}

void write_topology(Html& html, const Cluster& cluster) {
  const bool has_roles =
      std::ranges::any_of(cluster.members, [](const auto& member) { return !member.role.empty(); });
  if (!has_roles && cluster.scopes.empty() && cluster.members.size() < 2) return;
  const auto section = begin_section(html, "topology", "Topology");
  if (const auto quorum = cluster.whole ? describe_quorum(*cluster.whole) : ""; !quorum.empty())
    html.leaf("p", {{"class", "soft"}}, quorum);
  Forest(html, cluster).write();
  if (!cluster.scopes.empty()) write_shard_grid(html, cluster.scopes, cluster.tuning);
}

}  // namespace qw::status
