#include "tests/simulator/checker.hpp"

#include <algorithm>
#include <utility>

#include "tests/simulator/checks/audit.hpp"

namespace qw::sim {

std::vector<Violation> Checker::check(Exceptions allowed) {
  Audit audit(*run_, allowed);
  check_missing_alerts(audit);
  check_less_monitoring(audit, alone_);
  check_needless_pages(audit);
  check_needless_warnings(audit);
  check_ends(audit);
  check_views(audit);
  check_texts(audit);
  if (!run_->broken_invariant.empty()) audit.add(4, run_->broken_invariant, std::string(), 0);
  return audit.violations();
}

std::vector<Violation> check_run(const Run& run) {
  return Checker(run).check(Exceptions::all());
}

Scenario shrink(Scenario scenario, const Violation& violation) {
  const auto try_without = [&](auto list, Index position) {
    auto smaller = scenario;
    (smaller.*list).erase((smaller.*list).begin() + static_cast<std::ptrdiff_t>(position));
    const bool still_fails =
        std::ranges::count(check_run(simulate(smaller)), violation.what, &Violation::what) > 0;
    if (still_fails) scenario = std::move(smaller);
    return still_fails;
  };
  for (bool is_smaller = true; std::exchange(is_smaller, false);) {
    while (scenario.clusters.size() > 1 && try_without(&Scenario::clusters, scenario.clusters.size() - 1))
      is_smaller = true;
    while (scenario.daemons.size() > 1 && try_without(&Scenario::daemons, scenario.daemons.size() - 1))
      is_smaller = true;
    for (auto i = scenario.faults.size(); i-- > 0;) is_smaller |= try_without(&Scenario::faults, i);
  }
  return scenario;
}

}  // namespace qw::sim
