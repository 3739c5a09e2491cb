#pragma once
#include <fmt/format.h>

#include "daemon/history/recording/fact_fields.hpp"

namespace qw::recording {

inline constexpr MetricFamily kFamily{"quorumwatch_test_alarm", MetricType::gauge, "For tests.", "member"};

/// Gives every field of a fact a value of its own that is not its default.
class Filler {
 public:
  template <class T>
  void operator()(std::string_view /*name*/, T& value, const std::type_identity_t<T>& otherwise = {}) {
    fill(value, otherwise);
  }
  void text(std::string_view name, auto& value, Text /*what*/) {
    value = fmt::format("{} {}%:/,;\n\u00e9", name, ++number_);
  }
  void family(std::string_view /*name*/, const MetricFamily*& value) { value = &kFamily; }
  void labels(std::string_view /*name*/, std::vector<std::pair<std::string, std::string>>& value) {
    value = {{"member", fmt::format("a:{},b", ++number_)}, {"kind", "x y"}};
  }
  void error(Error& value) { value = Error(ErrorKind::refused, fmt::format("reason {}", ++number_)); }

 private:
  template <class T>
  void fill(T& value, const T& otherwise) {
    ++number_;
    if constexpr (std::same_as<T, bool>) {
      value = !otherwise;
    } else if constexpr (std::is_enum_v<T>) {
      value = static_cast<T>(value == otherwise && otherwise != T() ? 0 : 1);
    } else if constexpr (std::is_floating_point_v<T>) {
      value = number_ / 7.0;
    } else if constexpr (std::is_integral_v<T>) {
      value = static_cast<T>(number_ + 1000);
    } else if constexpr (std::same_as<T, Nanoseconds>) {
      value = Nanoseconds(-number_);
    } else if constexpr (std::same_as<T, SteadyTime> || std::same_as<T, WallTime>) {
      value = T(std::chrono::seconds(1'795'000'000) + Nanoseconds(number_));
    } else if constexpr (std::same_as<T, RequestTimes>) {
      fill(value.sent, {});
      value.received = value.sent + Nanoseconds(number_);
    } else {
      fields(*this, value);
    }
  }
  template <class T>
  void fill(std::optional<T>& value, const std::optional<T>& /*otherwise*/) {
    fill(value.emplace(), T());
  }
  template <class T>
  void fill(std::vector<T>& value, const std::vector<T>& /*otherwise*/) {
    value.resize(3);  // the first one has defaults alone
    for (std::size_t i = 1; i < value.size(); ++i) fill(value[i], T());
  }

  int number_ = 0;
};

/// A round of two polls, each of which has one fact of every type.
inline Round filled_round() {
  Round round;
  round.target = {.system = "etcd", .name = "control plane"};
  round.number = 7;
  round.started = SteadyTime(std::chrono::seconds(5000));
  round.finished = round.started + std::chrono::milliseconds(12);
  round.at = WallTime(std::chrono::seconds(1'795'000'000));
  round.new_members = true;
  Filler filler;
  fields(filler, round.facts->traits);
  for (int poll = 0; poll < 2; ++poll) {
    const auto add = [&]<class T>(std::vector<T>& list) {
      if constexpr (std::same_as<T, Unanswered>) {
        list.push_back({.member = {}, .asked = {}, .error = Error(ErrorKind::internal, "")});
      } else {
        list.emplace_back();
      }
      fields(filler, list.back());
    };
    std::apply([&](auto... list) { (add((*round.facts).*list), ...); }, kFactLists);
    Look& made = round.looks.emplace_back();
    fields(filler, made);
    made.until = round.facts->counts();
  }
  return round;
}

}  // namespace qw::recording
