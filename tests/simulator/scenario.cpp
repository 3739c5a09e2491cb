#include "tests/simulator/scenario.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <stdexcept>
#include <utility>

#include "daemon/core/base/text.hpp"

namespace qw::sim {
namespace {

constexpr auto kSystemNames =
    std::to_array<std::string_view>({"etcd", "postgres", "redis", "kafka", "nodes"});
constexpr auto kOverrideNames =
    std::to_array<std::string_view>({"none", "lowered", "delayed", "disabled", "informational"});
constexpr auto kClientNames = std::to_array<std::string_view>({"group", "job", "list"});
constexpr auto kFaultNames = std::to_array<std::string_view>({"power_loss",
                                                              "unplugged",
                                                              "partitioned",
                                                              "clock_step",
                                                              "clock_drift",
                                                              "link_loss",
                                                              "link_delay",
                                                              "path_loss",
                                                              "path_delay",
                                                              "site_loss",
                                                              "site_delay",
                                                              "crash",
                                                              "hang",
                                                              "sentinel_crash",
                                                              "disk_full",
                                                              "promotion",
                                                              "shards_degraded",
                                                              "shards_offline",
                                                              "database_full",
                                                              "slot_lost",
                                                              "many_slots",
                                                              "replay_paused",
                                                              "consumer_stopped",
                                                              "consumer_hung",
                                                              "consumer_crawls",
                                                              "consumer_crash_loop",
                                                              "partition_stuck",
                                                              "consumer_restart",
                                                              "group_deleted",
                                                              "partial_reply",
                                                              "wrong_password",
                                                              "rolling_restart",
                                                              "switchover",
                                                              "port_closed",
                                                              "log_reset",
                                                              "backup_pause",
                                                              "writes_locked",
                                                              "clients_gone",
                                                              "demotion",
                                                              "target_removed",
                                                              "target_renamed",
                                                              "daemon_down",
                                                              "daemon_paused",
                                                              "daemon_reload",
                                                              "daemon_cut_off",
                                                              "delivery_error",
                                                              "delivery_timeout"});
static_assert(kFaultNames.size() == std::to_underlying(FaultKind::delivery_timeout) + 1);

/// Empty if the value is 0.
std::string print_option(std::string_view key, auto value) {
  return value == decltype(value)() ? "" : fmt::format(" {}={:d}", key, value);
}

/// `KEYWORD key=value ...`
class Statement {
 public:
  explicit Statement(std::string_view line) {
    for (const auto word : split(line, ' ')) {
      if (const auto equals = word.find('='); equals != std::string_view::npos) {
        values_[word.substr(0, equals)] = word.substr(equals + 1);
      } else if (!word.empty()) {
        keyword_ = word;
      }
    }
  }

  std::string_view keyword() const { return keyword_; }
  bool has_unread_keys() const { return !values_.empty(); }
  template <class Enum>
  std::optional<Enum> keyword_in(std::span<const std::string_view> names) const {
    const auto found = std::ranges::find(names, keyword_);
    return found == names.end() ? std::nullopt : std::optional(static_cast<Enum>(found - names.begin()));
  }

  std::string text(std::string_view key) {
    const auto found = values_.extract(key);
    return found ? std::string(found.mapped()) : "";
  }
  template <class Number>
  void read(std::string_view key, Number& into) {
    if (!values_.contains(key)) return;
    const auto value = text(key);
    into = static_cast<Number>(value == "ever" ? kForever : std::stoi(value));
  }
  std::vector<Index> hosts() {
    std::vector<Index> out;
    const auto list = text("hosts");
    for (const auto host : split(list, ',')) out.push_back(std::stoul(std::string(host)));
    return out;
  }

 private:
  std::string_view keyword_;
  std::map<std::string_view, std::string_view> values_;
};

ConsumerPlan read_consumer(Statement& line, Client client) {
  ConsumerPlan out{.client = client};
  line.read("declared", out.is_work);
  line.read("window", out.window);
  line.read("works", out.works);
  line.read("rests", out.rests);
  line.read("shift", out.shift);
  line.read("leaves", out.leaves);
  line.read("busy", out.busy);
  line.read("idle", out.idle);
  line.read("partitions", out.partitions);
  line.read("retention", out.retention);
  return out;
}

std::string print_consumer(const ConsumerPlan& plan) {
  return fmt::format("{}{}{}{}{}{}{}{}{}{}{}\n", kClientNames.at(std::to_underlying(plan.client)),
                     print_option("declared", plan.is_work), print_option("window", plan.window),
                     print_option("works", plan.works), print_option("rests", plan.rests),
                     print_option("shift", plan.shift), print_option("leaves", plan.leaves),
                     print_option("busy", plan.busy), print_option("idle", plan.idle),
                     print_option("partitions", plan.partitions > 1 ? plan.partitions : 0),
                     print_option("retention", plan.retention));
}

bool apply_statement(Statement line, Scenario& out) {
  if (const auto system = line.keyword_in<System>(kSystemNames)) {
    auto& cluster = out.clusters.emplace_back(ClusterPlan{.system = *system, .hosts = line.hosts()});
    line.read("interval", cluster.interval);
    line.read("write_check", cluster.write_check);
    line.read("one_node", cluster.one_node);
    line.read("stream", cluster.stream);
    line.read("unshared", cluster.unshared);
  } else if (const auto client = line.keyword_in<Client>(kClientNames)) {
    if (out.clusters.empty()) return false;
    out.clusters.back().listed.push_back(read_consumer(line, *client));
  } else if (const auto kind = line.keyword_in<FaultKind>(kFaultNames)) {
    auto& fault = out.faults.emplace_back(Fault{.kind = *kind});
    line.read("of", fault.subject);
    line.read("part", fault.part);
    line.read("at", fault.at);
    line.read("for", fault.length);
    line.read("on", fault.on);
    line.read("off", fault.off);
    line.read("by", fault.amount);
  } else if (const auto change = line.keyword_in<Override>(kOverrideNames)) {
    out.change = *change;
    out.overridden = line.text("alert");
  } else if (line.keyword() == "daemons") {
    out.daemons = line.hosts();
    line.read("tail", out.tail);
    line.read("phase", out.phase);
    line.read("lag_limit", out.lag_limit);
    line.read("evaluation", out.evaluation);
    line.read("max_series", out.max_series);
  } else if (!line.keyword().empty()) {
    return false;
  }
  return !line.has_unread_keys();
}

}  // namespace

std::string_view name_of(System system) {
  return kSystemNames.at(std::to_underlying(system));
}
std::string_view name_of(FaultKind kind) {
  return kFaultNames.at(std::to_underlying(kind));
}

std::vector<ConsumerPlan> ClusterPlan::consumers() const {
  if (!listed.empty()) return listed;
  std::vector<ConsumerPlan> out;
  out.resize(system == System::kafka ? 2 : stream ? 1 : 0, {.is_work = true});
  return out;
}

int Scenario::repaired_at() const {
  int last = 0;
  for (const auto& fault : faults)
    last = std::max(last, fault.at + (fault.length == kForever ? 0 : fault.length));
  return last;
}

bool Scenario::has(FaultKind kind, int at, Index subject) const {
  return std::ranges::any_of(faults, [&](const Fault& fault) {
    return fault.kind == kind && fault.subject == subject && fault.is_active(at);
  });
}

std::string Scenario::target_name(Index cluster, int at) const {
  if (has(FaultKind::target_removed, at, cluster)) return "";
  return (has(FaultKind::target_renamed, at, cluster) ? "renamed" : "c") + std::to_string(cluster);
}

std::string print_scenario(const Scenario& scenario) {
  auto out = fmt::format(
      "daemons hosts={} tail={} phase={}{}{}{}\n", fmt::join(scenario.daemons, ","), scenario.tail,
      scenario.phase, print_option("lag_limit", scenario.lag_limit),
      print_option("evaluation", scenario.evaluation == Scenario().evaluation ? 0 : scenario.evaluation),
      print_option("max_series", scenario.max_series));
  if (scenario.change != Override::none)
    out += fmt::format("{} alert={}\n", kOverrideNames.at(std::to_underlying(scenario.change)),
                       scenario.overridden);
  for (const auto& cluster : scenario.clusters) {
    out += fmt::format(
        "{} hosts={}{}{}{}{}{}\n", name_of(cluster.system), fmt::join(cluster.hosts, ","),
        cluster.interval == ClusterPlan().interval ? "" : fmt::format(" interval={}", cluster.interval),
        print_option("write_check", cluster.write_check), print_option("one_node", cluster.one_node),
        print_option("stream", cluster.stream), print_option("unshared", cluster.unshared));
    for (const auto& consumer : cluster.listed) out += print_consumer(consumer);
  }
  for (const auto& fault : scenario.faults) {
    out += fmt::format("{} of={}{} at={} for={}{}{}{}\n", name_of(fault.kind), fault.subject,
                       print_option("part", fault.part), fault.at,
                       fault.length == kForever ? "ever" : std::to_string(fault.length),
                       print_option("on", fault.on), print_option("off", fault.off),
                       print_option("by", fault.amount));
  }
  return out;
}

Scenario parse_scenario(std::string_view text) {
  std::string lines(text);
  std::ranges::replace(lines, ';', '\n');
  Scenario out;
  out.daemons = {kServerHosts};
  for (const auto line : split(lines, '\n')) {
    if (!apply_statement(Statement(line), out))
      throw std::invalid_argument(fmt::format("unknown keyword or key in '{}'", line));
  }
  if (out.clusters.empty()) throw std::invalid_argument("the scenario has no cluster");
  return out;
}

}  // namespace qw::sim
