#include "probes/mesh_round_trips.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <string_view>
#include <utility>

#include "daemon/core/model/fact_members.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/own_mesh_host.hpp"
#include "daemon/core/model/system_profile.hpp"
#include "daemon/core/model/tuning.hpp"
#include "probes/own_host.hpp"

namespace qw::probes {
namespace {

constexpr Nanoseconds kMeshReadInterval = std::chrono::seconds(15);
/// An older time is from a daemon that has stopped, or from a path that no longer works.
constexpr Nanoseconds kOldestMeshTime = std::chrono::seconds(60);
constexpr std::size_t kMaxMeshMembers = 64;
constexpr double kLongestMeshSeconds = 60;

using MembersByHost = std::map<std::string_view, std::vector<std::string_view>>;

/// The key `hosts` is the same for all targets, so the mesh's tuning also names the cluster's hosts.
MembersByHost members_by_host(const Facts& cluster, const Tuning* tuning) {
  MembersByHost out;
  const auto& pods = cluster.traits.pods;
  for (const auto& responded :
       std::span(cluster.responded).first(std::min(cluster.responded.size(), kMaxMeshMembers))) {
    const auto pod = std::ranges::find_if(
        pods, [&](const MemberPod& one) { return host_of(one.member) == host_of(responded.member); });
    const auto host = machine_of(tuning, pod == pods.end() ? responded.member : pod->node);
    if (!host.empty()) out[host].push_back(responded.member);
  }
  return out;
}

struct HostPath {
  double seconds = 0;
  SteadyTime at;
};
using HostPaths = std::map<std::pair<std::string_view, std::string_view>, HostPath>;

HostPaths paths_between(const MembersByHost& hosts, const Round& mesh, std::string_view own, SteadyTime now) {
  HostPaths out;
  // The newest time counts. Of several methods, the fastest includes the least processing.
  const auto add = [&](std::string_view from, std::string_view to, HostPath path) {
    const bool is_valid = path.seconds > 0 && path.seconds < kLongestMeshSeconds;
    if (!is_valid || from == to || !hosts.contains(from) || !hosts.contains(to) ||
        now - path.at > kOldestMeshTime)
      return;
    auto& kept = out.try_emplace({from, to}, path).first->second;
    if (path.at > kept.at || (path.at == kept.at && path.seconds < kept.seconds)) kept = path;
  };

  const auto* const tuning = mesh.tuning.get();
  for (const auto& [series, value] : mesh.samples) {
    if (series->family->name == metric::kRttSeconds)
      add(own, machine_of(tuning, series->labels.get("member")), {.seconds = value, .at = mesh.finished});
  }
  for (const auto& shared : mesh.facts->observations) {
    const auto from = machine_of(tuning, shared.observer);
    const bool has_time = shared.outcome == Outcome::succeeded || shared.outcome == Outcome::slow;
    if (shared.step == Step::echo && has_time && !shared.origin.empty() && from != own)
      add(from, machine_of(tuning, shared.host), {.seconds = shared.value, .at = shared.at});
  }
  return out;
}

class MeshRoundTripProbe final : public Probe {
 public:
  MeshRoundTripProbe(std::unique_ptr<Probe> probe, const ProbeContext& context)
      : probe_(std::move(probe)), clock_(&context.clock), last_rounds_(context.last_rounds) {}

  Task<Result<Facts>> ask(Question question, SteadyTime deadline) override {
    const bool is_first_poll = question.about() == Look::About::members && question.only.empty();
    auto facts = co_await probe_->ask(std::move(question), deadline);
    const auto now = clock_->steady();
    if (!facts || !is_first_poll || facts->responded.size() < 2 || now < next_read_) co_return facts;
    next_read_ = now + kMeshReadInterval;
    for (const auto& round : last_rounds_(kMeshSystem)) {
      facts->traits.own_host = find_own_host(*facts, own_names(now), round->tuning.get());
      std::ranges::move(mesh_round_trips(*round, *facts, now), std::back_inserter(facts->member_round_trips));
    }
    co_return facts;
  }

 private:
  std::unique_ptr<Probe> probe_;
  const Clock* clock_;
  LastRounds last_rounds_;
  SteadyTime next_read_;
};

}  // namespace

std::vector<MemberRoundTrip> mesh_round_trips(const Round& mesh, const Facts& cluster, SteadyTime now) {
  std::vector<MemberRoundTrip> out;
  const auto hosts = members_by_host(cluster, mesh.tuning.get());
  // A mesh without STAMP does not report on which host it runs, but a member on that host shows it.
  auto own = own_mesh_host(mesh);
  if (own.empty()) own = machine_of(mesh.tuning.get(), cluster.traits.own_host);
  for (const auto& [ends, path] : paths_between(hosts, mesh, own, now)) {
    const auto value = std::chrono::round<Nanoseconds>(std::chrono::duration<double>(path.seconds));
    for (const auto member : hosts.at(ends.first)) {
      for (const auto peer : hosts.at(ends.second))
        out.push_back({.member = std::string(member),
                       .peer = std::string(peer),
                       .source = std::string(kMeshSource),
                       .value = value});
    }
  }
  return out;
}

std::unique_ptr<Probe> with_mesh_round_trips(std::unique_ptr<Probe> probe, const ProbeContext& context) {
  if (!context.last_rounds || !system_profile(context.target.system).is_cluster) return probe;
  return std::make_unique<MeshRoundTripProbe>(std::move(probe), context);
}

}  // namespace qw::probes
