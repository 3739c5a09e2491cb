#include "daemon/web/api/api_incidents.hpp"

#include <utility>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/history/journal/timeline_entry.hpp"
#include "daemon/web/api/json_stream.hpp"
#include "daemon/web/api/query_json.hpp"
#include "daemon/web/pages/incident_page.hpp"
#include "daemon/web/pages/page.hpp"
#include "daemon/web/server/site.hpp"

namespace qw::exporting {
namespace {

void write_incident(const journal::IncidentRecord& record, JsonStream& out) {
  const auto& headline = record.headline;
  const auto ended = record.ended();
  out.key("id").text(record.id);
  out.key("cause").text(record.has_cause() ? headline.what : "");
  out.key("severity").text(journal::name(headline.severity));
  out.key("subject").text(headline.subject);
  out.key("summary").text(journal::timeline_entry(headline).text);
  out.key("since").text(print_timestamp(record.since));
  out.key("ended").value(ended ? boost::json::value(print_timestamp(*ended)) : nullptr);
  out.key("episodes").value(record.episodes.back().number);

  out.key("evidence").array([&] {
    for (const auto& [fact, value] : headline.evidence) {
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
  if (!html) co_return timeout_reply(html.error());
  auto reply = net::reply(code, "text/html; charset=utf-8", std::move(*html));
  reply.headers.emplace_back("Cache-Control", "no-store");
  reply.headers.emplace_back("Content-Security-Policy", status::kPolicy);
  co_return reply;
}

}  // namespace qw::exporting
