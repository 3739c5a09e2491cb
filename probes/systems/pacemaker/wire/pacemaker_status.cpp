#include "probes/systems/pacemaker/wire/pacemaker_status.hpp"

#include <fmt/format.h>
#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/pattern.hpp"
#include "daemon/core/base/shown_name.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/systems/pacemaker/wire/pacemaker_dependencies.hpp"
#include "probes/systems/pacemaker/wire/pacemaker_xml.hpp"
#include "probes/wire/foreign_time.hpp"

namespace qw::wire {
namespace {

constexpr std::size_t kMaxNodes = 64, kMaxResources = 2000, kMaxDepth = 16;

/// The instances of a clone may have a number after their name.
std::string without_instance(std::string_view id) {
  return shown_name(id.substr(0, id.find(':')), 256);
}

class StatusReader : public XmlReader {
 public:
  Result<PacemakerStatus> read(std::string_view constraints, std::string_view xml) {
    if (parse(xml) && !out_.nodes.empty()) {
      withdrawn_.merge(dependencies_.add_constraints(constraints));
      excuse_dependents();
      return std::move(out_);
    }
    if (!out_.nodes.empty())
      return fail(ErrorKind::protocol,
                  "the output of crm_mon is truncated, or lists more than 64 nodes or 2,000 resources");
    return fail(
        ErrorKind::rejected,
        "crm_mon reported no cluster status (" + sanitize(message_.empty() ? trim(xml) : message_, 100) +
            "): Pacemaker is not running, or the user is not in the haclient group or has no read ACL");
  }

 private:
  void begin(std::string_view element, XmlAttributes has) override {
    const std::string parent = path_.empty() ? "" : path_.back();
    path_.emplace_back(element);
    if (path_.size() > kMaxDepth || out_.nodes.size() > kMaxNodes ||
        out_.resources.size() + out_.clones.size() > kMaxResources)
      stop();

    if (element == "current_dc") {
      out_.quorate = has.is("with_quorum");
      out_.has_dc = has["present"] != "false";
    }
    if (element == "status") message_ = has["message"];
    if (element == "cluster_options") read_options(has);

    if (element == "node" && parent == "nodes")
      out_.nodes[has.name("name")] = {has.is("online"),      has.is("unclean"),     has.is("standby"),
                                      has.is("maintenance"), has.is("expected_up"), has["type"] == "remote"};
    if (element == "node" && parent == "resource" && running_ != nullptr)
      running_->nodes.insert(has.name("name"));
    if (element == "resource") read_resource(has);
    if (element == "clone" || element == "bundle")
      clone_ = {path_.size(), has.is("multi_state") || has.is("promotable"), element == "bundle",
                has.name("id")};
    if (element == "group") group_ = {without_instance(has["id"])};

    if (element == "failure") read_failure(has);
    if (element == "fence_event" && has["action"] != "on") {
      if (has["status"] == "success") out_.fenced.push_back(has.name("target"));
      if (has["status"] == "failed") out_.not_fenced.insert(has.name("target"));
    }
  }

  void end(std::string_view element) override {
    if (element == "group") group_ = {};
    // A replica consists of a container, the resource in it, and its connection and address.
    if (element == "replica" && clone_.bundle && std::exchange(clone_.replica_works, true))
      ++out_.clones[clone_.name].instances;
    if (path_.size() == clone_.depth) clone_ = {};
    if (!path_.empty()) path_.pop_back();
  }

  void read_options(XmlAttributes has) {
    out_.fencing = has.is("stonith-enabled") || has.is("fencing-enabled");
    out_.maintenance = has.is("maintenance-mode");
    out_.ignores_quorum = has["no-quorum-policy"] == "ignore";
    all_stopped_ = has.is("stop-all-resources");
    const auto timeout =
        std::max(parse_uint64(has["stonith-timeout-ms"]), parse_uint64(has["fencing-timeout-ms"]));
    out_.fencing_timeout = bounded_time<std::chrono::milliseconds>(timeout.value_or(60'000));
  }

  void read_resource(XmlAttributes has) {
    running_ = nullptr;
    const auto agent = has["resource_agent"], role = has["role"];
    const auto target = lower_case(has["target_role"]);
    if (agent.starts_with("stonith:")) {
      ++out_.devices;
      if (has.is("active") && !has.is("failed") && !has.is("blocked")) ++out_.devices_running;
      return;
    }

    const bool enabled = !has.is("orphaned") && !has.is("removed") && !all_stopped_ && target != "stopped";
    // An instance that failed to stop is blocked, and reported as unmanaged.
    const bool is_managed = has.is("managed") || (has.is("blocked") && has.is("failed"));
    const bool works = has.is("active") && (!has.is("failed") || has.is("failure_ignored"));
    if (clone_.bundle) {
      if (!enabled) withdrawn_.insert(clone_.name);
      out_.clones[clone_.name].should_run |= enabled && is_managed;
      clone_.replica_works &= works;
      return;
    }

    const auto name = clone_.depth > 0 ? without_instance(has["id"]) : has.name("id");
    add_dependencies(name);
    if (clone_.depth > 0 && !clone_.promotable) {
      auto& clone = out_.clones[name];
      clone.should_run |= enabled && is_managed;
      if (works) ++clone.instances;
      return;
    }

    auto& resource = out_.resources[name];
    resource.promotable = clone_.promotable;
    resource.should_run = is_managed && enabled && target != "unpromoted" && target != "slave";
    // A machine that migrates runs on two nodes between the steps, too.
    const bool migrates =
        has["nodes_running_on"] == "2" && (agent.ends_with(":VirtualDomain") || agent.ends_with(":Xen"));
    resource.moving |=
        migrates || role.ends_with("ing") || (!has["pending"].empty() && has["pending"] != "Monitoring");
    if (!clone_.promotable || role == "Promoted" || role == "Master") running_ = &resource;
    if (running_ != nullptr) resource.failed = has.is("failed") && !has.is("failure_ignored");
  }

  /// A member of a group needs the member before it. A group or clone is started only with all its members.
  void add_dependencies(const std::string& name) {
    if (!group_.last.empty()) dependencies_.add(name, group_.last);
    if (!group_.name.empty()) group_.last = name;
    for (const auto& parent : {group_.name, clone_.name}) {
      if (parent.empty()) continue;
      dependencies_.add(parent, name);
      dependencies_.add(name, PacemakerDependencies::start_of(parent));
    }
  }

  void read_failure(XmlAttributes has) {
    const auto operation = has["op_key"];
    const auto id = operation.substr(0, operation.rfind(fmt::format("_{}_", has["task"])));
    const auto clone = out_.clones.find(without_instance(id));
    if (clone == out_.clones.end()) return;
    clone->second.failure =
        sanitize(fmt::format("{} failed on {}: {}", has["task"], has["node"], has["exitstatus"]), 300);
  }

  /// The scheduler stops everything that depends on a disabled resource, so none of that is missed.
  void excuse_dependents() {
    auto stopped = withdrawn_;
    for (const auto& [name, resource] : out_.resources) {
      if (!resource.should_run && resource.nodes.empty()) stopped.insert(name);
    }
    for (const auto& [name, clone] : out_.clones) {
      if (!clone.should_run && clone.instances == 0) stopped.insert(name);
    }
    for (const auto& name : dependencies_.with_dependents(std::move(stopped))) {
      if (out_.resources.contains(name)) out_.resources.at(name).should_run = false;
      if (out_.clones.contains(name)) out_.clones.at(name).should_run = false;
    }
  }

  struct Group {
    std::string name = {};  ///< empty outside a group
    std::string last = {};  ///< the member that was read last
  };
  struct Clone {
    std::size_t depth = 0;  ///< 0 outside a clone
    bool promotable = false, bundle = false;
    std::string name = {};
    bool replica_works = true;  ///< as far as the current replica of a bundle has been read
  };
  PacemakerStatus out_;
  std::vector<std::string> path_;
  Clone clone_;
  Group group_;
  PacemakerDependencies dependencies_;
  std::set<std::string> withdrawn_;       ///< bundles and tickets
  PacemakerResource* running_ = nullptr;  ///< on the nodes that follow
  bool all_stopped_ = false;
  std::string message_;
};

}  // namespace

std::string without_exit_reasons(std::string_view text) {
  static const auto kExitReason = Pattern::compile(R"( exit-?reason="[^"]*")").value();
  return kExitReason.replace_all(text, "");
}

Result<PacemakerStatus> parse_pacemaker_status(std::string_view text) {
  const auto self = text.substr(0, text.find('\n'));
  text.remove_prefix(self.size());
  // Warnings and the constraints may come before it.
  const auto found = text.find("<pacemaker-result");
  const auto start = found == std::string_view::npos ? 0 : found;
  auto out = StatusReader().read(text.substr(0, start), text.substr(start));
  if (!out) return out;
  out->self = shown_name(trim(self), 256);
  if (!out->nodes.contains(out->self))
    return fail(ErrorKind::protocol, "the cluster has no node '" + out->self +
                                         "', which crm_node reports as the local node's name");
  return out;
}

}  // namespace qw::wire
