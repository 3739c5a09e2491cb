#pragma once
#include <array>
#include <cstddef>
#include <functional>
#include <memory>
#include <set>
#include <string>

namespace qw {

struct Facts;

/// The size of each list of a Facts, in the order of kFactLists.
using FactCounts = std::array<std::size_t, 40>;

/// The facts of a round, held by value behind a pointer, so that code that reads only a round's samples is
/// not compiled again when a fact changes. To read them, include facts.hpp.
class RoundFacts {
 public:
  RoundFacts();
  RoundFacts(Facts facts);
  RoundFacts(const RoundFacts& other);
  /// `other` may only be destroyed or assigned to afterwards.
  RoundFacts(RoundFacts&& other) noexcept;
  RoundFacts& operator=(RoundFacts other) noexcept;
  ~RoundFacts();

  Facts& operator*() { return *facts_; }
  const Facts& operator*() const { return *facts_; }
  Facts* operator->() { return facts_.get(); }
  const Facts* operator->() const { return facts_.get(); }

  std::set<std::string, std::less<>> unreachable_members() const;

 private:
  std::unique_ptr<Facts> facts_;
};

}  // namespace qw
