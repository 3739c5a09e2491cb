// Any bytes as what a Prometheus says of its rules and of its Alertmanagers, and as an Alertmanager's list of
// alerts or status: no crash, and the same each time.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "config/alertmanager_routes.hpp"
#include "daemon/alerting/notify/heartbeat_route.hpp"
#include "daemon/alerting/notify/prometheus_watch.hpp"
#include "daemon/alerting/notify/test_alert.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view body(reinterpret_cast<const char*>(data), size);
  const qw::WallTime now(std::chrono::seconds(1795213540));
  const auto names = qw::notify::read_rules_reply(body, now);
  const auto again = qw::notify::read_rules_reply(body, now);
  if (names.has_value() != again.has_value() || (names && **names != **again)) std::abort();
  static_cast<void>(qw::notify::read_alertmanagers_reply(body));
  static_cast<void>(qw::notify::read_query_reply(body));
  static_cast<void>(qw::notify::read_receivers(body, {{"alertname", "A"}}));
  static_cast<void>(qw::notify::read_ungrouped(body, {{"alertname", "A"}}, "fault"));
  const qw::Labels other{{"alertname", "B"}};
  static_cast<void>(qw::config::lacks_own_route(qw::notify::read_alertmanager_config(body),
                                                {{"alertname", "A"}}, {&other, 1}));
  return 0;
}
