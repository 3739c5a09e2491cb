#pragma once
#include <random>

#include "tests/unit/systems/kafka/scripted_kafka.hpp"

namespace qw::testing {

inline void clear_faults(ScriptedKafka& one) {
  one.silent.clear();
  one.drops.clear();
  one.halves.clear();
  one.huge.clear();
  one.error.clear();
  one.slow.clear();
}

/// Replaces the broker's fault with a random one, or with none.
inline void draw_fault(ScriptedKafka& one, std::mt19937& random) {
  const std::vector<Api> apis{Api::api_versions,    Api::metadata,     Api::list_groups,
                              Api::describe_groups, Api::offset_fetch, Api::list_offsets};
  const auto draw = [&random](std::size_t below) { return random() % below; };
  clear_faults(one);
  const Api api = apis[draw(apis.size())];
  switch (draw(8)) {
    case 0:
      one.silent = {api};
      break;
    case 1:
      one.drops = {api};
      break;
    case 2:
      one.halves = {api};
      break;
    case 3:
      one.huge = {api};
      break;
    case 4:
      one.error[api] = 16;
      break;
    case 5:
      one.slow[api] = std::chrono::milliseconds(30);
      break;
    case 6:
      one.hang_up();
      break;
    default:
      break;
  }
}

}  // namespace qw::testing
