#pragma once
#include "probes/signals/judgement.hpp"
#include "tests/support/cpp/round_values.hpp"

namespace qw::probes {

/// Facts through the signals, round by round, without a probe or a clock.
class SignalRounds {
 public:
  /// When the next round is.
  SteadyTime now() const { return now_; }
  RequestTimes asked() const { return {now_, now_}; }

  void round(Facts facts, Nanoseconds then = std::chrono::seconds(5)) {
    judgement_.begin();
    judgement_.derive(facts);
    judgement_.observe(facts);
    judgement_.report(now_, samples_, &overflow_);
    last_.unexported = overflow_.take();
    judgement_.add_readings(facts.readings);
    for (const auto& reading : facts.readings) {
      std::vector<Samples::Label> labels;
      labels.reserve(reading.labels.size());
      for (const auto& [name, text] : reading.labels) labels.push_back({name, text});
      samples_.add(*reading.family, reading.value, labels);
    }
    last_.consumers = judgement_.consumers();
    last_.samples = samples_.take();
    last_.layout = samples_.layout();
    last_.facts = std::move(facts);
    now_ += then;
  }
  const Round& last() const { return last_; }
  /// As value(), without the prefix of the name.
  std::optional<double> operator()(const std::string& family, std::string_view label = "",
                                   std::string_view is = "") const {
    return value(last_, "quorumwatch_" + family, label, is);
  }

 private:
  signals::Judgement judgement_;
  Samples samples_{"any", "t"};
  signals::ConsumerOverflow overflow_{"any", "t"};
  Round last_;
  SteadyTime now_{std::chrono::hours(1)};
};

}  // namespace qw::probes
