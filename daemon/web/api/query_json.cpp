#include "daemon/web/api/query_json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <map>

#include "daemon/alerting/promql/literals.hpp"
#include "daemon/alerting/promql/parser.hpp"
#include "daemon/core/base/version.hpp"
#include "daemon/web/api/json_stream.hpp"

namespace qw::exporting {
namespace {

constexpr std::string_view kTruncated = "results truncated due to limit";
/// A larger answer is refused: while it is written to a slow client it is all in memory.
constexpr std::size_t kMostBytes = 32U << 20U;
/// The limit is checked between series, so one more must fit.
constexpr std::size_t kMostReserved = kMostBytes + (1U << 20U);
/// Prometheus shows so many warnings, and so many infos.
constexpr std::size_t kMaxAnnotations = 10;

/// Seconds, with milliseconds only where there are any.
void append_time(std::string& out, promql::Millis at) {
  const auto size = at < 0 ? 0 - static_cast<std::uint64_t>(at) : static_cast<std::uint64_t>(at);
  if (at < 0) out += '-';
  fmt::format_to(std::back_inserter(out), "{}", size / 1000);
  if (size % 1000 != 0) fmt::format_to(std::back_inserter(out), ".{:03}", size % 1000);
}

/// The shortest text that reads back the same, as a string: JSON's numbers know neither NaN nor infinity.
/// Very large and very small samples have an exponent, scalars never.
void append_value(std::string& out, double value) {
  out += '"';
  if (std::isnan(value)) {
    out += "NaN";
  } else if (std::isinf(value)) {
    out += value > 0 ? "+Inf" : "-Inf";
  } else {
    const double size = std::fabs(value);
    const bool exponent = size != 0 && (size < 1e-6 || size >= 1e21);
    std::array<char, 64> buffer{};
    const auto end = std::to_chars(buffer.data(), buffer.data() + buffer.size(), value,
                                   exponent ? std::chars_format::scientific : std::chars_format::fixed);
    out.append(buffer.data(), end.ptr);
  }
  out += '"';
}

void append_point(std::string& out, promql::Millis at, double value) {
  out += '[';
  append_time(out, at);
  out += ',';
  append_value(out, value);
  out += ']';
}

void append_result(std::string& out, const promql::Scalar& scalar) {
  out += '[';
  append_time(out, scalar.at);
  out += fmt::format(",\"{}\"]", promql::print_decimal(scalar.value));
}

void append_result(std::string& out, const promql::Text& text) {
  out += '[';
  append_time(out, text.at);
  out += ',';
  append_json(out, text.value);
  out += ']';
}

std::unexpected<Error> too_long() {
  return fail(ErrorKind::too_large, fmt::format("the response would exceed {} MiB; select fewer series, a "
                                                "shorter range or a larger step, or set a limit",
                                                kMostBytes >> 20U));
}

std::size_t estimate_bytes(const Labels& labels) {
  std::size_t bytes = 32;
  for (const auto& [name, value] : labels) bytes += name.size() + value.size() + 6;
  return bytes;
}

template <class Value>
std::size_t estimate_bytes(const Value& value) {
  constexpr std::size_t kOfPoint = 32;
  std::size_t bytes = 0;
  if constexpr (std::is_same_v<Value, promql::Vector>) {
    for (const auto& sample : value) bytes += estimate_bytes(sample.labels) + kOfPoint;
  } else if constexpr (std::is_same_v<Value, promql::Matrix>) {
    for (const auto& series : value)
      bytes += estimate_bytes(series.labels) + (series.points.size() * kOfPoint);
  }
  return bytes;
}

void append_result(std::string& out, const promql::Vector& vector) {
  out += '[';
  for (const auto& sample : vector) {
    if (out.size() > kMostBytes) return;
    if (out.back() == '}') out += ',';
    out += "{\"metric\":";
    append_json(out, sample.labels);
    out += ",\"value\":";
    append_point(out, sample.at, sample.value);
    out += '}';
  }
  out += ']';
}

/// Lets go of each series once it is written.
void append_result(std::string& out, promql::Matrix& matrix) {
  out += '[';
  for (auto& series : matrix) {
    if (out.size() > kMostBytes) return;
    if (out.back() == '}') out += ',';
    out += "{\"metric\":";
    append_json(out, series.labels);
    out += ",\"values\":[";
    for (const auto& point : series.points) {
      if (out.size() > kMostBytes) return;
      if (out.back() == ']') out += ',';
      append_point(out, point.at, point.value);
    }
    out += "]}";
    series.points = {};
  }
  out += ']';
}

std::string_view type_name(const promql::Value& value) {
  constexpr std::array<std::string_view, 4> kNames{"scalar", "vector", "matrix", "string"};
  return kNames[value.index()];
}

/// True when something was cut off.
bool cut(promql::Value& value, std::size_t limit) {
  const auto shorten = [limit](auto& list) {
    if (limit == 0 || list.size() <= limit) return false;
    list.resize(limit);
    return true;
  };
  if (auto* const vector = std::get_if<promql::Vector>(&value)) return shorten(*vector);
  if (auto* const matrix = std::get_if<promql::Matrix>(&value)) return shorten(*matrix);
  return false;
}

/// "PromQL warning: ... (1:5)"
std::vector<std::string> annotations(const promql::Answer& answer, std::string_view query,
                                     promql::Annotation::Kind kind) {
  std::vector<std::string> out;
  std::size_t omitted = 0;
  for (const auto& annotation : answer.annotations) {
    if (annotation.kind != kind) continue;
    if (out.size() == kMaxAnnotations) {
      ++omitted;
      continue;
    }
    const auto place = promql::ParseError{.span = annotation.span, .message = {}}.print(query);
    out.push_back(fmt::format("{} ({})", annotation.text, place.substr(0, place.find(": "))));
  }
  const bool warnings = kind == promql::Annotation::Kind::warning;
  if (omitted > 0)
    out.push_back(fmt::format("{} more {} annotations omitted", omitted, warnings ? "warning" : "info"));
  return out;
}

void append_list(std::string& out, std::string_view name, const std::vector<std::string>& texts) {
  if (texts.empty()) return;
  out += ',';
  JsonStream([&out](std::string_view piece) { out += piece; }).key(name).texts(texts);
}

template <class All>
Result<std::string> list_json(const All& all, std::size_t limit) {
  std::string data = R"({"status":"success","data":[)";
  std::size_t count = 0;
  for (const auto& each : all) {
    if (limit > 0 && count == limit) break;
    if (count++ > 0) data += ',';
    append_json(data, each);
    if (data.size() > kMostBytes) return too_long();
  }
  data += ']';
  if (count < all.size()) append_list(data, "warnings", {std::string(kTruncated)});
  return std::move(data) + '}';
}

}  // namespace

void append_json(std::string& out, const Labels& labels) {
  out += '{';
  for (const auto& [name, value] : labels) {
    if (out.back() != '{') out += ',';
    append_json(out, name);
    out += ':';
    append_json(out, value);
  }
  out += '}';
}

std::string success_json(const std::function<void(JsonStream&)>& data,
                         const std::vector<std::string>& warnings) {
  return json_object([&](JsonStream& out) {
    out.key("status").text("success");
    out.key("data").object([&] { data(out); });
    if (!warnings.empty()) out.key("warnings").texts(warnings);
  });
}

std::string error_json(std::string_view type, std::string_view message) {
  return json_object([&](JsonStream& out) {
    out.key("status").text("error");
    out.key("errorType").text(type);
    out.key("error").text(message);
  });
}

Result<std::string> answer_json(promql::Answer& answer, std::string_view query, std::size_t limit,
                                MemoryClaim* memory) {
  auto warnings = annotations(answer, query, promql::Annotation::Kind::warning);
  if (cut(answer.value, limit)) warnings.emplace_back(kTruncated);
  const auto expected = std::min(
      std::visit([](const auto& value) { return estimate_bytes(value); }, answer.value), kMostReserved);
  if (memory != nullptr && !memory->try_add(expected)) return too_long();
  std::string out =
      fmt::format(R"({{"status":"success","data":{{"resultType":"{}","result":)", type_name(answer.value));
  // A string that grows needs its memory twice for a moment.
  out.reserve(out.size() + expected);
  std::visit([&out](auto& value) { append_result(out, value); }, answer.value);
  if (out.size() > kMostBytes) return too_long();
  out += '}';
  append_list(out, "warnings", warnings);
  append_list(out, "infos", annotations(answer, query, promql::Annotation::Kind::info));
  out += '}';
  return out;
}

Result<std::string> names_json(const std::set<std::string, std::less<>>& names, std::size_t limit) {
  return list_json(names, limit);
}

Result<std::string> series_json(const std::set<Labels>& series, std::size_t limit) {
  return list_json(series, limit);
}

std::string metadata_json(const store::Snapshot& snapshot, std::string_view metric, std::size_t limit) {
  std::map<std::string_view, const MetricFamily*> families;
  for (const auto& round : snapshot.rounds) {
    for (const auto& sample : round->samples) {
      const auto* const family = sample.series->family;
      if (metric.empty() || family->name == metric) families.emplace(family->name, family);
    }
  }
  while (limit > 0 && families.size() > limit) families.erase(std::prev(families.end()));
  return success_json([&](JsonStream& out) {
    for (const auto& [family_name, family] : families) {
      const boost::json::object entry{{"type", name(family->type)}, {"help", family->help}, {"unit", ""}};
      out.key(family_name).array([&] { out.value(entry); });
    }
  });
}

std::string buildinfo_json() {
  return success_json([](JsonStream& out) {
    out.key("application").text("quorumwatch");
    out.key("version").text(version());
    out.key("revision").text(revision());
    for (const auto* unknown : {"branch", "buildUser", "buildDate", "goVersion"}) out.key(unknown).text("");
  });
}

}  // namespace qw::exporting
