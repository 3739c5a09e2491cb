#include "daemon/alerting/health/finders.hpp"
#include "daemon/alerting/health/member_states.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::health {

void find_details(Survey& survey) {
  if (survey.round().facts->unanswered.empty()) return;
  const auto text = describe_members(survey).text;
  if (text.empty()) return;
  for (const auto* sample : survey.select(metric::kProbeSuccess))
    survey.add(ProblemCode::missing_members, sample, text);
}

}  // namespace qw::health
