// Measures the holder of each Lease, how often and why it changes, and the time since its renewal.
// Queries every API server for its version, and one of them for the Leases (RBAC: get on each).
// Cannot see whether a former holder keeps working, which needs a target of the system `application`.
#include <fmt/format.h>

#include <cstdlib>

#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/http_date.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/base/typed_text.hpp"
#include "daemon/core/net/usual_mistakes.hpp"
#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/connections/http_member.hpp"
#include "probes/common/locks/locks.hpp"
#include "probes/common/members/member_probe.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/systems/kubernetes/wire/kubernetes_reply.hpp"

namespace qw::probes {
namespace {

constexpr std::uint16_t kKubernetesPort = 6443;
constexpr std::string_view kServiceAccount = "/var/run/secrets/kubernetes.io/serviceaccount";

Grant grant_of(const wire::KubernetesLease& lease, const std::string& keeper, const net::HttpReply& reply) {
  Grant grant{.scope = {},
              .member = keeper,
              .asked = {reply.sent, reply.received},
              .holder = lease.holder,
              .token = lease.transitions,
              .lineage = lease.uid,
              .token_counts = true,
              .ttl = lease.duration,
              .renewed = lease.renewed,
              .released = lease.holder.empty()};
  if (!grant.released)
    grant.tenure =
        fmt::format("{}/{}", lease.holder, lease.acquired.value_or(WallTime()).time_since_epoch().count());
  grant.handing_over = !lease.preferred_holder.empty() && lease.preferred_holder != lease.holder;
  if (const auto now = parse_http_date(reply.date); now && lease.renewed) grant.age = *now - *lease.renewed;
  return grant;
}

class Leases final : public LockStore {
 public:
  explicit Leases(HttpMember& keeper) : keeper_(keeper) {}

  Task<Result<Grant>> read(std::string name, SteadyTime deadline) override {
    const auto parts = split(name, '/');
    net::HttpRequest request(
        "GET", fmt::format("/apis/coordination.k8s.io/v1/namespaces/{}/leases/{}", parts[0], parts[1]));
    const auto reply = co_await keeper_.exchange(std::move(request), deadline);
    if (!reply) co_return std::unexpected(reply.error());
    if (reply->status == 403 && reply->body.contains("system:anonymous"))
      co_return std::unexpected(net::with_missing_login_fix(
          {ErrorKind::rejected, "anonymous requests cannot read this Lease", codes::http(403)},
          net::kTokenKeys));
    if (reply->status == 403)
      co_return fail(ErrorKind::rejected, "the account lacks a Role with 'get' on this Lease",
                     codes::http(403));
    if (reply->status == 404)
      co_return fail(ErrorKind::config,
                     "the Lease does not exist: check the name with `kubectl get leases -A`",
                     codes::http(404));
    if (reply->status != 200) co_return std::unexpected(keeper_.refusal_in(*reply));
    const auto lease = wire::parse_kubernetes_lease(reply->body);
    if (!lease) co_return std::unexpected(lease.error());
    co_return grant_of(*lease, keeper_.name(), *reply);
  }

 private:
  HttpMember& keeper_;
};

/// The state of an API server is its version.
class Kubernetes final : public MemberProbe<HttpMember, std::string> {
 public:
  Kubernetes(const ProbeContext& context, std::deque<HttpMember> members, LockOptions leases,
             bool uses_service)
      : MemberProbe(context.clock, std::move(members)),
        leases_(context.memory.keep<Locks>("", context, std::move(leases))),
        uses_service_(uses_service) {}

 private:
  Task<Result<Answer<std::string>>> query_member(HttpMember& member, bool /*is_confirmation*/,
                                                 SteadyTime deadline) override {
    auto version = co_await member.get("/version", &wire::parse_kubernetes_version, deadline);
    if (!version) co_return std::unexpected(version.error());
    co_return Answer<std::string>{member.name(), version->times, std::move(version->value)};
  }
  Facts read(std::span<const Answer<std::string>> /*answers*/) override { return {}; }

  /// An API address often leads to several machines, so its Date header is not from one clock.
  void finish(Facts& facts, bool /*is_confirmation*/) override {
    facts.clocks.clear();
    // The Service's address belongs to no host.
    facts.traits.managed_service = uses_service_;
  }

  bool queries_cluster() const override { return true; }
  Task<void> query_cluster(std::span<const Answer<std::string>> answers, Facts& into,
                           SteadyTime deadline) override {
    Leases store(client_of(answers[keeper_ % answers.size()]));
    co_await leases_->query(store, clock(), into, deadline);
    // A server that has lost its etcd still reports its version, so try the next one.
    if (into.grants.empty()) ++keeper_;
  }

  std::shared_ptr<Locks> leases_;
  bool uses_service_;
  std::size_t keeper_ = 0;
};

void check_leases(config::Fields& fields, const std::vector<std::string>& leases) {
  const auto is_name = [](std::string_view name) {
    return !name.empty() && is_alphanumeric(name[0]) &&
           std::ranges::all_of(name, [](char c) { return is_alphanumeric(c) || c == '-' || c == '.'; });
  };
  fields.check("leases", !leases.empty(), "needs at least one namespace/name");
  for (const auto& lease : leases) {
    const auto parts = split(lease, '/');
    fields.check("leases", !lease.starts_with("kube-node-lease/"),
                 "Leases in kube-node-lease are node heartbeats, not leader elections: list the Leases of "
                 "controllers");
    fields.check("leases", parts.size() == 2 && std::ranges::all_of(parts, is_name),
                 fmt::format("{}: expected namespace/name", quote_typed(lease)));
  }
  check_lock_names(fields, "leases", leases);
}

/// The Pod's token is sent only to the in-cluster API server, never to configured members.
void use_own_api(config::Fields& fields, Access& access, config::SecretFile& token) {
  const char* const host = std::getenv("KUBERNETES_SERVICE_HOST");
  const char* const port = std::getenv("KUBERNETES_SERVICE_PORT");
  fields.check("members", host != nullptr || !fields.has_environment(),
               "is required outside a Pod: list the API servers");
  if (host == nullptr) return;
  access.members = {
      {.host = host, .port = static_cast<std::uint16_t>(parse_uint64(port ? port : "").value_or(443))}};
  access.tls.enabled = true;
  if (access.tls.ca_file.value.empty())
    fields.assume("tls", &access.tls.ca_file, fmt::format("{}/ca.crt", kServiceAccount));
  if (token.source.empty()) fields.assume("token_file", &token, fmt::format("{}/token", kServiceAccount));
}

ProbeMaker read_kubernetes(config::Fields& fields) {
  auto access =
      read_http_access(fields, kKubernetesPort,
                       "The API servers, with `https://` or `tls`. The default port is 6443. If omitted in a "
                       "Pod, the in-cluster API server is queried with the Pod's service account.",
                       false);
  config::SecretFile token;
  fields.optional("token_file", &token, "Token of an account with `get` permission on the Leases.");
  LockOptions leases;
  fields.required("leases", &leases.names,
                  "Leader election Leases, as namespace/name. Each Lease is a scope.");
  check_leases(fields, leases.names);
  const bool uses_service = access.members.empty() && !access.found;
  if (uses_service) use_own_api(fields, access, token);
  const auto make = [access, token, leases,
                     uses_service](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    auto members = HttpMember::make(context, access, HttpMember::Token::bearer(token.value));
    if (!members) return std::unexpected(members.error());
    return std::make_unique<Kubernetes>(context, std::move(*members), leases, uses_service);
  };
  return with_certificates(access.tls, make);
}

constexpr const MetricFamily* kKubernetesFamilies[]{&kLockUnreadable};

constexpr KnownProgram kKubernetesPrograms[] = {
    {.program = "kube-apiserver",
     .listens_on = 6443,
     .probe_port = 6443,
     .advice = "Add `tls`, `token_file` and `leases`. See `quorumwatch probes kubernetes`."},
};

void add_kubernetes_variables(RunbookVariables& variables) {
  auto lease = variables.label("scope");
  if (lease.empty() && variables.values("leases").size() == 1) lease = variables.value("leases");
  const auto slash = lease.find('/');
  variables.add("LEASE_NAMESPACE", lease.substr(0, slash));
  variables.add("LEASE", lease.substr(slash + 1));
}

}  // namespace

extern const ProbeKind kKubernetes;
const ProbeKind kKubernetes{
    .system = "kubernetes",
    .summary = "Kubernetes Leases that controllers use for leader election",
    .asks =
        "GET /version on every API server, and GET of each Lease on one API server (RBAC: get on these "
        "Leases).",
    .metrics = kKubernetesFamilies,
    .read = read_kubernetes,
    .programs = kKubernetesPrograms,
    .runbook_variables = add_kubernetes_variables,
};

}  // namespace qw::probes
