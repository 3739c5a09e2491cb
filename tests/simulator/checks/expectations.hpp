#pragma once
#include <optional>
#include <string_view>
#include <vector>

#include "tests/simulator/run.hpp"

/// What the manual promises: which alerts report which harm, and how soon.
namespace qw::sim {

/// A probe's timeout, and the evaluation of the rules that follows a round.
inline constexpr int kProcessing = 5;
/// All of the daemon's postponements of a page together.
inline constexpr int kPostponement = 120;
/// A warning may wait this long for the alert of its cause.
inline constexpr int kWaitForCause = 330;
/// Alertmanager's group_interval, and a request that is retried.
inline constexpr int kDelivery = 75;
/// Reports of lost data, and pages whose subject is unknown.
inline constexpr int kLongPeriod = 900;
/// Until the page of an intermittent outage ends.
inline constexpr int kLongestCalm = 75;
/// By how much separate failures must exceed a wait.
inline constexpr int kIntermittentMargin = 15;
/// After which Alertmanager expires an alert that was not sent again.
inline constexpr int kLifetime = 540;
/// Until an expected consumer with a backlog pages.
inline constexpr int kWaitWithoutMembers = 300, kWaitWithoutProgress = 900;

/// One kind of harm to one cluster, or to one of its members or consumer groups.
struct Concern {
  Index cluster = 0;
  Harm harm = Harm::outage;
  Index part = 0;
};

/// That a harm raises one of these alerts. Times count while a daemon observes the harm.
struct Promise {
  Harm harm = Harm::outage;
  bool is_page = true;
  std::vector<std::string_view> alerts;
  int onset = 0;     ///< until each occurrence exceeds a threshold, or shows in the signal's window
  int unbroken = 0;  ///< for how long the harm must then last without a break; shorter periods do not add up
  int least = 0;     ///< the shortest wait after the onset
  int most = 0;      ///< the longest wait after the onset, without the delays of probing and delivery
  int ends_within = kLongestCalm;
  bool needs_history = false;  ///< the daemon must have seen the healthy state
  int from = 0;                ///< the second from which the promise holds
};

std::vector<Promise> promises_for(const Scenario& scenario, Index cluster);
std::vector<Promise> promises_for_consumer(const Run& run, Index cluster, Index consumer);

/// Whether the alert names the harm, with the promised severity or a higher one.
bool states(const Run& run, const Notice& notice, Concern concern, const Promise& promise);
/// Whether the alert may replace the promised one, as that of a wider harm or of a cause does.
bool replaces(const Run& run, const Notice& notice, Concern concern, const Promise& promise);
bool is_about_blindness(const Notice& notice);

Index daemon_of(const Notice& notice);
std::optional<Index> cluster_of(const Notice& notice);
/// The member that the alert names. Nothing for a Sentinel or a node of the mesh.
std::optional<Index> member_of(const Scenario& scenario, const Notice& notice);
std::optional<Index> consumer_of(const Notice& notice);
bool is_one_of(const Notice& notice, std::initializer_list<std::string_view> alerts);

}  // namespace qw::sim
