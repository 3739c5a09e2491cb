#include "daemon/web/runbooks/runbook_split.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>

#include "daemon/alerting/health/alerts.hpp"
#include "daemon/core/base/percent.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/web/pages/html.hpp"

namespace qw {
namespace {

constexpr std::size_t kMaxNamedSplits = 10;

/// The most specific problem of each target that has several writable sides, or may have.
std::map<TargetId, const health::Code*> find_splits(const TargetId& wanted, const store::Snapshot& snapshot) {
  std::map<TargetId, const health::Code*> out;
  for (const auto& round : snapshot.derived) {
    for (const auto& sample : round->samples) {
      if (sample.series->family->name != metric::kProblem) continue;
      const auto& labels = sample.series->labels;
      const auto* code = health::find_code(labels.get("code"));
      if (code == nullptr || code->group != health::Group::split) continue;
      const TargetId target{.system = std::string(labels.get("system")),
                            .name = std::string(labels.get("target"))};
      if (!wanted.name.empty() && target != wanted) continue;
      auto& first = out.try_emplace(target, code).first->second;
      if (code->id < first->id) first = code;
    }
  }
  return out;
}

/// These runbooks have the steps that the others defer to.
bool repairs_split_brain(std::string_view alert) {
  const auto is_its_split = [alert](const health::Code& code) {
    return code.alert == alert && code.group == health::Group::split;
  };
  return std::ranges::any_of(health::codes(), is_its_split) ||
         health::topic_of_alert(alert) == health::Topic::split_brain ||
         alert == "QuorumwatchUnfencedTakeover";
}

std::string write_deferral(const std::map<TargetId, const health::Code*>& splits) {
  status::Html html;
  for (const auto& [target, code] : splits | std::views::take(kMaxNamedSplits)) {
    html.text(
        fmt::format("{} {} has a split brain, or is at risk of one, so follow ", target.system, target.name));
    const auto link = fmt::format("{}?system={}&target={}", code->alert, percent_encode(target.system),
                                  percent_encode(target.name));
    html.leaf("a", {{"href", link}}, code->alert);
    html.text(" before this runbook. ");
  }
  html.text(
      "Until that runbook says so, do not start, stop, reconnect, promote or remove any of its members, "
      "because that can erase the writes of one side.");
  return "<p><strong>First step:</strong> " + html.str() + "</p>\n";
}

}  // namespace

void defer_to_split_brain(std::string& page, const TargetId& target, const store::Snapshot& snapshot) {
  constexpr std::string_view kTitleStart = "<h1>", kTitleEnd = "</h1>\n";
  const auto title_end = page.find(kTitleEnd);
  if (title_end == std::string::npos ||
      repairs_split_brain(std::string_view(page).substr(0, title_end).substr(kTitleStart.size())))
    return;
  const auto splits = find_splits(target, snapshot);
  if (splits.empty()) return;

  // Only the first step stands between the title and the first section.
  const auto begin = title_end + kTitleEnd.size();
  page.replace(begin, page.find("<h2", begin) - begin, write_deferral(splits));
}

}  // namespace qw
