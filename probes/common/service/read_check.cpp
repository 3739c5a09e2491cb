#include "probes/common/service/read_check.hpp"

#include <fmt/format.h>

#include <utility>

namespace qw::probes {
namespace {

constexpr Nanoseconds kReadCheckInterval = std::chrono::seconds(15);
/// A read that has less time than this would time out on a healthy member too.
constexpr Nanoseconds kShortestReadBudget = std::chrono::milliseconds(150);

}  // namespace

bool read_check_field(config::Fields& fields, std::string_view request) {
  bool enabled = true;
  fields.optional("read_check", &enabled, fmt::format("Checks that each member serves {}.", request));
  return enabled;
}

Task<ServiceResult> ReadCheck::read_from(Member member, const Read& read, SteadyTime deadline) {
  const auto sent = clock_->steady();
  auto result = co_await read(member.name, deadline);
  const auto received = clock_->steady();
  if (result.outcome == ServiceOutcome::unavailable && deadline - sent < kShortestReadBudget)
    result = CheckResult::skipped("the probe round left too little time: raise the target's timeout");
  co_return ServiceResult{.member = std::move(member.name),
                          .asked = {.sent = sent, .received = received},
                          .operation = Operation::read,
                          .outcome = result.outcome,
                          .essential = member.essential,
                          .reason = std::move(result.reason)};
}

Task<void> ReadCheck::run(std::vector<Member> members, Read read, Facts& into, SteadyTime deadline) {
  if (!enabled_) {
    into.service.push_back(not_verified(Operation::read, "read_check is false"));
    co_return;
  }
  const bool all_due = is_due();
  if (all_due) next_ = clock_->steady() + kReadCheckInterval;
  auto before = std::exchange(settled_, {});
  std::vector<Task<ServiceResult>> reads;
  for (auto& member : members) {
    auto last = before.extract(member.name);
    if (all_due || !last) {
      reads.push_back(read_from(std::move(member), read, deadline));
      continue;
    }
    if (last.mapped().outcome == ServiceOutcome::skipped) into.service.push_back(last.mapped());
    settled_.insert(std::move(last));
  }
  if (reads.empty()) co_return;
  auto results = co_await async::all(std::move(reads));
  for (auto& result : results) {
    if (result.outcome == ServiceOutcome::succeeded || result.outcome == ServiceOutcome::skipped) {
      settled_.emplace(result.member, result);
    } else {
      // Whether clients are still served depends on the other members.
      next_ = {};
    }
    into.service.push_back(std::move(result));
  }
}

}  // namespace qw::probes
