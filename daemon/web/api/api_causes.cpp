#include "daemon/web/api/api_causes.hpp"

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/web/api/json_stream.hpp"
#include "daemon/web/api/query_json.hpp"

namespace qw::exporting {
namespace {

void write_affected(const causes::Affected& affected, JsonStream& out) {
  out.key("system").text(affected.target.system);
  out.key("target").text(affected.target.name);
  out.key("members").texts(affected.members);
  out.key("dependents").texts(affected.dependents);
}

void write_cause(const causes::Cause& cause, JsonStream& out) {
  out.key("cause").text(name(cause.kind));
  out.key("host").text(cause.host);
  out.key("member").text(cause.member);
  out.key("since").text(print_timestamp(cause.since));
  out.key("summary").text(cause.summary);
  out.key("evidence").texts(cause.evidence);
  out.key("affected").objects(cause.affected, write_affected);
  out.key("peer").text(cause.peer);
  out.key("suspects").texts(cause.suspects);
  out.key("incident").text(cause.incident);
  out.key("episodes").value(cause.episodes);
  if (!cause.hosts.empty()) out.key("hosts").texts(cause.hosts);
}

}  // namespace

std::string causes_json(const causes::Causes& all) {
  return success_json([&](JsonStream& out) { out.key("causes").objects(all, write_cause); }) + '\n';
}

}  // namespace qw::exporting
