#pragma once
#include <random>

#include "tests/unit/systems/kafka/scripted_kafka.hpp"

namespace qw::testing {

inline void clear_faults(ScriptedKafka& broker) {
  broker.silent.clear();
  broker.drops.clear();
  broker.halves.clear();
  broker.huge.clear();
  broker.error.clear();
  broker.slow.clear();
}

/// Replaces the broker's fault with a random one, or with none.
inline void draw_fault(ScriptedKafka& broker, std::mt19937& random) {
  const std::vector<Api> apis{Api::api_versions,    Api::metadata,     Api::list_groups,
                              Api::describe_groups, Api::offset_fetch, Api::list_offsets};
  const auto draw = [&random](std::size_t below) { return random() % below; };
  clear_faults(broker);
  const Api api = apis[draw(apis.size())];
  switch (draw(8)) {
    case 0:
      broker.silent = {api};
      break;
    case 1:
      broker.drops = {api};
      break;
    case 2:
      broker.halves = {api};
      break;
    case 3:
      broker.huge = {api};
      break;
    case 4:
      broker.error[api] = 16;
      break;
    case 5:
      broker.slow[api] = std::chrono::milliseconds(30);
      break;
    case 6:
      broker.hang_up();
      break;
    default:
      break;
  }
}

}  // namespace qw::testing
