#include "probes/systems/haproxy/wire/haproxy_stats.hpp"

#include "daemon/core/base/shown_name.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::wire {
namespace {

constexpr std::size_t kMaxCsvColumns = 1024, kMaxCsvRows = 100'000;

/// The description of a failed check is quoted, and may contain commas.
std::vector<std::string_view> take_cells(std::string_view& rest) {
  const auto line = rest.substr(0, rest.find('\n'));
  rest.remove_prefix(std::min(rest.size(), line.size() + 1));
  std::vector<std::string_view> out;
  bool quoted = false;
  for (std::size_t from = 0, at = 0; at <= line.size() && out.size() < kMaxCsvColumns; ++at) {
    if (at == line.size() || (line[at] == ',' && !quoted)) {
      out.push_back(line.substr(from, at - from));
      from = at + 1;
    } else if (line[at] == '"') {
      quoted = !quoted;
    }
  }
  return out;
}

struct StatsRow {
  const std::map<std::string_view, std::size_t>* columns;
  std::vector<std::string_view> cells;

  std::string_view operator[](std::string_view name) const {
    const auto found = columns->find(name);
    return found == columns->end() || found->second >= cells.size() ? std::string_view()
                                                                    : cells[found->second];
  }
  std::uint64_t count(std::string_view name) const { return parse_uint64((*this)[name]).value_or(0); }
};

HaproxyServer::State server_state(const StatsRow& row) {
  using enum HaproxyServer::State;
  const auto status = row["status"];
  if (status == "MAINT (resolution)") return unresolved;
  if (status.starts_with("MAINT") || status.starts_with("DRAIN") || status.starts_with("NOLB") ||
      row["weight"] == "0")
    return off;
  if (status.starts_with("DOWN")) return down;
  if (status == "no check") return unchecked;
  if (row["check_status"].ends_with("INI") || !status.starts_with("UP")) return unknown;
  return status == "UP" ? up : failing;
}

HaproxyServer read_haproxy_server(const StatsRow& row) {
  // The 502 and 503 responses that HAProxy generates are not in any server's response counts.
  const auto failures = row.count("hrsp_5xx") + row.count("econ") + row.count("eresp");
  const auto answers = row["hrsp_2xx"].empty()
                           ? row.count("stot") - std::min(row.count("stot"), row.count("wretr"))
                           : failures + row.count("hrsp_1xx") + row.count("hrsp_2xx") +
                                 row.count("hrsp_3xx") + row.count("hrsp_4xx");
  return {.name = shown_name(row["svname"], 256),
          .address = shown_name(row["addr"], 256),
          .state = server_state(row),
          .backup = row["bck"] == "1",
          .warming = !row["throttle"].empty(),
          .weight = row.count("weight"),
          .sessions = row.count("scur"),
          .fall = row.count("check_fall"),
          .chosen = row.count("lbtot"),
          .answers = answers,
          .failures = failures,
          .undecided = row["hrsp_2xx"].empty() ? row.count("scur") : 0};
}

}  // namespace

Result<HaproxyStats> parse_haproxy_stats(std::string_view csv) {
  if (!csv.starts_with("# pxname,"))
    return fail(ErrorKind::protocol,
                "the response is not HAProxy statistics: check that the path matches `stats uri`");
  csv.remove_prefix(2);
  std::map<std::string_view, std::size_t> columns;
  for (std::size_t i = 0; const auto name : take_cells(csv)) columns.emplace(name, i++);
  HaproxyStats out;
  for (std::size_t rows = 0; !csv.empty(); ++rows) {
    if (rows == kMaxCsvRows) return fail(ErrorKind::too_large, "the statistics have more than 100,000 lines");
    const StatsRow row{&columns, take_cells(csv)};
    const bool is_server = row["type"] == "2";
    if (!is_server && row["type"] != "1") continue;
    auto& backend = out[shown_name(row["pxname"], 256)];
    if (is_server) {
      backend.servers.push_back(read_haproxy_server(row));
    } else {
      backend.algorithm = sanitize(row["algo"]);
      backend.used = row.count("stot") > 0;
      backend.sticky = !row["cookie"].empty();
    }
  }
  return out;
}

}  // namespace qw::wire
