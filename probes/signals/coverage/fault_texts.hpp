#pragma once
#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/core/model/facts.hpp"

namespace qw::signals {

/// Exports the names and error messages behind a target's faults, so that annotations can quote them.
class FaultTexts {
 public:
  static const MetricFamily kFamily;
  /// Series of one target, for each kind of fault.
  static constexpr std::size_t kMaxPerKind = 10;
  /// A new text replaces the exported one after this many successive rounds, and at most kMaxChanges times
  /// during a fault. A text that contains a counter or a time would otherwise start a series in every round.
  static constexpr unsigned kRoundsToChange = 3;
  static constexpr unsigned kMaxChanges = 5;
  /// A fault that returns within this many rounds is the same fault.
  static constexpr unsigned kRoundsRemembered = 120;

  /// Without `success`, only the errors of the probes are current.
  void report(const Facts& facts, bool success, Samples& out);

 private:
  using Subject = std::vector<std::pair<std::string, std::string>>;
  struct Text {
    std::string exported;
    std::string candidate;
    unsigned candidate_rounds = 0;
    unsigned changes = 0;
    unsigned absent_rounds = 0;
    bool current = false;
  };
  void note(std::string_view what, Subject subject, std::string_view text);

  std::map<std::string, std::map<Subject, Text>, std::less<>> kinds_;
};

}  // namespace qw::signals
