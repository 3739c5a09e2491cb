#include "probes/systems/etcd/etcd_service.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/masking.hpp"
#include "daemon/core/net/base64.hpp"
#include "probes/common/readings.hpp"
#include "probes/common/service/http_checks.hpp"

namespace qw::probes {
namespace {

void add_etcd_pending_work(const std::string& member, const EtcdAnswer& answer, Facts& into) {
  const auto add = [&](bool essential, std::string what, std::uint64_t reached, std::uint64_t wanted) {
    if (wanted <= reached) return;
    into.pending_work.push_back({.member = member,
                                 .asked = answer.asked,
                                 .essential = essential,
                                 .what = std::move(what),
                                 .waiting = wanted - reached,
                                 .progress = std::to_string(reached)});
  };
  const auto& status = answer.status.value;
  if (status && status->applied > 0)
    add(false, "committed entries wait to be applied", status->applied, status->commit);
  const auto& vars = answer.vars.value;
  if (!vars || vars->progress.empty()) return;
  const auto newest = std::ranges::max(vars->progress, {}, &wire::EtcdProgress::match).match;
  add(true, "proposals wait for a commit", vars->commit, newest);
}

/// Writes are admitted again as soon as the backlog is below the limit, so some of them succeed.
void add_etcd_back_pressure(const std::string& member, const EtcdAnswer& answer, Facts& into) {
  constexpr std::uint64_t kMaxUnappliedEntries = 5000;
  const auto& status = answer.status.value;
  if (!status || status->applied == 0 || status->commit <= status->applied + kMaxUnappliedEntries) return;
  into.service.push_back(
      reported_refusal(member, answer.asked, Operation::write, false,
                       "too many requests: over 5,000 committed entries wait to be applied"));
  into.service.back().limited = true;
}

CheckResult etcd_write_failure(const Error& error) {
  if (error.code() == wire::kEtcdPermissionDenied)
    return CheckResult::impossible(GapReason::permission,
                                   "grant the user write permission on the key quorumwatch/write-check");
  if (codes::http_status(error) == 404U)
    return CheckResult::impossible(GapReason::unsupported,
                                   "the /v3 API is unavailable: start etcd with --enable-grpc-gateway");
  if (error.kind() == ErrorKind::rejected)
    return CheckResult::impossible(GapReason::permission, error.message());
  // The gateway returns 408 for the gRPC status Canceled.
  if (codes::http_status(error) == 408U) return CheckResult::unavailable(error.message());
  return http_check_failure(error);
}

}  // namespace

EtcdService::EtcdService(const EtcdCluster& cluster, const ProbeMemory& memory) {
  for (std::size_t i = 0; i < cluster.size(); ++i)
    processes_.push_back(memory.keep<Process>(cluster.name(i)));
}

void EtcdService::add_facts(std::span<const EtcdAnswer> answers, const EtcdCluster& cluster, Facts& into) {
  for (const auto& answer : answers) {
    const auto& member = cluster.name(answer.index);
    const auto claim = std::ranges::find(into.claims, member, &LeadershipClaim::member);
    const auto& vars = answer.vars.value;
    const auto& status = answer.status.value;
    if (claim == into.claims.end() || (!vars && !status)) continue;
    if (vars) {
      auto& run = processes_[answer.index]->run;
      if (vars->first_collection) run = std::to_string(*vars->first_collection);
      into.processes.push_back({.member = member, .asked = answer.asked, .run = run});
    }

    auto& quota = processes_[answer.index]->quota;
    if (answer.quota > 0) quota = answer.quota;
    if (status && status->size > 0)
      add_headroom(into, member, "quota", status->size, status->quota > 0 ? status->quota : quota);

    add_etcd_pending_work(member, answer, into);
    add_etcd_back_pressure(member, answer, into);
    const auto cluster_id = status ? fmt::format("{:x}", status->cluster_id) : "";
    // The cluster ID is a hash of the initial configuration, so a wiped cluster often has the same one.
    // A restore starts a new Raft log, but keeps the revision.
    if (claim->claim == Claim::leader && status) {
      into.histories.push_back({.member = member,
                                .identity = cluster_id,
                                .position = status->revision,
                                .portable = true,
                                .unit = "revision"});
    }

    // A member that is installing a snapshot or applying a backlog moves its two counters at different times.
    if (status && status->revision > 0 && status->applied > 0 && status->applied <= status->commit) {
      into.applied_states.push_back({.member = member,
                                     .lineage = cluster_id,
                                     .position = status->applied,
                                     .changes = status->revision});
    }
  }
}

EtcdRead etcd_linearizable_read(const wire::EtcdStatus& status) {
  if (!status.version.starts_with("3.4.")) return {"/v3/cluster/member/list", R"({"linearizable":true})"};
  // 3.4 lists its members locally. It checks the permission for a key only after the quorum has confirmed the
  // read.
  return {"/v3/kv/range", fmt::format(R"({{"key":"{}"}})", net::base64("quorumwatch/read-check"))};
}

EtcdWriter::EtcdWriter(const ProbeContext& context, net::HostPort to, std::shared_ptr<net::TlsContext> tls,
                       std::string username, Secret password, std::shared_ptr<Secret> token)
    : username_(std::move(username)),
      password_(std::move(password)),
      token_(std::move(token)),
      client_(context.net, context.clock, std::move(to), std::move(tls), {},
              {std::bind_front(&EtcdWriter::refusal_in, this)}) {}

Error EtcdWriter::refusal_in(const net::HttpReply& reply) const {
  const std::array secrets{password_, *token_};
  return wire::read_etcd_refusal(reply.status, mask_secrets(reply.body, secrets, 4096));
}

Task<Result<std::string>> EtcdWriter::post(std::string path, std::string body, SteadyTime deadline) {
  net::HttpRequest request("POST", std::move(path));
  request.body = std::move(body);
  request.headers.emplace_back("Content-Type", "application/json");
  if (!token_->empty()) request.headers.emplace_back("Authorization", token_->reveal());
  auto reply = co_await client_.exchange(std::move(request), deadline);
  if (!reply) {
    // The cluster may return with a shorter log, and would then hold requests with this token.
    *token_ = Secret();
    co_return std::unexpected(reply.error());
  }
  if (reply->status != 200) co_return std::unexpected(refusal_in(*reply));
  co_return std::move(reply->body);
}

Task<CheckResult> EtcdWriter::write(std::shared_ptr<EtcdWriter> self, SteadyTime deadline) {
  // Without a condition, the failure branch never runs. Its put still makes etcd commit the transaction, and
  // refuse it when the quota is reached.
  const auto transaction = fmt::format(R"({{"failure":[{{"request_put":{{"key":"{}"}}}}]}})",
                                       net::base64("quorumwatch/write-check"));
  auto written = co_await self->post("/v3/kv/txn", transaction, deadline);
  const auto status = written ? std::nullopt : codes::http_status(written.error());
  // A missing or outdated token.
  if (!self->username_.empty() && (status == 400U || status == 401U)) {
    *self->token_ = Secret();
    const auto login = co_await self->post(
        "/v3/auth/authenticate", wire::make_etcd_login(self->username_, self->password_.reveal()), deadline);
    auto token = login ? wire::parse_etcd_token(*login) : login;
    if (!token) co_return etcd_write_failure(token.error());
    *self->token_ = Secret(std::move(*token));
    written = co_await self->post("/v3/kv/txn", transaction, deadline);
  }
  co_return written ? CheckResult::succeeded() : etcd_write_failure(written.error());
}

}  // namespace qw::probes
