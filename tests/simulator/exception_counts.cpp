#include "tests/simulator/exception_counts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "tests/simulator/checker.hpp"

namespace qw::sim {

void ExceptionCounts::add(const std::string& name, const Run& run) {
  Checker checker(run);
  const auto remaining = checker.check(Exceptions::all());
  for (const auto& violation : remaining)
    failures_ += fmt::format("{}: property {}: {}\n", name, violation.property, violation.what);
  ++runs_;
  failed_with_all_ += remaining.empty() ? 0U : 1U;
  if (checker.check(Exceptions::none()).empty()) return;

  ++failed_without_any_;
  const auto is_new = [&remaining](const Violation& violation) {
    return std::ranges::count(remaining, violation.what, &Violation::what) == 0;
  };
  for (const auto& exception : kExceptions) {
    if (std::ranges::any_of(checker.check(Exceptions::all().without(exception.id)), is_new))
      needed_by_[exception.id].push_back(name);
  }
}

std::string ExceptionCounts::print() const {
  auto out = failures_;
  for (const auto& exception : kExceptions) {
    const auto found = needed_by_.find(exception.id);
    const bool is_needed = found != needed_by_.end();
    out +=
        fmt::format("{:5}  {:31} {}", is_needed ? found->second.size() : 0, exception.name, exception.reason);
    out += is_needed ? fmt::format(" ({})\n", fmt::join(found->second | std::views::take(3), ", ")) : "\n";
  }
  const auto percent = [this](unsigned failed) { return 100.0 * failed / std::max(runs_, 1U); };
  return out +
         fmt::format("Of {} runs, {} ({:.1f}%) fail with all exceptions, and {} ({:.1f}%) without any\n",
                     runs_, failed_with_all_, percent(failed_with_all_), failed_without_any_,
                     percent(failed_without_any_));
}

}  // namespace qw::sim
