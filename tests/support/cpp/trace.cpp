#include "tests/support/cpp/trace.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "daemon/history/recording/files.hpp"
#include "tests/support/cpp/source_dir.hpp"

namespace qw::traces {
namespace {

const std::filesystem::path kFolder = qw::test::source_dir() + "/tests/replay/traces";

}  // namespace

std::vector<std::string> names() {
  std::vector<std::string> out;
  for (const auto& entry : std::filesystem::directory_iterator(kFolder)) {
    if (entry.path().extension() == ".expect") out.push_back(entry.path().stem());
  }
  std::ranges::sort(out);
  return out;
}

Trace read(const std::string& name, FindFamily find_family) {
  Trace trace;
  recording::Reader reader({.find_family = std::move(find_family), .take = [&](recording::Recorded one) {
                              trace.rounds.push_back(std::move(one));
                            }});
  const auto packed = kFolder / (name + ".rec.gz");
  const auto opened =
      recording::read_file(std::filesystem::exists(packed) ? packed : kFolder / (name + ".rec"), reader);
  if (!opened) throw std::runtime_error(opened.error().message());
  if (reader.outcome().skipped > 0) throw std::runtime_error(name + ": " + reader.outcome().problem);
  std::ifstream in(kFolder / (name + ".expect"));
  for (std::string line; std::getline(in, line);) {
    if (!line.starts_with("# expect ")) continue;
    trace.quiet = trace.quiet || line == "# expect quiet";
    if (line == "# expect quiet") continue;
    if (constexpr std::string_view kAlert = "# expect alert "; line.starts_with(kAlert)) {
      trace.alerts.push_back(line.substr(kAlert.size()));
      continue;
    }
    std::istringstream words(line.substr(9));
    Expectation one;
    if (!(words >> one.when >> one.series >> one.value)) throw std::runtime_error(name + ": " + line);
    trace.expectations.push_back(std::move(one));
  }
  return trace;
}

std::vector<Looks> looks_of(Trace trace) {
  std::vector<Looks> out;
  for (auto& [round, run, bytes] : trace.rounds) {
    auto& looks = out.emplace_back(Looks{.finished = round.finished, .looks = {}}).looks;
    for (std::size_t i = 0; i < round.looks.size(); ++i) looks.push_back(recording::take_poll(round, i));
  }
  return out;
}

}  // namespace qw::traces
