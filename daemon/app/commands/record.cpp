#include "daemon/app/commands/record.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <iostream>
#include <set>

#include "daemon/alerting/evaluation/rule_service.hpp"
#include "daemon/app/commands/find_members.hpp"
#include "daemon/app/commands/inputs.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/gzip.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/base/version.hpp"
#include "daemon/history/recording/files.hpp"
#include "daemon/history/recording/renamer.hpp"
#include "daemon/history/recording/writer.hpp"
#include "daemon/history/replay/families.hpp"
#include "daemon/targets/schedule/scheduler.hpp"
#include "daemon/targets/target_plan.hpp"

namespace qw {
namespace {

/// How long the daemon may take to write its latest rounds.
constexpr Nanoseconds kWritten = std::chrono::seconds(7);

bool is_selected(const Flags& flags, const TargetId& target) {
  return flags.targets.empty() || std::ranges::any_of(flags.targets, [&](const std::string& requested) {
           return requested == target.name || requested == target.system + "/" + target.name;
         });
}

/// Compresses and writes the rounds of the selected targets.
class Sink {
 public:
  Sink(const Flags& flags, std::ostream& out) : flags_(flags), out_(out) {}
  ~Sink() { write(); }
  Sink(const Sink&) = delete;
  Sink& operator=(const Sink&) = delete;

  void take(const recording::Run& run, Round round) {
    names_.insert(round.target.name);
    if (!is_selected(flags_, round.target)) return;
    if (run != run_ || waiting_.size() >= 1000) write();
    run_ = run;
    if (flags_.anonymous) renamer_.rename(round);
    targets_.insert(round.target);
    ++rounds_;
    waiting_.push_back(std::make_shared<const Round>(std::move(round)));
  }
  void write() {
    if (waiting_.empty()) return;
    std::string text;
    recording::write(text, run_, waiting_);
    waiting_.clear();
    out_ << gzip(text);
  }

  /// The requested names that no round had.
  std::vector<std::string> missing() const {
    std::vector<std::string> out;
    for (const auto& requested : flags_.targets) {
      if (!names_.contains(requested.substr(requested.find('/') + 1))) out.push_back(requested);
    }
    return out;
  }
  std::uint64_t rounds() const { return rounds_; }
  std::string summary() const {
    std::string names;
    for (const auto& target : targets_)
      names += fmt::format("{}{} {}", names.empty() ? "" : ", ", target.system, sanitize(target.name));
    return fmt::format("{} probe round{} of {}", rounds_, rounds_ == 1 ? "" : "s", names);
  }

 private:
  const Flags& flags_;
  std::ostream& out_;
  recording::Renamer renamer_;
  recording::Run run_;
  std::vector<RoundPtr> waiting_;
  std::set<std::string, std::less<>> names_;
  std::set<TargetId> targets_;
  std::uint64_t rounds_ = 0;
};

/// Reads the daemon's recording. With --for, first waits until that period is recorded.
Result<void> take_recorded(const Flags& flags, const std::string& directory, Sink& into) {
  const SystemClock clock;
  const auto now = clock.wall();
  const auto from = now - flags.since.value_or(flags.record_for ? Nanoseconds(0) : std::chrono::hours(1));
  const auto until = now + flags.record_for.value_or(Nanoseconds(0));
  if (flags.record_for) {
    asio::io_context io(1);
    asio::steady_timer(io, *flags.record_for + kWritten).wait();
  }
  recording::Reader reader({.find_family = replay::find_family, .take = [&](recording::Recorded recorded) {
                              if (recorded.round.at < from || recorded.round.at > until) return;
                              // The reader has already added `line` to the times.
                              auto run = *recorded.run;
                              run.line = {};
                              into.take(run, std::move(recorded.round));
                            }});
  return recording::read_directory(directory, from, reader);
}

/// Probes the targets without a daemon, each at its interval.
class DirectProbing final : public schedule::Observer {
 public:
  explicit DirectProbing(Sink& into) : into_(into) {}

  Result<void> probe_for(const config::Config& config, Nanoseconds time) {
    asio::io_context io(1);
    const SystemClock clock;
    run_ = {.began = clock.wall(),
            .line = clock.wall().time_since_epoch() - clock.steady().time_since_epoch(),
            .version = std::string(version())};
    net::Resolver resolver(io.get_executor(), {});
    net::Net net(io.get_executor(), resolver);
    std::string bug;
    const async::TaskGroup::OnBug on_bug = [&bug](std::string_view task, const std::string& what) {
      bug = fmt::format("{}: {}", task, what);
    };
    schedule::Scheduler scheduler(io.get_executor(), clock, *this, on_bug);
    const auto errors = scheduler.replace(make_entries(config, {.net = net, .clock = clock}));
    if (!errors.empty()) return std::unexpected(errors.front());
    io.run_for(time);
    async::TaskGroup tasks(io.get_executor(), on_bug);
    tasks.spawn("stop", scheduler.stop());
    io.restart();
    while (tasks.size() > 0) io.run_one();
    if (!bug.empty()) return fail(ErrorKind::internal, bug);
    return {};
  }

 private:
  void on_start(const TargetId& /*id*/, Nanoseconds /*late*/) override {}
  void on_missed(const TargetId& /*id*/, std::uint64_t /*rounds*/) override {}
  void on_round(RoundPtr round, SteadyTime /*due*/) override { into_.take(run_, *round); }
  void on_removed(const TargetId& /*id*/) override {}

  Sink& into_;
  recording::Run run_;
};

}  // namespace

int record_command(const Flags& flags, std::ostream& out, std::ostream& err) {
  if (&out == &std::cout && ::isatty(STDOUT_FILENO)) {
    err << "quorumwatch: record writes gzip data to stdout; redirect it with '> FILE'\n";
    return kBadUsage;
  }
  if (flags.anonymous) {
    err << "names, addresses and server messages are replaced with placeholders such as member-3; "
           "timestamps, numbers, states and system types are kept\n";
  }

  const auto directory = recording::recording_directory(state_folder(flags.storage_path));
  Sink sink(flags, out);
  Result<void> taken;
  if (!directory.empty()) {
    taken = take_recorded(flags, directory, sink);
  } else {
    Inputs inputs;
    if (!read_inputs(flags, inputs)) return kBadUsage;
    inputs.config.targets = find_members(inputs.config, flags.targets, err).targets;
    // The sink knows targets only by their own names.
    std::erase_if(inputs.config.targets, [&flags](const config::TargetConfig& target) {
      return !is_selected(flags, id_of(target));
    });
    const auto time = flags.record_for.value_or(std::chrono::minutes(1));
    err << fmt::format("probing {} target{} for {}\n", inputs.config.targets.size(),
                       inputs.config.targets.size() == 1 ? "" : "s", format_duration(time));
    DirectProbing probing(sink);
    taken = probing.probe_for(inputs.config, time);
  }
  sink.write();
  out.flush();

  if (!taken) {
    err << fmt::format("quorumwatch: {}\n", taken.error().message());
    return 1;
  }
  for (const auto& name : sink.missing())
    err << fmt::format("quorumwatch: nothing was recorded for target '{}'\n", sanitize(name));
  if (sink.rounds() == 0) {
    err << fmt::format("quorumwatch: nothing was recorded{}\n", directory.empty() ? "" : " in " + directory);
    return 1;
  }
  if (!out) return 1;
  err << sink.summary() << '\n';
  return 0;
}

}  // namespace qw
