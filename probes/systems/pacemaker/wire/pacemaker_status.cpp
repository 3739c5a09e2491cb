#include "probes/systems/pacemaker/wire/pacemaker_status.hpp"

#include <expat.h>
#include <memory>
#include "daemon/base/shown_name.hpp"
#include "daemon/base/text.hpp"
#include "probes/wire/foreign_time.hpp"

namespace qw::wire {
namespace {

constexpr std::size_t kMostNodes = 64, kMostResources = 2000, kMostDepth = 16;

struct Attributes {
  const XML_Char** pairs;

  std::string_view operator[](std::string_view name) const {
    for (const auto* at = pairs; *at != nullptr; at += 2) {
      if (name == at[0]) return at[1];
    }
    return {};
  }
  bool is(std::string_view name) const { return (*this)[name] == "true"; }
  std::string name(std::string_view key) const { return shown_name((*this)[key], 256); }
};

class StatusReader {
 public:
  Result<PacemakerStatus> read(std::string_view xml) {
    XML_SetUserData(parser_.get(), this);
    XML_SetElementHandler(
        parser_.get(),
        [](void* self, const XML_Char* name, const XML_Char** pairs) {
          static_cast<StatusReader*>(self)->begin(name, {pairs});
        },
        [](void* self, const XML_Char*) { static_cast<StatusReader*>(self)->end(); });
    // Entities are declared there.
    XML_SetStartDoctypeDeclHandler(parser_.get(),
                                   [](void* self, const XML_Char*, const XML_Char*, const XML_Char*, int) {
                                     static_cast<StatusReader*>(self)->stop();
                                   });
    const bool whole = XML_Parse(parser_.get(), xml.data(), static_cast<int>(xml.size()), 1) == XML_STATUS_OK;
    if (whole && !out_.nodes.empty()) return std::move(out_);
    if (!out_.nodes.empty())
      return fail(ErrorKind::protocol,
                  "the output of crm_mon is truncated, or lists more than 64 nodes or 2,000 resources");
    return fail(
        ErrorKind::rejected,
        "crm_mon reported no cluster status (" + sanitize(message_.empty() ? trim(xml) : message_, 100) +
            "): Pacemaker is not running, or the user is not in the haclient group or has no read ACL");
  }

 private:
  void stop() { XML_StopParser(parser_.get(), XML_FALSE); }

  void begin(std::string_view element, Attributes has) {
    const std::string parent = path_.empty() ? "" : path_.back();
    path_.emplace_back(element);
    if (path_.size() > kMostDepth || out_.nodes.size() > kMostNodes || out_.resources.size() > kMostResources)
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
      clone_ = {path_.size(), has.is("multi_state") || has.is("promotable")};
    if (element == "fence_event" && has["action"] != "on") {
      if (has["status"] == "success") out_.fenced.push_back(has.name("target"));
      if (has["status"] == "failed") out_.not_fenced.insert(has.name("target"));
    }
  }

  void end() {
    if (path_.size() == clone_.depth) clone_ = {};
    if (!path_.empty()) path_.pop_back();
  }

  void read_options(Attributes has) {
    out_.fencing = has.is("stonith-enabled") || has.is("fencing-enabled");
    out_.maintenance = has.is("maintenance-mode");
    out_.ignores_quorum = has["no-quorum-policy"] == "ignore";
    all_stopped_ = has.is("stop-all-resources");
    const auto timeout =
        std::max(parse_uint64(has["stonith-timeout-ms"]), parse_uint64(has["fencing-timeout-ms"]));
    out_.fencing_timeout = bounded_time<std::chrono::milliseconds>(timeout.value_or(60'000));
  }

  void read_resource(Attributes has) {
    running_ = nullptr;
    const auto agent = has["resource_agent"], role = has["role"], target = has["target_role"];
    if (agent.starts_with("stonith:")) {
      ++out_.devices;
      if (has.is("active") && !has.is("failed") && !has.is("blocked")) ++out_.devices_running;
      return;
    }
    if (clone_.depth > 0 && !clone_.promotable) return;
    const auto id = has["id"].substr(0, clone_.promotable ? has["id"].find(':') : std::string_view::npos);
    auto& resource = out_.resources[shown_name(id, 256)];
    resource.promotable = clone_.promotable;
    resource.wanted = has.is("managed") && !has.is("orphaned") && !has.is("removed") && !all_stopped_ &&
                      target != "Stopped" && target != "stopped" && target != "Unpromoted" &&
                      target != "Slave";
    // A machine that migrates runs on two nodes between the steps, too.
    const bool migrates =
        has["nodes_running_on"] == "2" && (agent.ends_with(":VirtualDomain") || agent.ends_with(":Xen"));
    resource.moving |=
        migrates || role.ends_with("ing") || (!has["pending"].empty() && has["pending"] != "Monitoring");
    if (!clone_.promotable || role == "Promoted" || role == "Master") running_ = &resource;
  }

  struct Clone {
    std::size_t depth = 0;  ///< 0: we are in none
    bool promotable = false;
  };
  std::unique_ptr<XML_ParserStruct, decltype(&XML_ParserFree)> parser_{XML_ParserCreate(nullptr),
                                                                       &XML_ParserFree};
  PacemakerStatus out_;
  std::vector<std::string> path_;
  Clone clone_;
  PacemakerResource* running_ = nullptr;  ///< on the nodes that follow
  bool all_stopped_ = false;
  std::string message_;
};

}  // namespace

Result<PacemakerStatus> parse_pacemaker_status(std::string_view text) {
  const auto self = text.substr(0, text.find('\n'));
  text.remove_prefix(self.size());
  // Warnings may come before it.
  if (const auto xml = text.find("<pacemaker-result"); xml != std::string_view::npos) text.remove_prefix(xml);
  auto out = StatusReader().read(text);
  if (!out) return out;
  out->self = shown_name(trim(self), 256);
  if (!out->nodes.contains(out->self))
    return fail(ErrorKind::protocol, "the cluster has no node '" + out->self +
                                         "', which crm_node reports as the local node's name");
  return out;
}

}  // namespace qw::wire
