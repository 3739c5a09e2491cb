#include "probes/signals/names/names.hpp"

#include <utility>

namespace qw::signals {

void Names::begin() {
  names_.clear();
  answers_.clear();
  readings_.clear();
  hints_.clear();
}

void Names::observe(const Facts& facts) {
  names_.insert(names_.end(), facts.names.begin(), facts.names.end());
  for (const auto& answer : facts.name_answers) answers_[answer.name].push_back(answer);
}

void Names::report(SteadyTime now) {
  auto before = std::exchange(histories_, {});
  for (const auto& name : names_) {
    histories_.insert(before.extract(name.name));
    auto& history = histories_[name.name];
    history.observe(name, answers_[name.name], now);
    history.report(now, readings_, hints_);
  }
}

}  // namespace qw::signals
