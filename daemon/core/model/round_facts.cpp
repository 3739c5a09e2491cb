#include "daemon/core/model/round_facts.hpp"

#include <utility>

#include "daemon/core/model/facts.hpp"

namespace qw {

RoundFacts::RoundFacts() : facts_(std::make_unique<Facts>()) {}
RoundFacts::RoundFacts(Facts facts) : facts_(std::make_unique<Facts>(std::move(facts))) {}
RoundFacts::RoundFacts(const RoundFacts& other) : facts_(std::make_unique<Facts>(*other)) {}
RoundFacts::RoundFacts(RoundFacts&& other) noexcept = default;
RoundFacts::~RoundFacts() = default;

RoundFacts& RoundFacts::operator=(RoundFacts other) noexcept {
  facts_.swap(other.facts_);
  return *this;
}

std::set<std::string, std::less<>> RoundFacts::unreachable_members() const {
  std::set<std::string, std::less<>> out;
  for (const auto& failure : facts_->unanswered) out.insert(failure.member);
  return out;
}

}  // namespace qw
