#pragma once
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/history/recording/reader.hpp"

/// Recordings of real clusters that were broken, each with what must come of it (README.md).
namespace qw::traces {

/// One line of the form `# expect last|max|min SERIES VALUE`.
struct Expectation {
  std::string when;
  std::string series;
  double value = 0;
};

struct Trace {
  bool quiet = false;               ///< `# expect quiet`: no shipped alert fires
  std::vector<std::string> alerts;  ///< `# expect alert NAME`: these alerts fire, and no others
  std::vector<Expectation> expectations;
  std::vector<recording::Recorded> rounds;
};

/// All there are, in order of name.
std::vector<std::string> names();
using FindFamily = std::function<const MetricFamily*(std::string_view)>;
/// Throws std::runtime_error with what cannot be read. Without `find_family` what probes report by themselves
/// is left out.
Trace read(const std::string& name, FindFamily find_family = [](std::string_view) { return nullptr; });

/// The same round look by look, for who judges without a target.
struct Looks {
  SteadyTime finished;
  std::vector<Facts> looks;  ///< the first of all members, further ones of single members
};
std::vector<Looks> looks_of(Trace trace);

}  // namespace qw::traces
