#include "daemon/web/server/explain_request.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "daemon/alerting/health/explanation.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::exporting {
namespace {

using NameSet = std::set<std::string_view>;

NameSet consumer_names(std::span<const RoundPtr> rounds, std::string_view target) {
  NameSet names;
  for (const auto& round : rounds) {
    if (!health::is_requested(round->target, target)) continue;
    for (const auto& [series, value] : round->samples) {
      if (series->family->name == metric::kConsumerStatus)
        names.insert(
            health::consumer_name(series->labels.get("consumer_group"), series->labels.get("topic")));
    }
  }
  return names;
}

std::string suggest_among(std::string_view word, const NameSet& names) {
  const auto near = nearest(sanitize(word), std::vector(names.begin(), names.end()));
  return near ? fmt::format("; did you mean '{}'?", sanitize(*near)) : "";
}

}  // namespace

Result<ExplainSubject> find_explain_subject(std::span<const RoundPtr> rounds,
                                            const std::vector<std::string>& words,
                                            std::string_view unknown_alert) {
  const bool has_alert = unknown_alert.empty();
  if (words.empty() && has_alert) return ExplainSubject();
  if (words.empty() || words.size() > 2) return fail(ErrorKind::config, std::string(unknown_alert));

  const auto& first = words.front();
  const bool is_target = std::ranges::any_of(
      rounds, [&first](const RoundPtr& round) { return health::is_requested(round->target, first); });
  const bool has_both = words.size() == 2;
  if (is_target && !has_both && has_alert) return ExplainSubject{.target = first, .consumer = {}};

  const ExplainSubject subject{.target = has_both ? first : "", .consumer = words.back()};
  auto names = consumer_names(rounds, subject.target);
  if (names.contains(subject.consumer)) return subject;
  if (is_target && has_both) {
    return fail(
        ErrorKind::config,
        fmt::format("the last probe of '{}' has no series of a consumer group or queue '{}'{}",
                    sanitize(first), sanitize(subject.consumer), suggest_among(subject.consumer, names)));
  }
  if (is_target) {
    return fail(
        ErrorKind::config,
        fmt::format("'{}' is a target; name an alert before it, or a consumer after it", sanitize(first)));
  }
  for (const auto& round : rounds) names.insert(round->target.name);
  return fail(
      ErrorKind::config,
      fmt::format("{}{}this daemon has not probed a target{} '{}'{}", unknown_alert, has_alert ? "" : "\n",
                  has_both ? "" : " or consumer", sanitize(first), suggest_among(first, names)));
}

}  // namespace qw::exporting
