#include "probes/signals/backends/backends.hpp"

#include <utility>

namespace qw::signals {

void Backends::begin() {
  first_poll_ = true;
  readings_.clear();
}

void Backends::observe(const Facts& facts) {
  if (!std::exchange(first_poll_, false)) return;
  auto before = std::exchange(histories_, {});
  for (const auto& failed : facts.unanswered) histories_.insert(before.extract(failed.member));
  for (const auto& backend : facts.backends) {
    if (backend.expect == BackendExpectation::ignore) continue;
    auto& of_member = histories_[backend.member];
    of_member.insert(before[backend.member].extract(backend.name));
    of_member[backend.name].evaluate(backend, readings_);
  }
}

}  // namespace qw::signals
