#include "daemon/alerting/health/alerts.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/replicas.hpp"

namespace qw::health {

Impact impact_of(std::string_view alert, Severity severity) {
  if (severity != Severity::critical || alert.empty()) return Impact::degraded;
  if (const auto code = std::ranges::find(codes(), alert, &Code::alert); code != codes().end())
    return code->impact;
  return find_alert(alert).impact;
}

std::string journal_subject(const Labels& labels) {
  const auto member = labels.get("member");
  if (const auto topic = labels.get("topic"); !topic.empty())
    return name_consumer(labels.get("consumer_group"), topic);
  if (const auto slot = labels.get("slot"); !slot.empty()) return fmt::format("{} {}", member, slot);
  if (const auto method = labels.get("method"); !method.empty())
    return fmt::format("{} by {}", member, method);
  return name_in_scope(member, labels.get("scope"));
}

}  // namespace qw::health
