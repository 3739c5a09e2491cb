// Measures how many servers of each HAProxy backend are usable, how even their load is, and which one HAProxy
// treats as the leader. Reads the CSV statistics from the page or a socket (permissions: kHaproxy.asks).
// Cannot see sessions that an old process keeps after a reload.
#include <fmt/format.h>

#include "daemon/core/base/typed_text.hpp"
#include "daemon/core/model/warnings.hpp"
#include "daemon/core/net/url.hpp"
#include "probes/common/bookmarks.hpp"
#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/connections/http_member.hpp"
#include "probes/common/connections/local.hpp"
#include "probes/common/members/member_probe.hpp"
#include "probes/common/runbook_variables.hpp"
#include "probes/signals/backends/backend_metrics.hpp"
#include "probes/systems/haproxy/haproxy_backends.hpp"

namespace qw::probes {
namespace {

constexpr std::size_t kMaxBackends = 2000;
constexpr Nanoseconds kRetryTooLargeAfter = std::chrono::minutes(1);

struct HaproxyOptions {
  std::vector<std::string> members;
  std::string path = "/stats";
  config::TlsOptions tls;
  Login login;
  BackendExpectations expected;
  Nanoseconds check_interval = std::chrono::seconds(3);
};

/// One proxy, by its page or its socket.
struct HaproxyClient {
  std::string path;
  std::optional<HttpMember> page;

  const std::string& name() const { return page ? page->name() : path; }
  void forget_timing() {
    if (page) page->forget_timing();
  }
  void add_timing(Facts& into) const {
    if (page) page->add_timing(into);
  }
};

bool is_socket(std::string_view member) {
  return member.starts_with('/') || member.starts_with("unix:");
}

/// The path is used verbatim, because HAProxy's default, /haproxy?stats, has a query.
Result<net::Url> page_of(std::string_view member) {
  const auto scheme = member.find("://");
  const auto top = member.substr(0, member.find('/', scheme == std::string_view::npos ? 0 : scheme + 3));
  auto url =
      net::Url::parse(scheme == std::string_view::npos ? "http://" + std::string(top) : std::string(top));
  if (url) url->path = member.substr(top.size());
  return url;
}

class Haproxy final : public MemberProbe<HaproxyClient, wire::HaproxyStats> {
 public:
  Haproxy(const ProbeContext& context, std::deque<HaproxyClient> members, HaproxyOptions options)
      : MemberProbe(context.clock, std::move(members)),
        context_(context),
        options_(std::move(options)),
        capacities_(context, "backends") {}

 private:
  using ProxyAnswer = Answer<wire::HaproxyStats>;

  /// A proxy whose statistics are too large has responded, but without backends.
  Task<Result<ProxyAnswer>> query_member(HaproxyClient& proxy, bool /*is_confirmation*/,
                                         SteadyTime deadline) override {
    const auto sent = clock().steady();
    const auto refused = too_large_.find(proxy.name());
    if (refused != too_large_.end() && sent < refused->second) {
      const auto alive = co_await check_alive(proxy, deadline);
      if (!alive) co_return std::unexpected(alive.error());
      co_return ProxyAnswer{proxy.name(), {sent, clock().steady()}, {}};
    }
    too_large_.erase(proxy.name());
    auto answer = co_await fetch_stats(proxy, deadline);
    if (answer || answer.error().kind() != ErrorKind::too_large) co_return answer;
    too_large_[proxy.name()] = sent + kRetryTooLargeAfter;
    co_return ProxyAnswer{proxy.name(), {sent, clock().steady()}, {}};
  }

  Task<Result<void>> check_alive(HaproxyClient& proxy, SteadyTime deadline) {
    if (!proxy.page) {
      const auto info = co_await query_socket(context_, proxy.path, "show info\n", nullptr, deadline);
      co_return info ? Result<void>() : std::unexpected(info.error());
    }
    const auto reply = co_await proxy.page->exchange(net::HttpRequest("HEAD", proxy.path), deadline);
    proxy.page->close();
    co_return reply ? Result<void>() : std::unexpected(reply.error());
  }

  Task<Result<ProxyAnswer>> fetch_stats(HaproxyClient& proxy, SteadyTime deadline) {
    if (proxy.page) {
      auto response = co_await proxy.page->get(proxy.path, &wire::parse_haproxy_stats, deadline);
      // An open connection would keep the old process alive and responding after a reload.
      proxy.page->close();
      if (!response) co_return std::unexpected(response.error());
      co_return ProxyAnswer{proxy.name(), response->times, std::move(response->value)};
    }
    const auto sent = clock().steady();
    auto csv = co_await query_socket(context_, proxy.path, "show stat\n", nullptr, deadline);
    if (!csv) co_return std::unexpected(csv.error());
    auto stats =
        co_await read_reply<wire::HaproxyStats>(context_.pool, std::move(*csv), &wire::parse_haproxy_stats);
    if (!stats) co_return std::unexpected(stats.error());
    co_return ProxyAnswer{proxy.name(), {sent, clock().steady()}, std::move(*stats)};
  }

  /// Otherwise, a restart of the daemon would end the alerts about servers that are still down.
  Task<void> add_history(Facts& facts) override {
    co_await capacities_.load();
    if (!capacities_.is_loaded()) co_return;
    remember_capacities(facts, capacities_.values());
    capacities_.save(facts);
  }

  void finish(Facts& facts, bool is_confirmation) override {
    facts.clocks.clear();  // a Date header is that of a web server in front of the proxy
    if (is_confirmation) facts.backends.clear();
    // Statistics from a socket do not count as a response if they list no backend.
    if (!is_confirmation && facts.round_trips.empty() && facts.backends.empty()) facts.responded.clear();
  }

  async::WorkerPool* worker_for(std::span<const ProxyAnswer> answers) const override {
    constexpr std::size_t kManyRows = 2000;
    std::size_t rows = 0;
    for (const auto& answer : answers) {
      rows += answer.state.size();
      for (auto backend = answer.state.begin(); backend != answer.state.end() && rows <= kManyRows; ++backend)
        rows += backend->second.servers.size();
    }
    return rows > kManyRows ? context_.pool : nullptr;
  }

  Facts read(std::span<const ProxyAnswer> answers) override {
    Facts facts;
    for (const auto& answer : answers) add_backends(answer, facts);
    facts.traits = {.settling = fall_ * options_.check_interval, .shows_causes = false};
    return facts;
  }

  void add_backends(const ProxyAnswer& answer, Facts& facts) {
    const auto warn = [&](GapReason reason, std::string text) {
      facts.warnings.push_back(gap(GapPart::backends, reason, std::move(text), answer.member));
    };
    if (too_large_.contains(answer.member)) {
      warn(GapReason::limit,
           "the backends are not monitored because the statistics exceed 16 MiB or 100,000 lines: use a "
           "statistics page that `stats scope` limits to fewer backends");
      facts.backends.push_back({answer.member, answer.times, "", BackendExpectation::ignore});
      return;
    }

    std::size_t unlisted = 0, ignored = 0;
    bool lacks_algorithm = false;
    for (const auto& [name, backend] : answer.state) {
      const auto expect = options_.expected.of(name);
      if (expect == BackendExpectation::ignore) {
        // Reachability is derived from the backends, so one must be listed.
        if (ignored++ == 0) facts.backends.push_back({answer.member, answer.times, name, expect});
        continue;
      }
      if (!options_.expected.by_name.contains(name) && ++unlisted > kMaxBackends) continue;
      facts.backends.push_back({answer.member, answer.times, name, expect, balancing_of(backend),
                                backend.used, servers_of(backend)});
      if (expect == BackendExpectation::one_up) add_claims(answer, name, facts);
      lacks_algorithm = lacks_algorithm || (expect != BackendExpectation::one_up &&
                                            backend.servers.size() > 1 && backend.algorithm.empty());
    }

    for (const auto& [name, expect] : options_.expected.by_name) {
      if (expect != BackendExpectation::ignore && !answer.state.contains(name))
        warn(GapReason::missing,
             "HAProxy reports no backend " + name + ": check 'backends' and HAProxy's `stats scope`");
    }
    if (lacks_algorithm)
      facts.warnings.push_back(
          hint("load imbalance cannot be evaluated because HAProxy does not report its balancing algorithm: "
               "set `stats show-legends`, or `level operator` on the socket",
               answer.member));
    if (unlisted > kMaxBackends)
      warn(GapReason::limit,
           "only 2,000 backends are monitored in addition to those named in 'backends': name or ignore the "
           "others there");
  }

  /// The health checks test whether a server is the leader. Each proxy has its own view.
  void add_claims(const ProxyAnswer& answer, const std::string& name, Facts& facts) {
    using enum wire::HaproxyServer::State;
    const auto& servers = answer.state.at(name).servers;
    const bool any_up =
        std::ranges::any_of(servers, [](const auto& server) { return server.state == up && !server.backup; });
    bool chosen = any_up;

    for (const auto& server : servers) {
      auto claim = Claim::not_leader;
      if (server.state == unknown || server.state == unchecked) {
        claim = Claim::unknown;
      } else if ((server.state == up && !server.backup) ||
                 (server.is_usable() && !std::exchange(chosen, true))) {
        claim = Claim::leader;
      }
      if (server.state == unchecked)
        facts.warnings.push_back(
            gap(GapPart::leadership, GapReason::unsupported,
                "the servers in backend " + name + " have no `check`, so HAProxy cannot identify the leader",
                answer.member));
      facts.claims.push_back({.member = server.name,
                              .asked = answer.times,
                              .claim = claim,
                              .tenure = {{}, {}, server.address.empty() ? server.name : server.address},
                              .follows = {},
                              .names_leader = true,
                              .votes = false,
                              .scope = size() > 1 ? name + " at " + answer.member : name});
      fall_ = std::max(fall_, static_cast<int>(std::min<std::uint64_t>(server.fall, 100)));
    }
  }

  ProbeContext context_;
  HaproxyOptions options_;
  std::map<std::string, SteadyTime> too_large_;  ///< by member: when to request its statistics again
  int fall_ = 1;                                 ///< the most checks that must fail before a server is down
  Bookmarks capacities_;
};

Result<std::unique_ptr<Probe>> make_haproxy(const ProbeContext& context, const HaproxyOptions& options) {
  const auto tls = ProbeContext::tls(options.tls);
  if (!tls) return std::unexpected(tls.error());
  std::deque<HaproxyClient> members;
  for (const auto& member : options.members) {
    if (is_socket(member)) {
      const auto path = member.substr(member.starts_with('/') ? 0 : member.starts_with("unix://") ? 7 : 5);
      members.push_back({path, std::nullopt});
    } else if (const auto url = page_of(member)) {
      const auto path = url->path.empty() ? options.path : url->path;
      members.push_back(
          {path.contains(";csv") ? path : path + ";csv",
           HttpMember(context, url->to, member.starts_with("http://") ? nullptr : *tls,
                      HttpMember::Token::basic(options.login.username, options.login.password.value))});
    }
  }
  return std::make_unique<Haproxy>(context, std::move(members), options);
}

Result<std::string> check_proxy(const std::string& member) {
  if (is_socket(member)) return member;
  if (member.find_first_of(" \r\n") != std::string::npos)
    return fail(ErrorKind::config, "a URL must not contain spaces");
  if (const auto url = page_of(member); !url) return std::unexpected(url.error());
  return member;
}

ProbeMaker read_haproxy(config::Fields& fields) {
  HaproxyOptions options;
  const bool found = fields.addresses(
      "members", &options.members, {.canonical = &check_proxy},
      "For each proxy, the URL of its statistics page, its host:port, or the path of its stats socket.");
  fields.check("members", found || !options.members.empty(), "needs at least one address");
  fields.optional("path", &options.path, "The `stats uri`, for members that do not specify a path.");
  fields.check("path", options.path.starts_with('/') && check_proxy("host" + options.path),
               "must start with '/' and contain no spaces");
  config::watched_tls_fields(fields, options.tls);
  for (const auto& member : options.members) {
    if (const auto good = check_proxy(member); !good)
      fields.check("members", false, quote_typed(member) + ": " + good.error().message());
    options.tls.enabled |= member.starts_with("https://");
  }
  options.login = read_login(fields, "User name from `stats auth`.");
  options.expected = read_backend_expectations(fields);
  fields.optional("check_interval", &options.check_interval,
                  "The longest `inter` among the `one_up` backends, which the statistics do not include. Two "
                  "servers that are both up for longer than `fall` times this value count as two leaders.");
  fields.check("check_interval", options.check_interval <= std::chrono::hours(1), "must be at most 1h");
  return with_certificates(options.tls,
                           [options](const ProbeContext& context) { return make_haproxy(context, options); });
}

constexpr KnownProgram kHaproxyPrograms[] = {
    {.program = "haproxy",
     .advice = "Add `members`: the URL of the `stats uri`, or the path of the `stats socket`."},
};

void add_haproxy_variables(RunbookVariables& variables) {
  add_curl(variables, "CURL");
  const std::string_view scheme = variables.uses_tls() ? "https://" : "http://";
  const std::uint16_t port = variables.uses_tls() ? 443 : 80;
  std::string urls;
  for (const auto& address : variables.addresses("members", port)) {
    std::string path(variables.value("path", "/stats"));
    for (const auto& member : variables.values("members")) {
      const auto page = page_of(member);
      if (page && !page->path.empty() && variables.address_of(member, port) == std::vector{address})
        path = page->path;
    }
    if (!path.contains(' '))
      urls += fmt::format("{}{}{}{}", urls.empty() ? "" : " ", scheme, address.print(), path);
  }
  variables.add("HAPROXY_URLS", urls);
}

}  // namespace

extern const ProbeKind kHaproxy;
const ProbeKind kHaproxy{
    .system = "haproxy",
    .summary = "HAProxy 2 and 3, probed through the statistics page or stats socket",
    .asks =
        "CSV statistics, from the statistics page (with `stats show-legends`) or from `show stat` on a "
        "socket (level user; level operator for load imbalance).",
    .metrics = signals::kBackendFamilies,
    .read = read_haproxy,
    .programs = kHaproxyPrograms,
    .runbook_variables = add_haproxy_variables,
};

}  // namespace qw::probes
