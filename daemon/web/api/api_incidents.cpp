#include "daemon/web/api/api_incidents.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/history/journal/timeline_entry.hpp"
#include "daemon/web/api/query_json.hpp"
#include "daemon/web/pages/incident_page.hpp"
#include "daemon/web/pages/page.hpp"
#include "daemon/web/server/site.hpp"

namespace qw::exporting {
namespace {

std::string incident_text_json(std::string_view text) {
  std::string out;
  append_json(out, text);
  return out;
}

std::string incident_json(const journal::IncidentRecord& record) {
  const auto& headline = record.headline;
  std::vector<std::string> evidence;
  for (const auto& [fact, value] : headline.evidence) {
    if (fact == "observed") evidence.push_back(incident_text_json(value));
  }
  std::vector<std::string> targets;
  targets.reserve(record.targets.size());
  for (const auto& target : record.targets)
    targets.push_back(fmt::format(R"({{"system":{},"target":{}}})", incident_text_json(target.system),
                                  incident_text_json(target.name)));
  const auto ended = record.ended();
  return fmt::format(
      R"({{"id":{},"cause":{},"severity":"{}","subject":{},"summary":{},"since":"{}","ended":{},"episodes":{},"evidence":[{}],"affected":[{}]}})",
      incident_text_json(record.id), incident_text_json(record.has_cause() ? headline.what : ""),
      journal::name(headline.severity), incident_text_json(headline.subject),
      incident_text_json(journal::timeline_entry(headline).text), print_timestamp(record.since),
      ended ? incident_text_json(print_timestamp(*ended)) : "null", record.episodes.back().number,
      fmt::join(evidence, ","), fmt::join(targets, ","));
}

std::string incidents_json(const journal::FoundIncidents& found) {
  std::string list;
  for (const auto& record : found.latest) list += (list.empty() ? "" : ",") + incident_json(record);
  std::vector<std::string> warnings;
  if (!found.warning.empty()) warnings.push_back(found.warning);
  return success_json(R"({"incidents":[)" + list + "]}", warnings) + '\n';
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
