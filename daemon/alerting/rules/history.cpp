#include "daemon/alerting/rules/history.hpp"

#include <chrono>
#include <map>
#include <string>
#include <utility>

namespace qw::rules {

Nanoseconds keep_history(store::Store& store, const RuleEngine& engine) {
  Nanoseconds all{};
  std::map<std::string, Nanoseconds> longer;
  for (const auto& [name, back] : engine.reaches()) {
    // A round may end slightly after the evaluation time.
    const Nanoseconds kept = std::chrono::milliseconds(back + 1000);
    (name.empty() ? all : longer[name]) = kept;
  }
  store.keep_longer(std::move(longer));
  return all;
}

}  // namespace qw::rules
