// Measures this machine itself: its clock as the kernel and chronyd see it, its steps and suspensions, and
// how much TCP has to send again to each peer. Asks the kernel (adjtimex without a change, sock_diag) and
// chronyd on loopback where one answers; no permission needed. Cannot see connections of other network
// namespaces, nor what was sent on a connection before the first round.
#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "daemon/core/base/node_name.hpp"
#include "probes/host/host_kernel_clock.hpp"
#include "probes/host/host_storage.hpp"
#include "probes/host/retransmits.hpp"
#include "probes/network/clocks/clocks_member.hpp"
#include "probes/probe.hpp"

namespace qw::probes {
namespace {

constexpr MetricFamily kSourceUp{
    .name = "quorumwatch_host_source_up",
    .type = MetricType::gauge,
    .help = "Whether a local data source (kernel_clock, tcp or chrony) responded to the last query.",
    .labels = "source"};

/// The only member of such a target.
std::string host_member() {
  return node_name().empty() ? "localhost" : node_name();
}
constexpr std::uint64_t kMostPeers = 1000;
constexpr std::uint16_t kChronyPort = 323;
/// For each look the kernel walks over the table of all sockets, some 3 ms on a large machine. Nothing is
/// lost in between: what a connection has sent is counted later, and of one that closes the kernel tells
/// itself.
constexpr Nanoseconds kLookAtSockets = std::chrono::seconds(30);
/// A round that begins a little earlier than on its grid is in time, too.
constexpr Nanoseconds kEarly = std::chrono::milliseconds(500);
/// On the same machine an answer takes less, and a firewall that swallows the question must not cost a round.
constexpr Nanoseconds kChronyPatience = std::chrono::milliseconds(300);

/// A chronyd that starts with this daemon is found in its first rounds, and a later one within this time.
constexpr std::uint64_t kFirstChronyTries = 6;
constexpr Nanoseconds kLookForChrony = std::chrono::seconds(30);

struct Options {
  std::uint64_t peers = RetransmitsLedger::Limits().lines;
  std::string chrony = "127.0.0.1";
};

class Host final : public Probe {
 public:
  Host(const ProbeContext& context, const Options& options, net::HostPort chrony)
      : clock_(context.clock),
        chrony_(make_chrony_member(context, chrony_at(std::move(chrony)))),
        retransmits_(context.net.executor(), context.clock, {.lines = options.peers},
                     context.port_systems != nullptr ? *context.port_systems : kNoPorts),
        storage_(context.memory.keep<HostStorage>("", context)) {}

  Task<Result<Facts>> ask(Question /*question*/, SteadyTime deadline) override {
    Facts facts;
    facts.traits.own_host = node_name();
    facts.local_clocks.push_back(read_local_clocks());
    facts.responded.push_back({host_member()});
    read_clock(facts);
    co_await ask_chrony(facts, deadline);
    co_await look_at_sockets(facts, deadline);
    retransmits_.append_readings(facts.readings);
    co_await storage_->add_readings(facts, deadline);
    for (auto& disk : facts.headroom) disk.member = host_member();
    co_return facts;
  }

 private:
  void read_clock(Facts& facts) {
    const RequestTimes asked{.sent = clock_.steady(), .received = {}};
    auto state = read_kernel_clock(host_member(), clock_);
    note(facts, "kernel_clock", state.has_value());
    if (state) {
      facts.clock_states.push_back(std::move(*state));
    } else {
      miss(facts, asked, state.error());
    }
  }

  /// Most machines without chronyd have another way to keep their time: one that never answered is no news,
  /// but one that answers no more is.
  Task<void> ask_chrony(Facts& facts, SteadyTime deadline) {
    const auto now = clock_.steady();
    if (now < ask_chrony_from_) {
      note(facts, "chrony", false);
      co_return;
    }
    auto told = co_await chrony_->ask(std::min(deadline, now + kChronyPatience));
    const bool up = !told.clock_states.empty();
    note(facts, "chrony", up);
    if (up || chrony_answered_) facts.append(std::move(told));
    chrony_answered_ = chrony_answered_ || up;
    if (!chrony_answered_ && ++chrony_tries_ >= kFirstChronyTries)
      ask_chrony_from_ = now + kLookForChrony - kEarly;
  }

  Task<void> look_at_sockets(Facts& facts, SteadyTime deadline) {
    const RequestTimes asked{.sent = clock_.steady(), .received = {}};
    if (looked_ && asked.sent - *looked_ < kLookAtSockets - kEarly) {
      note(facts, "tcp", true);
      co_return;
    }
    const auto looked = co_await retransmits_.look(deadline);
    looked_ = looked ? std::optional(asked.sent) : std::nullopt;
    note(facts, "tcp", looked.has_value());
    if (!looked) miss(facts, asked, looked.error());
  }

  static ClockAddress chrony_at(net::HostPort at) {
    return {.name = host_member(), .scheme = ClockScheme::chrony, .at = std::move(at), .path = {}};
  }

  void note(Facts& facts, std::string_view source, bool up) {
    facts.readings.push_back({&kSourceUp, {{"source", std::string(source)}}, up ? 1.0 : 0.0});
  }
  void miss(Facts& facts, RequestTimes asked, const Error& error) {
    asked.received = clock_.steady();
    facts.unanswered.push_back({.member = host_member(), .asked = asked, .error = error});
  }

  static inline const PortSystems kNoPorts;
  const Clock& clock_;
  std::unique_ptr<ClockMember> chrony_;
  bool chrony_answered_ = false;
  std::uint64_t chrony_tries_ = 0;  ///< before its first answer
  SteadyTime ask_chrony_from_ = SteadyTime::min();
  std::optional<SteadyTime> looked_;  ///< at the sockets; nothing: that failed, or was never tried
  Retransmits retransmits_;
  std::shared_ptr<HostStorage> storage_;
};

ProbeMaker read(config::Fields& fields) {
  Options options;
  fields.optional("peers", &options.peers,
                  "Number of peers that get their own TCP series, worst first. Other peers are aggregated "
                  "per port class.");
  fields.check("peers", options.peers >= 1 && options.peers <= kMostPeers, "must be between 1 and 1000");
  fields.optional("chrony", &options.chrony,
                  "Address of chronyd's command port (`cmdport`). chrony is skipped if it does not respond.");
  fields.check("chrony", !names_chrony_socket(options.chrony), kNoChronySocket);
  auto chrony = net::HostPort::parse(options.chrony, kChronyPort);
  fields.check("chrony", chrony.has_value(), chrony ? "" : chrony.error().message());
  const auto at = chrony.value_or(net::HostPort{.host = "127.0.0.1", .port = kChronyPort});
  return [options, at](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    return std::make_unique<Host>(context, options, at);
  };
}

/// Its own families, those of its sockets and those of its chronyd.
const std::vector<const MetricFamily*> kFamilies = [] {
  std::vector<const MetricFamily*> all{&kSourceUp};
  for (const auto* family : Retransmits::families()) all.push_back(family);
  for (const auto* family : HostStorage::families()) all.push_back(family);
  for (const auto* family : chrony_families()) all.push_back(family);
  return all;
}();

}  // namespace

extern const ProbeKind kHost;
const ProbeKind kHost{
    .system = "host",
    .summary = "The local host",
    .asks =
        "The kernel (adjtimex, sock_diag, statvfs, /proc) and, if it responds, chronyd on the loopback "
        "interface. No "
        "permissions are required.",
    .metrics = kFamilies,
    .read = read,
};

}  // namespace qw::probes
