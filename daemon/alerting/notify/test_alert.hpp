#pragma once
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

/// Sends the alert once, and returns the receivers that Alertmanager routes it to. The list is empty if
/// Alertmanager accepted the alert but did not report them.
Task<Result<std::vector<std::string>>> send_test_alert(net::Net& net, const Clock& clock,
                                                       HttpEndpoint alertmanager, Alert alert);

}  // namespace qw::notify
