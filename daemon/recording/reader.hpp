#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/model/facts.hpp"
#include "daemon/model/round.hpp"
#include "daemon/recording/run.hpp"

/// Reads what writer.hpp writes, of this version and of all before it.
namespace qw::recording {

/// One round as it was recorded: with its facts and looks, without samples. Its steady times are on a time
/// line that goes on over restarts, and so are those of its facts.
struct Recorded {
  Round round;
  std::shared_ptr<const Run> run;
  std::size_t bytes = 0;  ///< about the memory that its facts take, or would if they had all been read
};

/// Moves out what one look of a round found.
Facts take_look(Round& round, std::size_t look);

class Reader {
 public:
  /// Of one round; further ones are skipped. A cluster of 20,000 partitions has some hundreds.
  static constexpr std::size_t kMostFacts = 200'000;

  struct Parts {
    /// The family of a metric that a probe reports by itself; null: there is none of that name.
    std::function<const MetricFamily*(std::string_view)> find_family;
    std::function<void(Recorded)> take;
    bool skips_consumers = false;       ///< leaves out the facts about queues, consumer groups and their logs
    std::size_t most_bytes = SIZE_MAX;  ///< a round gets no further facts beyond this
  };
  explicit Reader(Parts parts);
  ~Reader();
  Reader(const Reader&) = delete;
  Reader& operator=(const Reader&) = delete;

  /// Text in pieces of any size.
  void add(std::string_view text);
  /// There is no more for now: gives on the last round.
  void end();
  /// The same where the text has no end: the last round is not whole, and left out.
  void cut();

  struct Outcome {
    std::uint64_t rounds = 0;
    std::uint64_t skipped = 0;                ///< lines that cannot be read
    std::string problem;                      ///< of the first of them
    std::uint64_t cuts = 0;                   ///< places at which the recording is truncated or damaged
    std::optional<WallTime> first_cut_after;  ///< the last whole round before the first cut
  };
  const Outcome& outcome() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace qw::recording
