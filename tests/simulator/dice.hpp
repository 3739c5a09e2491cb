#pragma once
#include <cstdint>
#include <initializer_list>
#include <random>

#include "tests/simulator/scenario.hpp"

namespace qw::sim {

/// The standard's distributions differ between libraries, but its generators do not.
class Dice {
 public:
  explicit Dice(std::uint32_t seed) : generator_(seed) {}
  Index below(Index count) { return generator_() % count; }
  int between(int least, int most) {
    return least + static_cast<int>(below(static_cast<Index>(most - least) + 1));
  }
  bool percent(Index chance) { return below(100) < chance; }
  template <class Value>
  Value pick(std::initializer_list<Value> values) {
    return *(values.begin() + below(values.size()));
  }

 private:
  std::mt19937 generator_;
};

}  // namespace qw::sim
