#include "daemon/core/model/facts.hpp"

#include <iterator>

namespace qw {
namespace {

template <class T>
void move_to(std::vector<T>& to, std::vector<T>& from) {
  to.insert(to.end(), std::make_move_iterator(from.begin()), std::make_move_iterator(from.end()));
}

}  // namespace

Facts::Facts() = default;
Facts::Facts(const Facts&) = default;
Facts::Facts(Facts&&) noexcept = default;
Facts& Facts::operator=(const Facts&) = default;
Facts& Facts::operator=(Facts&&) noexcept = default;
Facts::~Facts() = default;

FactCounts Facts::counts() const {
  return std::apply([this](auto... list) { return FactCounts{(this->*list).size()...}; }, kFactLists);
}

void Facts::append(Facts&& other) {
  std::apply([&](auto... list) { (move_to(this->*list, other.*list), ...); }, kFactLists);
}

}  // namespace qw
