#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/history/journal/incident_record.hpp"

namespace qw::journal {

/// When the problems of one incident began and ended. Its headline is dated from them, because the incident
/// also covers earlier warnings and the aftermath.
class Occurrences {
 public:
  /// `part` is the member, consumer group or scope that the event is about.
  void observe(const Event& event, std::string_view part, bool lasts);
  void end(const Event& event);
  void merge(const Occurrences& other);
  /// The current period of what `headline` reports, or else the longest one.
  std::optional<Period> period_of(const Event& headline, std::string_view part) const;

 private:
  struct Occurrence {
    std::uint64_t symptom = 0;
    std::string what, part;
    bool is_alert = false, is_outage = false;
    Severity severity = Severity::info;
    Period period;
  };
  std::map<TargetId, std::vector<Occurrence>> by_target_;
};

}  // namespace qw::journal
