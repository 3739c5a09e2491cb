#include "daemon/app/commands/ok_to_stop.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ostream>
#include <sstream>
#include <thread>
#include <utility>

#include "daemon/app/commands/daemon_client.hpp"
#include "daemon/app/commands/inputs.hpp"
#include "daemon/app/host_aliases.hpp"
#include "daemon/app/stop_report.hpp"
#include "daemon/core/base/percent.hpp"
#include "daemon/core/model/risk_names.hpp"

namespace qw {
namespace {

constexpr Nanoseconds kStopRetryPause = std::chrono::seconds(2);
/// A manager such as Patroni changes the settings a few seconds after a member has returned.
constexpr Nanoseconds kPermanentAfter = std::chrono::seconds(30);

/// The daemon refuses a lab's address from another machine.
bool means_caller(const std::string& host) {
  return is_loopback_name(host) && !is_lab_address(host);
}

/// The name and addresses of this machine, if it is one of `hosts`.
HostSet describe_caller(const std::vector<std::string>& hosts, const probes::OwnNames& own) {
  const auto names = names_of_machine(own);
  bool is_requested = false;
  for (const auto& host : hosts) {
    const auto name = normalise_host(host);
    is_requested = is_requested || means_caller(name) || names.contains(name);
  }
  return is_requested && names.size() <= kMaxCallerNames ? names : HostSet();
}

void warn_of_broad_waivers(const Flags& flags, std::ostream& err) {
  for (const auto& waiver : flags.accepted) {
    if (risk::is_named_in(waiver)) continue;
    err << fmt::format(
        "quorumwatch: caution: --accept={} names no known risk. A waiver for a whole target or scope also "
        "allows a certain outage; use --accept=TARGET:RISK\n",
        sanitize(waiver));
  }
}

std::expected<StopReport, int> fetch_stop_report(const Flags& flags, const HostSet& caller,
                                                 std::ostream& err) {
  std::vector<std::string> parameters;
  for (const auto& host : flags.hosts) parameters.push_back("host=" + percent_encode(host));
  for (const auto& name : caller) parameters.push_back("caller=" + percent_encode(name));
  for (const auto& risk : flags.accepted) parameters.push_back("accept=" + percent_encode(risk));
  const auto response = query_daemon(flags, fmt::format("/api/v1/ok-to-stop?{}", fmt::join(parameters, "&")),
                                     err, kMaxStopCheckWait + kDaemonTimeout, {200, 409, 503});
  if (!response) return std::unexpected(response.error());
  auto report = StopReport::parse(response->body);
  if (report) return std::move(*report);
  err << fmt::format("quorumwatch: {}: unexpected response: {}\n", response->url, report.error().message());
  return std::unexpected(1);
}

bool has_permanent_risk(const StopReport& report) {
  return std::ranges::any_of(report.clusters, [](const auto& cluster) { return cluster.second.permanent; });
}

}  // namespace

int ok_to_stop_command(const Flags& flags, std::ostream& out, std::ostream& err) {
  if (const auto valid = validate_stop_hosts(flags.hosts); !valid) {
    err << "quorumwatch: " << valid.error().message() << '\n';
    return kBadUsage;
  }
  const SystemClock clock;
  const auto began = clock.steady();
  const auto caller = describe_caller(flags.hosts, probes::own_names(began));
  if (caller.empty() && std::ranges::any_of(flags.hosts, means_caller)) {
    err << "quorumwatch: cannot tell which machine a loopback name means here; use the name of the host or "
           "node\n";
    return kBadUsage;
  }
  warn_of_broad_waivers(flags, err);
  auto permanent_since = began;
  for (bool is_first = true;; is_first = false) {
    std::ostringstream error;
    const auto report = fetch_stop_report(flags, caller, error);
    constexpr std::array kExitCodes{0, 1, 3};
    const int code = report ? kExitCodes.at(std::to_underlying(report->answer())) : report.error();
    const auto now = clock.steady();
    if (!report || !has_permanent_risk(*report)) permanent_since = now;

    const bool has_time = flags.wait && now - began + kStopRetryPause < *flags.wait;
    if (code == 0 || code == kBadUsage || !has_time || now - permanent_since >= kPermanentAfter) {
      err << error.str();
      if (report) out << (flags.json ? report->json() + "\n" : report->text());
      return code;
    }
    if (is_first)
      err << "Waiting. The current answer is:\n" << (report ? report->text() : error.str()) << '\n';
    std::this_thread::sleep_for(kStopRetryPause);
  }
}

}  // namespace qw
