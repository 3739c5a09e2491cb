// Which page reports each critical alert of a plain rule (health/further_subjects.hpp).
#include <algorithm>

#include "daemon/alerting/rules/alert_state.hpp"

namespace qw::rules {
namespace {

/// A rule that sets `worsened` itself chooses its own groups.
bool is_paging(const ActiveAlert& alert, Millis at) {
  const bool has_group = alert.state == AlertState::firing ||
                         (alert.resolved_at && at - *alert.resolved_at < health::kGroupLasts);
  return has_group && alert.labels.get("severity") == "critical" &&
         alert.labels.get(health::kWorsenedLabel).empty();
}

bool is_failing(const ActiveAlert& alert) {
  return alert.state == AlertState::firing && !alert.keep_firing_since;
}

health::PagingAlert paging_alert(const ActiveAlert& alert, Millis at) {
  // Releases up to 0.7.0 stored no page. Their alerts must keep their labels.
  const auto fired_at = alert.fired_at.value_or(at);
  const bool is_inherited = alert.page.number == 0 && fired_at != at;
  // An alert that ends as another begins leaves no gap in which Alertmanager could close the group.
  return {.labels = alert.labels,
          .since = alert.active_at,
          .is_failing = is_failing(alert),
          .has_ended = alert.resolved_at.value_or(at) < at,
          .page = is_inherited ? health::first_page(alert.active_at, fired_at) : alert.page};
}

}  // namespace

void AlertStates::note_further_subjects(Millis at) {
  const auto is_waiting = [at](const Entry& entry) {
    const auto& alert = *entry.alert;
    return alert.state == AlertState::firing && health::awaits_page(alert.page, is_failing(alert), at) &&
           is_paging(alert, at);
  };
  if (std::ranges::none_of(alerts_, is_waiting)) return;

  std::vector<Entry*> entries;
  std::vector<health::PagingAlert> paging;
  for (auto& entry : alerts_) {
    if (!is_paging(*entry.alert, at)) continue;
    entries.push_back(&entry);
    paging.push_back(paging_alert(*entry.alert, at));
  }
  health::assign_pages(paging, at);
  for (std::size_t i = 0; i < entries.size(); ++i) {
    if (entries[i]->alert->page == paging[i].page) continue;
    auto alert = *entries[i]->alert;
    alert.page = paging[i].page;
    entries[i]->alert = std::make_shared<const ActiveAlert>(std::move(alert));
    ++transitions_;
  }
}

std::vector<Labels> labels_to_send(const ActiveAlert& alert) {
  std::vector<Labels> out;
  for (const auto& value : health::worsened_values(alert.page)) {
    out.push_back(alert.labels);
    if (!value.empty()) out.back().set(health::kWorsenedLabel, value);
  }
  return out;
}

}  // namespace qw::rules
