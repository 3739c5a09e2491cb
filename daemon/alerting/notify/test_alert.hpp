#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/alerting/notify/http_endpoint.hpp"
#include "daemon/core/model/alert.hpp"

namespace qw::notify {

inline constexpr std::string_view kTestAlert = "QuorumwatchTestAlert";

/// The receivers of the alert with these labels, from a response to GET /api/v2/alerts. Empty if the response
/// is invalid or does not have the alert.
std::vector<std::string> read_receivers(std::string_view body, const Labels& labels);

/// Those receivers of the alert with these labels whose group lacks `label`, from a response to
/// GET /api/v2/alerts/groups. Nothing if the response is invalid, or no group has the alert yet.
std::optional<std::vector<std::string>> read_ungrouped(std::string_view body, const Labels& labels,
                                                       std::string_view label);

/// The lists are empty if Alertmanager accepted the alert but did not report them.
struct TestRoute {
  std::vector<std::string> receivers;
  std::vector<std::string> ungrouped;  ///< the receivers whose route does not group by the group label
};

/// Sends the alert once, and returns how Alertmanager routes it. `group_label` may be empty.
Task<Result<TestRoute>> send_test_alert(net::Net& net, const Clock& clock, HttpEndpoint alertmanager,
                                        Alert alert, std::string group_label);

}  // namespace qw::notify
