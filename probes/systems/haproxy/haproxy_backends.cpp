#include "probes/systems/haproxy/haproxy_backends.hpp"

#include "daemon/core/base/percent.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::probes {
namespace {

ServerHealth health_of(wire::HaproxyServer::State state) {
  using State = wire::HaproxyServer::State;
  switch (state) {
    case State::up:
      return ServerHealth::up;
    case State::failing:
      return ServerHealth::failing;
    case State::unchecked:
      return ServerHealth::unchecked;
    case State::down:
      return ServerHealth::down;
    case State::off:
      return ServerHealth::disabled;
    case State::unresolved:
      return ServerHealth::unresolved;
    case State::unknown:
      break;
  }
  return ServerHealth::unknown;
}

BackendExpectation expectation_named(std::string_view word) {
  if (word == "one_up") return BackendExpectation::one_up;
  if (word == "all_up") return BackendExpectation::all_up;
  return word == "ignore" ? BackendExpectation::ignore : BackendExpectation::automatic;
}

void read_backend_entry(config::Fields& fields, BackendExpectations& into) {
  std::optional<std::string> name, match;
  std::string word = "all_up";
  fields.optional("name", &name, "Backend name, as in haproxy.cfg. Set either this or `match`.");
  fields.optional("match", &match,
                  "Regular expression (RE2) that matches whole backend names. A `name` takes precedence, "
                  "then the first match.");
  fields.optional("expect", config::Choice{&word, {"one_up", "all_up", "automatic", "ignore"}},
                  "Which servers should be up. `one_up`: only the leader passes the health "
                  "check, and the backend is a scope. `all_up`: every enabled server. "
                  "`automatic`: the highest number of servers seen up at the same time. "
                  "`ignore`: the backend has no metrics and raises no alert.");
  fields.check("name", name || match, "is missing: set 'name' or 'match'");
  fields.check("match", !name || !match, "cannot be combined with 'name': use two entries");
  if (name)
    fields.check("name", into.by_name.emplace(*name, expectation_named(word)).second, "is listed twice");
  if (!match) return;
  fields.check("match", !match->starts_with('*'), "is a regular expression, not a glob; write '.*' for '*'");
  if (auto pattern = Pattern::compile(*match)) {
    into.by_pattern.emplace_back(std::move(*pattern), expectation_named(word));
  } else {
    fields.check("match", false, pattern.error().message());
  }
}

std::string key_of(std::string_view member, std::string_view backend) {
  return percent_encode(member, ":") + '/' + percent_encode(backend);
}

}  // namespace

BackendExpectation BackendExpectations::of(const std::string& backend) const {
  if (const auto listed = by_name.find(backend); listed != by_name.end()) return listed->second;
  for (const auto& [pattern, expect] : by_pattern) {
    if (pattern.matches(backend)) return expect;
  }
  return BackendExpectation::automatic;
}

BackendExpectations read_backend_expectations(config::Fields& fields) {
  BackendExpectations out;
  fields.list("backends", "Expectations for individual backends. Unlisted backends use `automatic`.",
              [&out](config::Fields& entry) { read_backend_entry(entry, out); });
  return out;
}

Balancing balancing_of(const wire::HaproxyBackend& backend) {
  if (backend.algorithm.empty()) return Balancing::unknown;
  if (backend.algorithm == "roundrobin" || backend.algorithm == "static-rr") return Balancing::selections;
  // leastconn selects the faster server more often, and a cookie brings sessions back without a selection.
  return backend.algorithm == "leastconn" && !backend.sticky ? Balancing::sessions : Balancing::nothing;
}

std::vector<BackendServer> servers_of(const wire::HaproxyBackend& backend) {
  std::vector<BackendServer> out;
  out.reserve(backend.servers.size());
  for (const auto& server : backend.servers)
    out.push_back({.health = health_of(server.state),
                   .name = server.name,
                   .address = server.address,
                   .backup = server.backup,
                   .warming = server.warming,
                   .weight = server.weight,
                   .sessions = server.sessions,
                   .chosen = server.chosen,
                   .answers = server.answers,
                   .failures = server.failures,
                   .undecided = server.undecided});
  return out;
}

void remember_capacities(Facts& facts, std::map<std::string, std::string>& stored) {
  auto before = std::exchange(stored, {});
  for (const auto& failed : facts.unanswered) {
    const auto prefix = key_of(failed.member, "");
    for (auto at = before.lower_bound(prefix); at != before.end() && at->first.starts_with(prefix); ++at)
      stored.insert(*at);
  }
  for (auto& backend : facts.backends) {
    auto key = key_of(backend.member, backend.name);
    const auto known = before.find(key);
    backend.used |= known != before.end();
    if (!backend.used || backend.expect != BackendExpectation::automatic) continue;
    const auto most_up = known == before.end() ? 0 : parse_uint64(known->second).value_or(0);
    backend.most_up = backend.most_up_since(static_cast<std::uint32_t>(most_up));
    stored.emplace(std::move(key), std::to_string(backend.most_up));
  }
}

}  // namespace qw::probes
