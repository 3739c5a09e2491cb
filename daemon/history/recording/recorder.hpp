#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/async/condition_variable.hpp"
#include "daemon/core/async/slots.hpp"
#include "daemon/core/async/worker.hpp"
#include "daemon/core/model/round.hpp"
#include "daemon/history/recording/writer.hpp"

namespace qw::recording {

/// Records probe rounds, so that rules can be tested on them later. A worker writes them in batches, and no
/// round waits for the disk.
class Recorder {
 public:
  struct Parts {
    const Clock& clock;
    async::WorkerPool& disk;
    std::string directory;  ///< empty: nothing is kept
    std::string version;
  };
  explicit Recorder(const Parts& parts);
  ~Recorder();

  /// The total size of the files. 0 disables recording and deletes the existing files.
  void set_limit(std::uint64_t max_bytes);
  void on_round(const RoundPtr& round);
  /// Writes until it is cancelled.
  Task<void> run();
  /// Writes the queued rounds, after any write that is in progress.
  Task<void> flush();
  /// Rounds that did not fit into the queue, or whose write failed or timed out.
  std::uint64_t dropped() const { return dropped_; }

  /// The time of the oldest recorded round. Nothing before the first write, or without a recording.
  std::optional<WallTime> start() const { return start_; }

 private:
  struct Files;
  void drop(std::size_t rounds, std::string_view reason);

  const Clock& clock_;
  async::WorkerPool& disk_;
  Run run_;
  std::shared_ptr<Files> files_;                                           ///< null: nothing is kept
  std::shared_ptr<async::Slots> one_ = std::make_shared<async::Slots>(1);  ///< one write at a time
  std::uint64_t max_bytes_ = 0;
  bool forgets_ = false;  ///< the existing files must be deleted
  std::vector<RoundPtr> waiting_;
  std::size_t large_bytes_ = 0;  ///< of the large queued rounds, which are written at once
  async::ConditionVariable large_round_;
  std::uint64_t dropped_ = 0;
  std::optional<WallTime> start_;
  bool dropping_ = false;  ///< has been logged
};

}  // namespace qw::recording
