#pragma once
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "probes/common/service/check_result.hpp"
#include "probes/probe.hpp"

namespace qw::probes {

/// Declares `read_check`. `request` completes the sentence "Checks that each member serves ...".
bool read_check_field(config::Fields& fields, std::string_view request);

/// Reads on the clients' path from each member: every 15 s, and in every round while a read fails.
class ReadCheck {
 public:
  struct Member {
    std::string name;
    bool essential = false;  ///< as in ServiceResult
  };
  using Read = std::function<Task<CheckResult>(std::string member, SteadyTime deadline)>;

  ReadCheck(const Clock& clock, bool enabled) : clock_(&clock), enabled_(enabled) {}

  /// Whether run() would read now, so that the probe can leave time for it.
  bool is_due() const { return enabled_ && clock_->steady() >= next_; }
  /// Call it once in each round, after the leadership claims were read, with the members that responded.
  Task<void> run(std::vector<Member> members, Read read, Facts& into, SteadyTime deadline);

 private:
  Task<ServiceResult> read_from(Member member, const Read& read, SteadyTime deadline);

  const Clock* clock_;
  bool enabled_;
  SteadyTime next_;
  std::map<std::string, ServiceResult> settled_;  ///< the members whose last read did not fail
};

}  // namespace qw::probes
