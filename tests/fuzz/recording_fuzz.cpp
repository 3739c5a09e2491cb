// An untrusted recording: what was read must survive writing and reading unchanged.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/history/recording/reader.hpp"
#include "daemon/history/recording/writer.hpp"
#include "daemon/history/replay/families.hpp"

namespace {

std::string again(std::string_view text) {
  std::string out;
  qw::recording::Reader reader(
      {.find_family = qw::replay::find_family, .take = [&](qw::recording::Recorded recorded) {
         auto run = *recorded.run;
         run.line = {};
         qw::recording::write(out, run,
                              std::vector{std::make_shared<const qw::Round>(std::move(recorded.round))});
       }});
  reader.add(text);
  reader.end();
  return out;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto once = again({reinterpret_cast<const char*>(data), size});
  if (again(once) != once) std::abort();
  return 0;
}
