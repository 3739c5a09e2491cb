#include "daemon/app/commands/report.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <iostream>
#include <set>

#include "daemon/alerting/evaluation/rule_service.hpp"
#include "daemon/app/commands/inputs.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/history/chronicle.hpp"
#include "daemon/history/journal/excerpt.hpp"
#include "daemon/history/journal/incidents.hpp"
#include "daemon/history/journal/journal_files.hpp"
#include "daemon/history/journal/report.hpp"
#include "daemon/web/api/api_incidents.hpp"

namespace qw {
namespace {

/// The events of this time before a report complete the incidents that were open at its start.
constexpr Nanoseconds kLeadOfReport = std::chrono::hours(1);

/// That the journal has no events for a target may mean that all was well, or that it is another one.
void say_what_is_meant(const std::string& wanted, const std::set<TargetId>& known, std::ostream& err) {
  std::vector<std::string_view> names;
  for (const auto& target : known) {
    if (journal::is_about(target, wanted)) return;
    names.push_back(target.name);
  }
  const auto near = nearest(wanted, names);
  err << fmt::format("quorumwatch: the journal has no events for '{}' at that time{}\n", sanitize(wanted),
                     near ? fmt::format("; did you mean '{}'?", *near) : "");
}

}  // namespace

int report_command(const Flags& flags, std::ostream& out, std::ostream& err) {
  const auto folder = state_folder(flags.storage_path);
  if (folder.empty()) {
    err << "quorumwatch: report needs the daemon's --storage.path (/var/lib/quorumwatch for the systemd "
           "service)\n";
    return kBadUsage;
  }
  const auto journal = journal_folder(folder);
  journal::ReportOptions options;
  const SystemClock clock;
  options.to = clock.wall();
  options.from = options.to - flags.since.value_or(std::chrono::hours(1));
  options.target = flags.target;
  journal::Excerpt excerpt(options.from - journal::kBefore);
  std::set<TargetId> known;
  journal::IncidentIndex incidents;
  const auto read = journal::read_journal(journal,
                                          [&](journal::Event event) {
                                            if (!event.target.name.empty()) known.insert(event.target);
                                            incidents.take(event);
                                            excerpt.add(std::move(event));
                                          },
                                          {.since = options.from - kLeadOfReport});
  if (!read) {
    err << fmt::format("quorumwatch: {}\n", read.error().message());
    return 1;
  }
  if (!read->last_alive) {
    err << fmt::format("quorumwatch: no journal found in {}\n", journal);
    return 1;
  }
  if (!flags.target.empty()) say_what_is_meant(flags.target, known, err);
  options.skipped_lines = read->skipped;
  options.last_alive = read->last_alive;
  if (flags.json) {
    out << exporting::report_json(excerpt.take(), incidents, options) << '\n';
    return out.flush() ? 0 : 1;
  }
  const auto report = journal::write_report(excerpt.take(), incidents, options);
  const bool to_terminal = &out == &std::cout && ::isatty(STDOUT_FILENO) != 0;
  out << (to_terminal ? journal::without_markdown(report) : report);
  out.flush();
  return out ? 0 : 1;
}

}  // namespace qw
