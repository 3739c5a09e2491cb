#pragma once
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/async/condition_variable.hpp"
#include "daemon/targets/discovery/finder.hpp"

namespace qw::members {

/// Something that people should know of a list of members.
struct News {
  enum class Kind : std::uint8_t { changed, failed, found_again };
  TargetId id;
  Kind kind = Kind::changed;
  std::string text;               ///< "a, b, c (c is new)", or why there may be others
  std::vector<std::string> gone;  ///< who is a member no more
};

/// How things stand with one target whose members are found, or with one template.
struct Standing {
  TargetId id;
  std::size_t found = 0;
  bool failed = false;  ///< what was found last may not be all, or not be so any more
  std::set<std::string_view> reasons = {};
};

/// Looks for the members of the targets that do not name them, for as long as the daemon runs.
class Watch {
 public:
  static constexpr Nanoseconds kLookEvery = std::chrono::seconds(5);
  /// For DNS, in all.
  static constexpr Nanoseconds kPatience = std::chrono::seconds(2);

  struct Told {
    /// The target has other members: gives it a probe for them. An error: it goes on as it is.
    std::function<Result<void>(const TargetId&, const config::FoundPlan&, std::uint64_t fingerprint)> changed;
    std::function<void(const News&)> news;
    CheckTarget check = {};
    async::TaskGroup::OnBug on_bug = {};
    /// Called once for each new warning about a members file. May be null.
    std::function<void(const std::string&)> warn = {};
  };
  Watch(Tools tools, Told told) : tools_(tools), told_(std::move(told)), feeds_(std::move(tools)) {}

  /// Before a configuration is put into effect: adds the targets that its templates stand for, looks for all
  /// members at once and gives its targets what was found, or what the same lists gave before.
  Task<std::shared_ptr<Targets>> prepare(config::Config& config);
  /// The configuration is in effect.
  void adopt(std::shared_ptr<Targets> targets);

  /// Looks every kLookEvery, and when a Pod changes. When the targets of a template change, `update_targets`
  /// must pass the current configuration through prepare() and adopt() again.
  Task<void> run(std::function<Task<void>()> update_targets);
  /// After run() was cancelled.
  Task<void> stop() { return feeds_.stop(); }
  Task<void> look_once();
  std::vector<Standing> standings() const;

 private:
  Task<void> plan(Target& target, config::TargetConfig& into);
  Task<bool> templates_are_outdated(bool check_files);
  Task<void> settle_all();
  Task<void> settle(std::shared_ptr<Targets> targets, Target& target);
  void tell_change(const TargetId& id, const Discovered& before, const Discovered& now) const;
  void tell_failures(const TargetId& id, std::vector<Failure>& told, std::vector<Failure> failures) const;
  void report_warnings(Target& target) const;
  void wake();

  Tools tools_;
  Told told_;
  PodFeeds feeds_;
  std::shared_ptr<Targets> targets_ = std::make_shared<Targets>();
  bool adopted_ = false;
  bool woken_ = false;
  async::ConditionVariable wake_;
};

}  // namespace qw::members
