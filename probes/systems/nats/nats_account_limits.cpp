#include "probes/systems/nats/nats_account_limits.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <set>
#include <utility>

#include "daemon/core/base/name_some.hpp"
#include "probes/common/service/check_result.hpp"

namespace qw::probes {
namespace {

/// The server sorts up to 10,000 closed connections for each request.
constexpr Nanoseconds kClosedConnectionsInterval = std::chrono::seconds(30);
/// Clients reconnect every few seconds. This is shorter than the alert's wait, so one burst raises no alert.
constexpr Nanoseconds kRecentRefusal = std::chrono::seconds(20);

/// The server rejects a message that does not fit, so the account's usage stops just below its limit. A
/// stream with `max_bytes` has reserved its space, and a stream without `replicas` was listed without its
/// settings.
bool exceeds_account_storage(const wire::NatsStream& stream) {
  const auto& [used, limit] = stream.account_storage;
  if (limit == 0 || stream.max_bytes > 0 || stream.replicas == 0) return false;
  const auto average_message = stream.bytes / std::max<std::uint64_t>(stream.messages, 1);
  const auto margin = std::max(average_message * stream.replicas, std::min<std::uint64_t>(limit / 100, 1024));
  return used >= limit || limit - used < margin;
}

void add_full_accounts(const Answer<NatsState>& answer, Facts& into) {
  std::set<std::string> accounts;
  for (const auto& stream : answer.state.jetstream.streams) {
    if (answer.state.leads(stream.group) && exceeds_account_storage(stream)) accounts.insert(stream.account);
  }
  if (accounts.empty()) return;
  into.service.push_back(reported_refusal(
      answer.member, answer.times, Operation::write, /*essential=*/false,
      "accounts at their JetStream storage limit reject new messages: " + name_some(accounts)));
  into.service.back().limited = true;
}

}  // namespace

NatsAccountLimits::NatsAccountLimits(const Clock& clock, std::string path)
    : clock_(&clock), path_(std::move(path)) {}

Task<void> NatsAccountLimits::update(const NatsRound& round, Facts& into, SteadyTime deadline) {
  for (const auto& answer : round.answers) {
    // The global account has no limits of its own.
    if (!answer.state.jetstream.has_named_accounts) continue;
    add_full_accounts(answer, into);
    co_await check_connections(round.clients.at(answer.member), into, deadline);
    closed_connections_.add_gap(answer.member, into.warnings);
  }
}

/// The server does not report an account's `max_connections`, but it records why it has closed a connection.
Task<void> NatsAccountLimits::check_connections(HttpMember* server, Facts& into, SteadyTime deadline) {
  const auto now = clock_->steady();
  auto& next_request = next_request_[server->name()];
  if (now < next_request || now >= deadline) co_return;
  // With `auth`, the page would name the account, but also the users' tokens.
  const auto reply = co_await server->get(path_ + "/connz?state=closed&sort=stop&limit=128",
                                          &wire::parse_nats_account_refusal, deadline);
  closed_connections_.observe(server->name(), reply);
  if (!reply || reply->value.ago.value_or(Nanoseconds::max()) > kRecentRefusal) {
    next_request = now + (closed_connections_.is_denied(server->name()) ? OptionalPart::kDeniedPause
                                                                        : kClosedConnectionsInterval);
    co_return;
  }
  into.service.push_back(
      reported_refusal(server->name(), reply->times, Operation::read, /*essential=*/false,
                       "new connections of an account fail: its max_connections is reached"));
  into.service.back().limited = true;
  // The server counts no accepted connections for an account, so it never shows the end.
  into.service.back().ended_by = "connections of an account";
}

}  // namespace qw::probes
