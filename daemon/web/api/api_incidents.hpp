#pragma once
#include <string>

#include "daemon/core/async/worker.hpp"
#include "daemon/core/net/http_server.hpp"
#include "daemon/history/journal/journal.hpp"
#include "daemon/history/journal/report.hpp"
#include "daemon/web/pages/view.hpp"

namespace qw::exporting {

/// `quorumwatch report --output=json`, with incidents and events as in the API.
std::string report_json(const std::vector<journal::Event>& events, const journal::IncidentIndex& index,
                        const journal::ReportOptions& options);
/// /api/v1/incidents. The journal is read, and the response is written, on workers.
Task<net::ServerReply> incidents_reply(const journal::Journal& journal, async::WorkerPool& pool);

/// /incident/ID, as status::incident_page(). The status is 404 for an unknown ID.
Task<net::ServerReply> incident_reply(const journal::Journal& journal, async::WorkerPool& pool,
                                      std::string id, status::View view);

/// /incident/ID?report=1: the Markdown of `quorumwatch report`, for one incident.
Task<net::ServerReply> report_reply(const journal::Journal& journal, async::WorkerPool& pool, std::string id,
                                    WallTime now);

}  // namespace qw::exporting
