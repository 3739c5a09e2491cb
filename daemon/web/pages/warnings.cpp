#include <fmt/format.h>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/requirements.hpp"
#include "daemon/web/pages/problems.hpp"
#include "daemon/web/pages/row_list.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/pages/words.hpp"

namespace qw::status {

namespace {

struct Advice {
  const TargetId* target;
  std::string_view subject, text;
};

/// The warnings of probes, and the settings that signals consider risky.
std::vector<Advice> find_advice(const View& view, const TargetId* target) {
  std::vector<Advice> out;
  for (const auto& round : view.snapshot->rounds) {
    for (const auto& warning : round->facts->warnings)
      out.push_back({&round->target, warning.member, warning.text});
    if (target == nullptr || !round->risks) continue;
    for (const auto& risky : round->risks->settings)
      out.push_back({&round->target, risky.setting, risky.text});
  }
  for (const auto& note : view.problems) {
    if (!note->is_note || note->severity != journal::Severity::info) continue;
    if (note->kind == journal::Kind::target ? note->what != "warned" : note->what == "slow_self")
      out.push_back({&note->target, note->subject, note->text});
  }
  if (target != nullptr)
    std::erase_if(out, [target](const Advice& advice) { return *advice.target != *target; });
  return out;
}

}  // namespace

void write_warnings(const View& view, const TargetId* target, Html& html) {
  const auto all = find_advice(view, target);
  if (all.empty()) return;
  html.leaf("h3", {{"class", "soft"}}, "Needs attention");
  RowList lines(html, {.rows = 12, .bytes = 6'000});
  {
    const auto list = html.in("ul", {{"class", "just"}});
    for (const auto& advice : all) {
      const auto write = [&](Html& row) {
        const auto item = row.in("li");
        if (target == nullptr) write_target(row, *advice.target);
        const bool needs_subject =
            !std::string_view(advice.text).starts_with(fmt::format("{} ", advice.subject));
        row.text(" ");
        if (needs_subject && !advice.subject.empty()) row.text(fmt::format("{}: ", advice.subject));
        write_with_code(row, advice.text);
      };
      if (!lines.add(write)) break;
    }
  }
  lines.finish(html, all.size());
}

}  // namespace qw::status
