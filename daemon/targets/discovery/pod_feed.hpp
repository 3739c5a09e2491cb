#pragma once
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "config/pod_source.hpp"
#include "daemon/targets/discovery/pod_api.hpp"
#include "daemon/targets/discovery/pod_set.hpp"

namespace qw::members {

/// Keeps the Pods of one query up to date: lists them once, then watches. They stay as they are while the API
/// server is unavailable.
class PodFeed {
 public:
  /// A watch that has lasted this long works. One that ends sooner has failed, however it ended.
  static constexpr Nanoseconds kWorking = std::chrono::seconds(2);

  PodFeed(config::PodSource source, PodSet known) : source_(std::move(source)), pods_(std::move(known)) {}

  /// The first list. Whether it succeeded.
  static Task<bool> start(std::shared_ptr<PodFeed> self, Tools tools, SteadyTime deadline);
  /// Until it is cancelled. `changed` is called when pods() or failure() has changed.
  static Task<void> run(std::shared_ptr<PodFeed> self, Tools tools, std::function<void()> changed);

  const config::PodSource& source() const { return source_; }
  const PodSet& pods() const { return pods_; }
  /// Why pods() may be outdated.
  std::optional<Failure> failure(SteadyTime now) const;

 private:
  Task<ApiResult<void>> list(const Tools& tools, const ApiLogin& login, SteadyTime deadline);
  Task<ApiResult<void>> follow(const Tools& tools, const std::function<void()>& changed);
  ApiResult<void> apply(const wire::PodEvent& event, WallTime now);
  bool is_working(SteadyTime now) const { return watching_since_ && now - *watching_since_ >= kWorking; }
  void note_failure(const ApiFailure& failure);

  config::PodSource source_;
  PodSet pods_;
  std::string resource_version_;  ///< where the next watch resumes; empty: the Pods must be listed first
  std::optional<SteadyTime> watching_since_;
  std::optional<Failure> failure_;
  Nanoseconds backoff_{};  ///< without jitter; doubles with each consecutive failure
  Nanoseconds pause_{};    ///< before the next request
};

}  // namespace qw::members
