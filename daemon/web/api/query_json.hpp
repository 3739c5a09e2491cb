#pragma once
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/alerting/promql/evaluator.hpp"
#include "daemon/core/base/error.hpp"
#include "daemon/core/base/escape.hpp"
#include "daemon/core/series/store.hpp"

/// What the API answers, in the JSON of Prometheus' HTTP API.
namespace qw::exporting {

class JsonStream;

using qw::append_json;
void append_json(std::string& out, const Labels& labels);

/// {"status":"success","data":{...}}, whose keys and values `data` writes.
std::string success_json(const std::function<void(JsonStream&)>& data,
                         const std::vector<std::string>& warnings = {});
std::string error_json(std::string_view type, std::string_view message);

/// A whole answer to a query; more than `limit` series (0: any number) are cut off with a warning. `query` is
/// the text, for the places of warnings. The points are gone after that. Errors, as of the next two:
/// too_large.
Result<std::string> answer_json(promql::Answer& answer, std::string_view query, std::size_t limit,
                                MemoryClaim* memory = nullptr);

/// Names and values of labels: a list in order, cut off at `limit`.
Result<std::string> names_json(const std::set<std::string, std::less<>>& names, std::size_t limit);
Result<std::string> series_json(const std::set<Labels>& series, std::size_t limit);
/// Type and help of every metric of the snapshot, or of that one.
std::string metadata_json(const store::Snapshot& snapshot, std::string_view metric, std::size_t limit);
std::string buildinfo_json();

}  // namespace qw::exporting
