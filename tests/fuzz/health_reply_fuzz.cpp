#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>

#include "daemon/app/commands/status.hpp"
#include "daemon/app/stop_report.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto screen = qw::status_screen(std::string(data, data + size), "http://daemon", false);
  if (screen && screen->text.contains('\x1b')) std::abort();
  const auto report = qw::StopReport::parse(std::string(data, data + size));
  if (report && report->text().contains('\x1b')) std::abort();
  return 0;
}
