#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/round.hpp"
#include "daemon/history/recording/run.hpp"

/// Reads what writer.hpp writes, of this version and of all before it.
namespace qw::recording {

/// One recorded round, with its facts and polls but without samples. All its steady times are on a timeline
/// that continues across restarts.
struct Recorded {
  Round round;
  std::shared_ptr<const Run> run;
  std::size_t bytes = 0;  ///< about the memory that its facts take, or would if they had all been read
};

/// Moves the facts of one poll out of the round.
Facts take_poll(Round& round, std::size_t poll);

class Reader {
 public:
  /// Of one round; further ones are skipped. A cluster of 20,000 partitions has some hundreds.
  static constexpr std::size_t kMaxFacts = 200'000;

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
  /// Ends the input and passes on the last round.
  void end();
  /// Ends truncated input and discards the incomplete last round.
  void cut();
  /// Merges a second recording into this one by time. Each call of `feed` adds some text to the returned
  /// reader, or returns false at the end. end_merge() passes on its remaining rounds.
  Reader& merge(std::function<bool()> feed);
  void end_merge();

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
