#include "daemon/rules/links.hpp"

#include <algorithm>
#include <memory>

#include "daemon/base/percent.hpp"

namespace qw::rules {
namespace {

bool leads_to_daemon(const NamedTemplate& annotation) {
  return annotation.text.text().starts_with(kAnyDaemon);
}

}  // namespace

std::string alert_path(std::string_view alert) {
  return std::string(kAlertPages) + percent_encode(alert);
}

std::string replay_path(std::string_view alert) {
  return std::string(kReplayPages) + percent_encode(alert);
}

void link_to_daemon(std::vector<RuleGroup>& groups, std::string_view url) {
  for (auto& group : groups) {
    for (auto& rule : group.rules) {
      if (std::ranges::none_of(rule->annotations, leads_to_daemon)) continue;
      auto linked = std::make_shared<Rule>(*rule);
      for (auto& annotation : linked->annotations) {
        if (!leads_to_daemon(annotation)) continue;
        auto text = std::string(url) + annotation.text.text().substr(kAnyDaemon.size() - 1);
        if (annotation.text.is_plain()) {
          annotation.text = Template::plain(text);
        } else if (auto read = Template::parse(text)) {
          annotation.text = std::move(*read);
        }
      }
      rule = std::move(linked);
    }
  }
}

}  // namespace qw::rules
