// Any bytes as the history file: what is readable can be extended, plotted and written again.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "daemon/history/week/week_file.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  auto week = qw::status::parse_week(std::string_view(reinterpret_cast<const char*>(data), size)).value;
  if (!week) std::abort();
  const qw::WallTime now(std::chrono::seconds(1'800'000'000));
  for (const auto& [id, target] : week->targets)
    qw::status::history_of(id, &*week, nullptr, now, std::chrono::days(7));
  qw::status::History recent;
  recent.targets[{.system = "redis", .name = "cache"}].service.fill(qw::status::History::Reach::all);
  for (const int days : {0, -3, 2000, -2000, 0})
    qw::status::add_history(*week, recent, now + std::chrono::days(days));
  const auto again = qw::status::parse_week(qw::status::print_week(*week));
  if (!again.damage.empty() || !again.value || again.value->targets != week->targets) std::abort();
  return 0;
}
