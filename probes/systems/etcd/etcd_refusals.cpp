#include "probes/systems/etcd/etcd_refusals.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/model/warnings.hpp"

namespace qw::probes {
namespace {

std::string_view what_is_missing(const EtcdAnswer& answer, bool knows_alarms) {
  const bool knows_cluster = answer.members.value.has_value();
  if (knows_alarms) return knows_cluster ? "version is" : "version and cluster ID are";
  return knows_cluster ? "alarms and version are" : "alarms, version and cluster ID are";
}

/// Empty if the status was read or was not requested.
std::string explain_missing_status(const EtcdAnswer& answer, bool knows_alarms) {
  const auto& status = answer.status;
  if (!answer.vars.value || !status.replied || !status.error) return {};
  std::string advice;
  if (status.reply.status == 404) {
    advice = "; the gRPC gateway is disabled: set enable-grpc-gateway in the etcd configuration file";
  } else if (status.reply.status == 503) {
    advice =
        "; the gRPC gateway cannot authenticate to etcd: the server certificate must also allow client "
        "authentication (clientAuth)";
  } else if (status.refuses_common_name) {
    advice = "; with authentication enabled, the client certificate must not have a common name (CN)";
  }
  return fmt::format("the member's {} unknown: /v3/maintenance/status: {}{}",
                     what_is_missing(answer, knows_alarms), status.error->message(), advice);
}

}  // namespace

Error explain_silence(const EtcdAnswer& answer) {
  const auto& vars = answer.vars.error;
  const auto& status = answer.status.error;
  // gRPC sends an HTTP/2 frame and closes the connection on HTTP/1. With TLS, etcd 3.6 only closes it.
  const bool is_closed = vars && vars->code() == codes::kEndOfStream && vars->step() != ErrorStep::tls;
  if ((is_closed || (vars && vars->code() == codes::kNotHttp)) && !answer.status.replied) {
    return vars->reworded(
        fmt::format("/debug/vars: {}; if this port serves only gRPC, use the port from "
                    "--listen-client-http-urls; for k3s and RKE2, forward another port to 127.0.0.1:2382, as "
                    "the etcd page of the manual describes",
                    vars->message()));
  }
  if (vars && !status) return vars->within("/debug/vars");
  if (status && !vars) return status->within("/v3/maintenance/status");
  if (!vars) return {ErrorKind::internal, "not probed"};
  // A refusal is what the operator can act upon.
  const auto& cause = vars->kind() == ErrorKind::rejected ? *vars : *status;
  const bool has_neither = codes::http_status(*vars) == 404U && codes::http_status(*status) == 404U;
  return cause.reworded(
      fmt::format("/debug/vars: {}; /v3/maintenance/status: {}{}", vars->message(), status->message(),
                  has_neither ? "; 'members' needs the client port (usually 2379), not the peer port" : ""));
}

std::vector<Warning> explain_what_is_missing(std::span<const EtcdAnswer> answers,
                                             const EtcdCluster& cluster) {
  std::vector<Warning> warnings;
  const bool knows_alarms = std::ranges::any_of(
      answers, [](const EtcdAnswer& answer) { return answer.status.value || answer.alarms; });
  for (const auto& answer : answers) {
    auto reason = explain_missing_status(answer, knows_alarms);
    if (reason.empty()) continue;
    const auto& member = cluster.name(answer.index);
    const auto why =
        answer.status.error->kind() == ErrorKind::rejected ? GapReason::permission : GapReason::unsupported;
    warnings.push_back(knows_alarms ? hint(std::move(reason), member)
                                    : gap(GapPart::alarms, why, std::move(reason), member));
  }

  const bool all_the_same = warnings.size() > 1 && warnings.size() == answers.size() &&
                            std::ranges::all_of(warnings, [&](const Warning& warning) {
                              return warning.text == warnings.front().text;
                            });
  if (all_the_same) {
    warnings.resize(1);
    warnings.front().member.clear();
  }
  return warnings;
}

}  // namespace qw::probes
