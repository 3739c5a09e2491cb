#include "daemon/alerting/causes/wording.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>
#include <tuple>
#include <utility>

#include "daemon/alerting/causes/degraded_paths.hpp"
#include "daemon/alerting/causes/evidence.hpp"
#include "daemon/core/base/words.hpp"

namespace qw::causes {
namespace {

/// A replica whose connection is cut stalls only until its timeout, which is 60 s in PostgreSQL and Redis.
constexpr Nanoseconds kCutIsNoticed = std::chrono::seconds(90);

std::string offset_in_words(double seconds) {
  return "about " + words::duration(seconds) + (seconds > 0 ? " ahead" : " behind");
}

std::string list_hosts(const std::set<std::string_view>& hosts) {
  return words::list(std::vector<std::string>(hosts.begin(), hosts.end()));
}

bool is_by_daemon(const Observation& observation) {
  return observation.reporter.empty();
}

class Wording {
 public:
  Wording(const Diagnosis& diagnosis, const Site& site) : diagnosis_(&diagnosis), site_(&site) {}

  std::optional<Cause> cause() const {
    using enum Resource::Type;
    if (const auto* found = diagnosis_->find(clock)) return skewed_clock(*found);
    if (diagnosis_->find(account) != nullptr) return rejected_logins();
    if (diagnosis_->find(resolver) != nullptr) return failing_resolver();
    if (const auto* found = diagnosis_->find(host)) return unreachable_host(*found);
    if (diagnosis_->find(monitor) != nullptr && diagnosis_->find(path) == nullptr) return isolated_monitor();
    if (const auto found = all(process, {Mode::all}); !found.empty() && any(is_by_daemon)) {
      const auto reported = all(disk, {Mode::all});
      return reported.empty() ? unresponsive_process(found.front()) : faulty_disk(reported.front());
    }
    if (const auto reported = all(disk, {Mode::all}); !reported.empty() && only_replication_stalls())
      return faulty_disk(reported.front());
    if (diagnosis_->find(peering) != nullptr && !any(is_by_daemon)) return isolated_member();
    if (diagnosis_->find(path) != nullptr || diagnosis_->find(link) != nullptr) return network_fault();
    if (const auto* found = diagnosis_->find(disk)) return faulty_disk(*found);
    if (!any(is_by_daemon)) return std::nullopt;
    if (diagnosis_->find(port) != nullptr) return blocked_port();
    if (const auto* found = diagnosis_->find(process)) return firewalled_process(*found);
    return std::nullopt;
  }

 private:
  using Type = Resource::Type;
  using Mode = Resource::Mode;
  using Test = std::function<bool(const Observation&)>;

  const Observation* first(const Test& test) const {
    const auto& failures = diagnosis_->failures;
    const auto found =
        std::ranges::find_if(failures, [&test](const Observation* failure) { return test(*failure); });
    return found == failures.end() ? nullptr : *found;
  }
  bool any(const Test& test) const { return first(test) != nullptr; }
  bool any(Outcome outcome) const {
    return any([outcome](const Observation& failure) { return failure.outcome == outcome; });
  }
  bool any(Step step) const {
    return any([step](const Observation& failure) { return failure.step == step; });
  }
  bool only_replication_stalls() const {
    return !any([](const Observation& failure) {
      return is_by_daemon(failure) || failure.outcome != Outcome::stalled;
    });
  }
  /// The failed probe that the network is least likely to have affected.
  const Observation& most_direct_probe() const {
    return **std::ranges::min_element(diagnosis_->failures, {}, [](const Observation* failure) {
      return std::tuple(!is_by_daemon(*failure), failure->observer != failure->host,
                        failure->outcome != Outcome::refused);
    });
  }
  std::set<std::string_view> distinct(std::string Observation::* field, const Test& test = {}) const {
    std::set<std::string_view> values;
    for (const auto* failure : diagnosis_->failures) {
      if (!test || test(*failure)) values.insert(failure->*field);
    }
    return values;
  }
  std::size_t count_targets(const Test& test = {}) const {
    std::set<std::pair<std::string_view, std::string_view>> targets;
    for (const auto* failure : diagnosis_->failures) {
      if (!test || test(*failure)) targets.emplace(failure->system, failure->target);
    }
    return targets.size();
  }
  std::vector<Resource> all(Type type, std::initializer_list<Mode> modes) const {
    std::vector<Resource> out;
    for (const auto& [resource, doubt] : diagnosis_->suspects) {
      if (resource.type == type && std::ranges::count(modes, resource.mode) > 0) out.push_back(resource);
    }
    return out;
  }

  Cause skewed_clock(const Resource& clock) const {
    return {.kind = Kind::clock_skewed,
            .host = std::string(clock.first),
            .summary = fmt::format("The clock of host {} is {}.", clock.first,
                                   offset_in_words(diagnosis_->failures.front()->value)),
            .critical = true};
  }

  std::optional<Cause> rejected_logins() const {
    if (distinct(&Observation::member).size() < 2) return std::nullopt;
    return Cause{.kind = Kind::login_rejected,
                 .host = {},
                 .summary = fmt::format(
                     "Several {} respond, but reject the login or the TLS handshake of quorumwatch.",
                     count_targets() > 1 ? "targets" : "members")};
  }

  Cause failing_resolver() const {
    return {.kind = Kind::resolver_failing,
            .host = {},
            .summary = fmt::format(
                "The DNS servers do not respond to quorumwatch{}, so it cannot resolve the names of members.",
                site_->own.empty() ? "" : " on " + site_->own)};
  }

  std::optional<Cause> isolated_monitor() const {
    const auto is_own_probe = [](const Observation& failure) {
      return is_by_daemon(failure) && failure.origin.empty();
    };
    auto hosts = distinct(&Observation::host, is_own_probe);
    hosts.erase(site_->own);
    // The servers of a single cluster may all be behind one firewall.
    if (hosts.size() < 2 || count_targets(is_own_probe) < 2)
      return any(Step::resolve) ? std::optional(failing_resolver()) : std::nullopt;
    return Cause{.kind = Kind::monitor_isolated,
                 .host = site_->own,
                 .summary = fmt::format(
                     "quorumwatch{} cannot reach any other host: either its own network is down, or all "
                     "those hosts are ({}).",
                     site_->own.empty() ? "" : " on " + site_->own, list_hosts(hosts)),
                 .critical = true};
  }

  std::optional<Cause> unreachable_host(const Resource& host) const {
    // The endpoints of one target may be a single process that hangs, but its kernel would accept
    // connections.
    const bool is_several =
        count_targets(is_by_daemon) > 1 && distinct(&Observation::member, is_by_daemon).size() > 1;
    const bool has_witnesses = any(Step::echo) && distinct(&Observation::observer, is_by_daemon).size() > 1;
    if (!is_several && !has_witnesses && !any(Step::connect)) return std::nullopt;
    if (site_->own.empty() && diagnosis_->find(Type::monitor) != nullptr) return std::nullopt;
    Cause cause{.kind = Kind::host_unreachable, .host = std::string(host.first)};
    const auto* const process = diagnosis_->find(Type::process);
    if (!any([](const Observation& failure) {
          return is_by_daemon(failure) && failure.step != Step::resolve;
        })) {
      cause.summary = fmt::format("The name of host {} has no address.", host.first);
    } else if (process != nullptr && !any(Step::echo)) {
      cause.summary =
          fmt::format("Host {} is unreachable, or a firewall blocks {}.", host.first, process->first);
    } else if (process != nullptr || diagnosis_->find(Type::path) != nullptr) {
      cause.summary = fmt::format("Host {} is unreachable.", host.first);
    } else {
      cause.summary = fmt::format("Host {} is down or cut off.", host.first);
    }
    return cause;
  }

  std::optional<Cause> unresponsive_process(const Resource& process) const {
    const auto& probe = most_direct_probe();
    // A peer that echoes no packets is not a process, and a Pod without an address has no known host.
    if (probe.step == Step::echo || probe.outcome == Outcome::stalled) return std::nullopt;
    // A server that still replicates may hang in part, or its large responses may be lost.
    if (!all(Type::path, {Mode::large}).empty() && !any(Step::large_echo)) return std::nullopt;
    std::string_view subject = "process at";
    std::string state;
    if (probe.step == Step::resolve) {
      state = "has no address";
    } else if (!all(Type::path, {Mode::all}).empty()) {
      state =
          fmt::format("is unreachable from quorumwatch, but its peers still reach its host {}", probe.host);
    } else if (probe.outcome == Outcome::refused) {
      // The process may still run, behind a firewall or without this listener.
      subject = "endpoint";
      state = fmt::format("{} connections, but its host {} responds",
                          probe.detail == kClosed ? "closes" : "refuses", probe.host);
    } else {
      state = fmt::format("hangs or is firewalled, but its host {} responds", probe.host);
    }
    return Cause{.kind = Kind::process_unresponsive,
                 .host = probe.host,
                 .member = std::string(process.first),
                 .summary = fmt::format("The {} {} {} {}.", probe.system, subject, process.first, state)};
  }

  Cause firewalled_process(const Resource& process) const {
    const auto& probe = *first(is_by_daemon);
    return Cause{
        .kind = Kind::process_unresponsive,
        .host = probe.host,
        .member = std::string(process.first),
        .summary = fmt::format("The {} process at {} responds only on its own host {}. A firewall may "
                               "block it, or it may listen on the wrong address.",
                               probe.system, process.first, probe.host)};
  }

  std::optional<Cause> isolated_member() const {
    const auto& report = *diagnosis_->failures.front();
    auto suspects = all(Type::peering, {Mode::data});
    if (suspects.empty()) suspects = all(Type::peering, {Mode::all});
    if (suspects.size() != 1) return std::nullopt;
    const auto member = suspects.front().first;
    std::set<std::string_view> peers;
    for (const auto* failure : diagnosis_->failures)
      peers.insert(failure->reporter == member ? failure->host : failure->observer);
    // A single lost link is only the symptom again, unless the network as a whole is ruled out.
    if (peers.size() < 2 && !all(Type::path, {Mode::all}).empty()) return std::nullopt;
    const bool reports = report.reporter == member;
    // A position that stands still does not show whether the data arrives.
    std::string_view state = "is not exchanging data with";
    if (only_replication_stalls())
      state = reports ? "is not applying changes from" : "has changes that are not being applied by";
    return Cause{.kind = Kind::member_isolated,
                 .host = reports ? report.observer : report.host,
                 .member = std::string(member),
                 .summary = peers.size() > 1 ? fmt::format("The {} member {} {} its peers on {}.",
                                                           report.system, member, state, list_hosts(peers))
                                             : fmt::format("The {} member {} {} {}, although other traffic "
                                                           "passes between {} and {}.",
                                                           report.system, member, state,
                                                           reports ? report.member : report.reporter,
                                                           std::min(report.observer, report.host),
                                                           std::max(report.observer, report.host))};
  }

  std::optional<Cause> faulty_disk(const Resource& disk) const {
    Cause cause{.kind = Kind::disk_fault, .host = std::string(disk.first)};
    if (any(Outcome::disk_full)) {
      cause.summary = fmt::format("A disk of host {} is full.", disk.first);
    } else if (any(Outcome::disk_failed)) {
      cause.summary = fmt::format("Writes to a disk of host {} fail.", disk.first);
    } else if (any(Outcome::disk_stalled)) {
      cause.summary = fmt::format("Writes to a disk of host {} hang.", disk.first);
    } else if (disk.mode == Mode::all && any(is_by_daemon)) {
      cause.summary =
          fmt::format("Servers on host {} fail while a disk of that host is full or hangs.", disk.first);
    } else if (disk.mode == Mode::all && only_replication_stalls()) {
      cause.summary = fmt::format(
          "Replication to or from host {} stalls while a disk of that host is full or hangs.", disk.first);
    } else if (count_targets() > 1) {
      const auto observers = distinct(&Observation::observer);
      const bool may_be_path =
          observers.size() == 1 && !observers.contains(disk.first) && !any(Outcome::stalled);
      cause.summary =
          fmt::format("Servers of several clusters hang or stall on host {}. Its disk may hang{}.",
                      disk.first, may_be_path ? ", or the network may drop large packets (MTU)" : "");
    } else {
      return std::nullopt;
    }
    return cause;
  }

  /// A path's cause has the other end as its host, as seen from this daemon.
  Cause between(Kind kind, std::string_view first_host, std::string_view other) const {
    if (site_->is_own(first_host)) std::swap(first_host, other);
    return {.kind = kind, .host = std::string(first_host), .peer = std::string(other)};
  }

  std::optional<Cause> blocked_port() const {
    const auto& probe = *first(is_by_daemon);
    if (probe.step == Step::echo) return std::nullopt;
    auto cause = between(Kind::link_fault, probe.observer, probe.host);
    cause.summary = fmt::format(
        "{} gets no response from {}, although {}.",
        probe.observer.empty() ? "quorumwatch" : fmt::format("Host {}", probe.observer), probe.member,
        diagnosis_->find(Type::process) != nullptr ? "that server responds on its own host"
                                                   : "other hosts do");
    return cause;
  }

  /// What the mesh has measured on a path or a link. Empty if it is not degraded.
  std::string_view degradation() const {
    if (any(Outcome::lossy)) return any(Outcome::slow) ? "is slow and loses packets" : "loses packets";
    if (any(Outcome::slow)) return "is slow";
    return any(Step::large_echo) ? "drops large packets (an MTU black hole)" : "";
  }

  std::optional<Cause> network_fault() const {
    // The links of one cluster can also fail by its own settings.
    if (!any(is_by_daemon) && count_targets() < 2) return std::nullopt;
    const auto* const path = diagnosis_->find(Type::path);
    const auto* const link = diagnosis_->find(Type::link);
    const auto state = degradation();
    if (state.empty()) return path != nullptr ? cut_path(*path) : cut_link(*link);

    const auto kind = any(Outcome::lossy) || any(Outcome::slow) ? Kind::bad_path : Kind::link_fault;
    auto cause = path != nullptr ? between(kind, path->first, path->second)
                                 : Cause{.kind = kind, .host = std::string(link->first)};
    cause.summary =
        path != nullptr
            ? fmt::format("The network path between {} {}.", ends_of(*path), state)
            : fmt::format("The network link of {} {}.",
                          link->first.empty() ? "quorumwatch" : fmt::format("host {}", link->first), state);
    cause.critical = any(is_paging_loss);
    return cause;
  }

  static std::string ends_of(const Resource& path) {
    return fmt::format("{} and {}", path.first.empty() ? "quorumwatch" : path.first, path.second);
  }

  std::optional<Cause> cut_link(const Resource& link) const {
    const auto fits_cut = [](const Observation& failure) {
      return failure.outcome != Outcome::stalled || failure.at - failure.since < kCutIsNoticed;
    };
    const bool is_cut = any(is_by_daemon) || count_targets(fits_cut) > 1;
    if (!is_cut && !all(Type::link, {Mode::cluster}).empty()) return std::nullopt;
    if (all(Type::link, {Mode::all, Mode::cluster}).empty())
      return Cause{
          .kind = Kind::link_fault,
          .host = std::string(link.first),
          .summary = fmt::format(
              "Replication to or from host {} fails in several clusters, although heartbeats pass. {}",
              link.first, guess_about_data())};
    return Cause{.kind = Kind::host_partitioned,
                 .host = std::string(link.first),
                 .summary = fmt::format(
                     "Host {} is running, but is cut off from the other hosts of its clusters.", link.first),
                 .critical = true};
  }

  std::string guess_about_data() const {
    const auto* const disk = diagnosis_->find(Type::disk);
    return fmt::format("The network may lose packets or drop large packets (MTU){}.",
                       disk != nullptr ? fmt::format(", or a disk of host {} may hang", disk->first) : "");
  }

  Cause cut_path(const Resource& path) const {
    auto cause = between(Kind::link_fault, path.first, path.second);
    const auto links = all(Type::link, {Mode::cluster});
    if (const auto* one_way =
            first([](const Observation& failure) { return failure.outcome == Outcome::one_way; })) {
      cause.summary =
          fmt::format("The network path between {} drops all packets to {}, but not those from it.",
                      ends_of(path), one_way->host);
    } else if (any(Step::request) && !all(Type::path, {Mode::large}).empty()) {
      cause.summary = fmt::format(
          "Several servers accept connections, but their responses do not arrive on the network path between "
          "{}. It "
          "may drop large packets (MTU).",
          ends_of(path));
    } else if (path.first.empty()) {
      cause.kind = Kind::host_unreachable;
      cause.summary =
          fmt::format("Host {} is unreachable from quorumwatch, but its peers still reach it.", path.second);
    } else if (const auto* port = diagnosis_->find(Type::port); port != nullptr && any(is_by_daemon)) {
      cause.summary = fmt::format("The network path between {} is cut, or blocks the port of {}.",
                                  ends_of(path), port->second);
    } else if (any(is_by_daemon)) {
      cause.summary = fmt::format("The network path between {} is cut.", ends_of(path));
    } else if (all(Type::path, {Mode::cluster}).empty() || !any(Outcome::lost)) {
      cause.summary =
          fmt::format("Replication between {} fails in several clusters, although both hosts are running. {}",
                      ends_of(path), guess_about_data());
    } else if (links.size() == 1) {
      const auto host = links.front().first;
      return {.kind = Kind::host_partitioned,
              .host = std::string(host),
              .summary = fmt::format("Host {} is running, but has lost its connections to host {}. Its other "
                                     "connections are unknown.",
                                     host, host == path.first ? path.second : path.first),
              .critical = true};
    } else {
      cause.summary = fmt::format(
          "Several clusters have lost their connections between {}, although both hosts are running.",
          ends_of(path));
    }
    return cause;
  }

  const Diagnosis* diagnosis_;
  const Site* site_;
};

}  // namespace

std::optional<Cause> name_cause(const Diagnosis& diagnosis, const Site& site) {
  return Wording(diagnosis, site).cause();
}

}  // namespace qw::causes
