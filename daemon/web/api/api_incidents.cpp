#include "daemon/web/api/api_incidents.hpp"

#include <utility>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/history/journal/event_json.hpp"
#include "daemon/history/journal/incidents.hpp"
#include "daemon/web/api/json_stream.hpp"
#include "daemon/web/api/query_json.hpp"
#include "daemon/web/pages/incident_page.hpp"
#include "daemon/web/server/site.hpp"

namespace qw::exporting {
namespace {

void write_incident(const journal::IncidentRecord& record, JsonStream& out) {
  const auto& ended = record.ended;
  const auto& period = record.headline_period;
  const auto causes = record.headline_causes();
  const bool has_cause = !causes.empty() || (!record.causes.empty() && !record.is_about_split());
  const auto& diagnosis = !has_cause       ? record.worst
                          : causes.empty() ? record.causes.front().diagnosis
                                           : causes.front()->diagnosis;
  out.key("id").text(record.id);
  out.key("cause").text(has_cause ? diagnosis.what : "");
  out.key("severity").text(journal::name(record.worst.severity));
  out.key("subject").text(diagnosis.subject);
  out.key("summary").text(record.summary());
  out.key("headline").text(record.headline());
  out.key("impact").text(name(impact_of(record.alert && record.has_paged() ? *record.alert : record.worst)));
  out.key("cause_summary").text(record.cause());
  out.key("first_step").text(record.first_step());
  out.key("notified").value(record.alert.has_value());
  out.key("paged").value(record.has_paged());
  out.key("since").text(print_timestamp(record.since));
  out.key("ended").value(ended ? boost::json::value(print_timestamp(*ended)) : nullptr);
  out.key("headline_since").text(print_timestamp(period.since));
  out.key("headline_ended")
      .value(period.ended ? boost::json::value(print_timestamp(*period.ended)) : nullptr);
  out.key("episodes").value(record.episodes);

  out.key("evidence").array([&] {
    for (const auto& [fact, value] : diagnosis.evidence) {
      if (fact == "observed") out.text(value);
    }
  });
  out.key("affected").objects(record.targets, [](const TargetId& target, JsonStream& entry) {
    entry.key("system").text(target.system);
    entry.key("target").text(target.name);
  });
}

std::string incidents_json(const journal::FoundIncidents& found) {
  std::vector<std::string> warnings;
  if (!found.warning.empty()) warnings.push_back(found.warning);
  const auto data = [&](JsonStream& out) { out.key("incidents").objects(found.latest, write_incident); };
  return success_json(data, warnings) + '\n';
}

}  // namespace

std::string report_json(const std::vector<journal::Event>& events, const journal::IncidentIndex& index,
                        const journal::ReportOptions& options) {
  journal::Search wanted;
  wanted.since = options.from;
  wanted.target = options.target;
  return json_object([&](JsonStream& out) {
    out.key("from").text(print_timestamp(options.from));
    out.key("to").text(print_timestamp(options.to));
    out.key("incidents").objects(incidents_in(index, options), [](const auto* record, JsonStream& entry) {
      write_incident(*record, entry);
    });
    out.key("downtime").objects(find_gaps(events, options), [](const journal::Gap& gap, JsonStream& entry) {
      entry.key("from").text(print_timestamp(gap.from));
      entry.key("to").text(print_timestamp(gap.to));
    });
    out.key("events").array([&] {
      for (const auto& event : events) {
        if (matches(event, wanted)) out.encoded(encode_event(event));
      }
    });
    out.key("skipped_lines").value(options.skipped_lines);
  });
}

Task<net::ServerReply> incidents_reply(const journal::Journal& journal, async::WorkerPool& pool) {
  auto found = co_await journal.incidents("");
  auto writing = async::run(&pool, [all = std::move(found)] { return incidents_json(all); });
  auto body = co_await std::move(writing);
  co_return body ? net::json_reply(200, std::move(*body))
                 : net::json_reply(503, error_json("timeout", body.error().message()));
}

Task<net::ServerReply> incident_reply(const journal::Journal& journal, async::WorkerPool& pool,
                                      std::string id, status::View view) {
  auto found = co_await journal.incidents(id);
  const unsigned code = found.wanted || id.empty() ? 200 : 404;
  auto writing = async::run(&pool, [id, shown = std::move(view), all = std::move(found)] {
    return status::incident_page(shown, id, all);
  });
  auto html = co_await std::move(writing);
  co_return html ? page_reply(code, std::move(*html)) : timeout_reply(html.error());
}

Task<net::ServerReply> report_reply(const journal::Journal& journal, async::WorkerPool& pool, std::string id,
                                    WallTime now) {
  auto found = co_await journal.incidents(id);
  if (!found.wanted) co_return net::text_reply(404, "this daemon's journal does not have the incident\n");
  auto writing = async::run(&pool, [now, incident = std::move(*found.wanted), warning = found.warning] {
    return (warning.empty() ? "" : journal::escape_markdown(warning) + "\n\n") +
           journal::write_report(incident, now);
  });
  auto text = co_await std::move(writing);
  co_return text ? net::text_reply(200, std::move(*text)) : timeout_reply(text.error());
}

}  // namespace qw::exporting
