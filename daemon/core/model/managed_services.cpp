#include "daemon/core/model/managed_services.hpp"

#include <algorithm>

#include "daemon/core/base/letters.hpp"
#include "daemon/core/model/fact_members.hpp"

namespace qw {

bool is_managed_endpoint(std::string_view member) {
  // Not all of amazonaws.com, which includes the user's own machines and load balancers.
  constexpr std::string_view kAwsServices[] = {
      ".rds.", ".cache.", ".memorydb.", ".docdb.", ".kafka.", ".kafka-serverless.", ".mq.", ".es.", ".eks."};
  constexpr std::string_view kDomains[] = {".database.azure.com",
                                           ".redis.cache.windows.net",
                                           ".redis.azure.net",
                                           ".servicebus.windows.net",
                                           ".azmk8s.io",
                                           ".confluent.cloud",
                                           ".mongodb.net",
                                           ".aivencloud.com",
                                           ".db.ondigitalocean.com"};
  auto host = lower_case(host_of(member));
  if (host.ends_with('.')) host.pop_back();
  if (host.ends_with(".amazonaws.com") || host.ends_with(".amazonaws.com.cn"))
    return std::ranges::any_of(kAwsServices, [&host](auto service) { return host.contains(service); });
  return std::ranges::any_of(kDomains, [&host](auto domain) { return host.ends_with(domain); });
}

void mark_managed_service(std::size_t addresses, Traits& traits) {
  traits.managed_service = true;
  // A failover of RDS Multi-AZ typically takes 60 to 120 s.
  if (addresses == 1 && !traits.external_failover_time)
    traits.external_failover_time = std::chrono::seconds(120);
}

}  // namespace qw
