#pragma once
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "daemon/alerting/health/episode.hpp"

namespace qw::health {

/// The sentence, with a leading space, that ends the description of an alert whose subject is unknown.
std::string describe_unconfirmed(WallTime since);

/// Whether `requested`, which is "name" or "system/name", selects a target. An empty name selects all
/// targets, and every name selects what has no target, such as a host.
bool is_requested(const TargetId& target, std::string_view requested);

/// The name by which users select a consumer: its group, or its queue if it has no group.
inline std::string_view consumer_name(std::string_view group, std::string_view topic) {
  return group.empty() ? topic : group;
}
/// Whether the labels name the requested consumer, or none at all. An empty name selects all consumers.
bool includes_consumer(const Labels& labels, std::string_view requested);

/// The problems that an alert reports or may come to report. `state` is of Verdict::state(). Without an
/// alert, they are all problems of the consumer.
std::vector<const Problem*> problems_of_alert(std::span<const std::shared_ptr<const Episodes>> state,
                                              std::string_view alert, std::string_view target,
                                              std::string_view consumer);
/// Where the wait of a problem comes from: "built-in default". `tuning` is that of its target, and may be
/// null.
std::string describe_wait_origin(const Problem& problem, const Tuning* tuning);
/// "reported", or why the alert is waiting or hidden.
std::string describe_stage(const Problem& problem);
/// Why the alert of a reported problem does not fire.
std::string describe_progress(const Problem& problem);
/// "another alert for the same fault implies it"
std::string_view describe_hiding(HiddenBy reason);

/// For `quorumwatch explain`: the evidence of the alert's problems, and why each is reported, waiting or
/// hidden. Empty if there are none.
std::string explain_problems(std::span<const std::shared_ptr<const Episodes>> state, std::string_view alert,
                             std::string_view target = {}, std::string_view consumer = {});

}  // namespace qw::health
