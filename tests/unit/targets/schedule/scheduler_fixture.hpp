#pragma once
#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <map>
#include <stdexcept>

#include "daemon/targets/schedule/scheduler.hpp"
#include "tests/support/cpp/patience.hpp"

/// Fake probes, and a loop to schedule them on.
namespace qw::schedule {

enum class Behaviour { answers, slow, hangs, ignores_deadline, throws };

/// What all fake probes of a test did.
struct Seen {
  int asking = 0;
  int most_asking = 0;
  std::map<std::string, int> asking_by_name;
  std::vector<std::string> order;
  bool overlapped = false;  ///< a target was asked twice at a time
};

/// Counts an ask for as long as its frame lives, however it ends.
class Count {
 public:
  Count(Seen& seen, std::string name) : seen_(seen), name_(std::move(name)) {
    seen_.most_asking = std::max(seen_.most_asking, ++seen_.asking);
    if (++seen_.asking_by_name[name_] > 1) seen_.overlapped = true;
    seen_.order.push_back(name_);
  }
  Count(const Count&) = delete;
  Count& operator=(const Count&) = delete;
  ~Count() {
    --seen_.asking;
    --seen_.asking_by_name[name_];
  }

 private:
  Seen& seen_;
  std::string name_;
};

class FakeProbe final : public probes::Probe {
 public:
  FakeProbe(Seen& seen, std::string name, Behaviour behaviour, Nanoseconds takes)
      : seen_(seen), name_(std::move(name)), behaviour_(behaviour), takes_(takes) {}

  Task<Result<Facts>> ask(probes::Question /*question*/, SteadyTime deadline) override {
    Count count(seen_, name_);
    switch (behaviour_) {
      case Behaviour::answers:
        break;
      case Behaviour::slow:
        co_await async::sleep_until(std::chrono::steady_clock::now() + takes_);
        break;
      case Behaviour::hangs:
        co_await async::sleep_until(deadline);
        break;
      case Behaviour::ignores_deadline:
        co_await async::sleep_until(deadline + std::chrono::seconds(60));
        break;
      case Behaviour::throws:
        throw std::runtime_error("a bug");
    }
    Facts facts;
    facts.round_trips.emplace_back().member = "m";
    facts.responded = {{"m"}};
    co_return facts;
  }

 private:
  Seen& seen_;
  std::string name_;
  Behaviour behaviour_;
  Nanoseconds takes_;
};

class Notes final : public Observer {
 public:
  void on_start(const TargetId& id, Nanoseconds late) override {
    ++starts[id.name];
    lateness.push_back(late);
  }
  void on_missed(const TargetId& id, std::uint64_t count) override { missed[id.name] += count; }
  void on_round(RoundPtr round, SteadyTime due) override {
    dues[round->target.name].push_back(due);
    missed_before[round->target.name].push_back(missed[round->target.name]);
    rounds[round->target.name].push_back(std::move(round));
  }
  void on_removed(const TargetId& id) override { removed.push_back(id.name); }
  void on_exchanged(const TargetId& id) override { exchanged.push_back(id.name); }

  std::map<std::string, int> starts;
  std::map<std::string, std::uint64_t> missed;
  std::map<std::string, std::vector<SteadyTime>> dues;
  std::map<std::string, std::vector<std::uint64_t>> missed_before;  ///< each round
  std::map<std::string, std::vector<RoundPtr>> rounds;
  std::vector<std::string> removed;
  std::vector<std::string> exchanged;
  std::vector<Nanoseconds> lateness;
};

class SchedulerTest : public ::testing::Test {
 protected:
  Entry entry(std::string name, Behaviour behaviour, Nanoseconds interval, Nanoseconds timeout,
              std::uint64_t fingerprint = 1, Nanoseconds takes = {}) {
    Entry out;
    out.id = {.system = "fake", .name = name};
    out.fingerprint = fingerprint;
    out.interval = interval;
    out.timeout = timeout;
    out.make = [this, name, behaviour, takes]() -> Result<std::unique_ptr<probes::Target>> {
      ++made[name];
      return std::make_unique<probes::Target>(TargetId{.system = "fake", .name = name},
                                              std::make_unique<FakeProbe>(seen, name, behaviour, takes),
                                              clock);
    };
    return out;
  }
  /// The same target whose probe is now called `probe`.
  Entry with_members(Entry of, std::uint64_t members, std::string probe) {
    of.members_fingerprint = members;
    of.make_probe = [this, probe](const probes::ProbeMemory&) -> Result<std::unique_ptr<probes::Probe>> {
      if (probe.empty()) return fail(ErrorKind::config, "no such file: x.pem");
      ++made[probe];
      return std::make_unique<FakeProbe>(seen, probe, Behaviour::answers, Nanoseconds{});
    };
    return of;
  }
  Entry failing(std::string name, std::string why) {
    auto out =
        entry(std::move(name), Behaviour::answers, std::chrono::seconds(1), std::chrono::seconds(1), 99);
    out.make = [why]() -> Result<std::unique_ptr<probes::Target>> { return fail(ErrorKind::config, why); };
    return out;
  }
  std::unique_ptr<Scheduler> make(std::size_t max_in_flight = Scheduler::kMaxInFlight) {
    return std::make_unique<Scheduler>(
        io.get_executor(), clock, notes,
        [this](std::string_view task, const std::string& what) {
          bugs.push_back(std::string(task) + ": " + what);
        },
        max_in_flight);
  }
  /// False when the condition did not come true in time.
  template <class Condition>
  bool run_until(Condition condition, Nanoseconds within = qw::test::kNoHang) {
    const auto limit = std::chrono::steady_clock::now() + within;
    while (!condition()) {
      if (std::chrono::steady_clock::now() > limit) return false;
      io.restart();
      io.run_one_for(std::chrono::milliseconds(5));
    }
    return true;
  }
  static Task<void> stop_and_note(Scheduler& scheduler, bool& stopped) {
    co_await scheduler.stop();
    stopped = true;
  }
  bool stop(Scheduler& scheduler) {
    bool stopped = false;
    async::TaskGroup group(io.get_executor(),
                           [](std::string_view, const std::string& what) { FAIL() << what; });
    group.spawn("stop", stop_and_note(scheduler, stopped));
    return run_until([&] { return stopped; });
  }

  SystemClock clock;
  Seen seen;
  Notes notes;
  std::map<std::string, int> made;
  std::vector<std::string> bugs;
  asio::io_context io{1};
};

}  // namespace qw::schedule
