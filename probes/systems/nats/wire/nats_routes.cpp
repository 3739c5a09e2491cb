#include "probes/systems/nats/wire/nats_routes.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "probes/wire/json_reader.hpp"

namespace qw::wire {
namespace {

/// Go's notation for a time below one minute, such as "20.39ms".
std::optional<Nanoseconds> parse_route_time(std::string_view text) {
  static constexpr std::pair<std::string_view, double> kUnits[] = {
      {"ns", 1}, {"\xC2\xB5s", 1e3}, {"ms", 1e6}, {"s", 1e9}};
  double number = 0;
  const auto* const last = text.data() + text.size();
  const auto [end, error] = std::from_chars(text.data(), last, number, std::chars_format::fixed);
  if (error != std::errc() || !(number > 0 && number < 1000)) return std::nullopt;
  for (const auto& [unit, nanoseconds] : kUnits) {
    if (std::string_view(end, last) == unit)
      return std::chrono::round<Nanoseconds>(std::chrono::duration<double, std::nano>(number * nanoseconds));
  }
  return std::nullopt;
}

}  // namespace

Result<NatsRouteTimes> parse_nats_routez(std::string_view body) {
  auto root = JsonReader::of(body);
  NatsRouteTimes out;
  for (auto& route : root.list("routes")) {
    // A new route has no time yet.
    const auto time = parse_route_time(route.text("rtt"));
    if (!time) continue;
    auto& fastest = out.try_emplace(route.name("remote_id"), *time).first->second;
    fastest = std::min(fastest, *time);
  }
  return root.finish(std::move(out));
}

}  // namespace qw::wire
