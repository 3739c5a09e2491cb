#include "daemon/app/app.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/resource.h>

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <csignal>
#include <cstdlib>

#include "daemon/alerting/evaluation/rule_service.hpp"
#include "daemon/alerting/health/verdict.hpp"
#include "daemon/alerting/notify/notifier.hpp"
#include "daemon/alerting/pipeline/backlog_checks.hpp"
#include "daemon/app/configuration.hpp"
#include "daemon/app/heartbeat.hpp"
#include "daemon/app/machine_finder.hpp"
#include "daemon/app/node_alerts.hpp"
#include "daemon/app/reflecting.hpp"
#include "daemon/app/reloads.hpp"
#include "daemon/app/routes.hpp"
#include "daemon/app/shared_targets.hpp"
#include "daemon/app/systemd/service_manager.hpp"
#include "daemon/app/watched_targets.hpp"
#include "daemon/app/workers.hpp"
#include "daemon/core/async/spare_memory.hpp"
#include "daemon/core/base/log.hpp"
#include "daemon/core/base/node_name.hpp"
#include "daemon/core/base/version.hpp"
#include "daemon/history/chronicle.hpp"
#include "daemon/history/recording/files.hpp"
#include "daemon/history/week/week_keeper.hpp"
#include "daemon/peers/state_copies.hpp"
#include "daemon/targets/discovery/slice_feed.hpp"
#include "daemon/web/metrics/daemon_snapshot.hpp"
#include "daemon/web/metrics/own_samples.hpp"
#include "daemon/web/pages/problems.hpp"
#include "daemon/web/replay/replays.hpp"
#include "probes/common/bookmarks.hpp"

namespace qw {
namespace {

/// Rounds and requests have this long to end after the first signal; then the process goes without them.
/// Service managers and people wait about 5 s before they lose patience.
constexpr Nanoseconds kStopWithin = std::chrono::milliseconds(4500);
/// Scrapes under way may end within this time.
constexpr Nanoseconds kDrainWithin = std::chrono::seconds(1);
/// The stop waits for probe rounds, and then for the final writes, until this long after it began.
constexpr Nanoseconds kRoundsEndWithin = std::chrono::milliseconds(1500);
constexpr Nanoseconds kWritesEndWithin = std::chrono::milliseconds(2500);
/// For jobs that no task waits for, such as writing bookmarks.
constexpr Nanoseconds kWorkersEndWithin = std::chrono::milliseconds(500);
/// Comparing so many alerts with their last state takes a fraction of a millisecond.
constexpr std::size_t kMostAlertsFollowed = 200;
/// Exceptions out of plain handlers are bugs; a stream of them must not keep the stopping process alive.
constexpr int kMaxStrayExceptions = 5;

/// The soft limit of descriptors is low for the sake of select(), which nothing here uses.
void raise_descriptor_limit() {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur == limit.rlim_max) return;
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_NOFILE, &limit);
}

Task<Result<void>> join_group(async::TaskGroup& group) {
  co_await group.join();
  co_return Result<void>();
}

/// Tasks that have not ended by `deadline` keep running.
Task<void> wait_for_group(async::TaskGroup& group, SteadyTime deadline) {
  [[maybe_unused]] const auto in_time = co_await async::with_deadline(join_group(group), deadline);
}

}  // namespace

struct App::Impl {
  Impl(const AppOptions& options, Inputs inputs_);

  int run();
  bool start();
  Task<void> configure(Result<void>& into);
  Task<void> watch_signals();
  Task<net::ServerReply> answer(net::ServerRequest request);
  Task<Result<void>> reload();
  void begin_stop(int code);
  Task<void> stop_all();
  void overdue();
  void exit_if_busy();
  void bug(std::string_view task, const std::string& what);
  void publish(AlertsPtr alerts);
  bool ready();
  void refresh();
  status::View view() const;
  ServiceFigures figures() const;
  Progress progress() const;

  async::TaskGroup::OnBug bug_sink() {
    return [this](std::string_view task, const std::string& what) { bug(task, what); };
  }
  qw::rules::Suppression suppression_of(const Labels& labels) const {
    using enum qw::rules::Suppression;
    if (notifier.is_dropped(labels)) return dropped;
    return notifier.is_silenced(labels) ? silenced : none;
  }
  probes::LastHeard last_heard() {
    return [this](const asio::ip::address& from) {
      const auto* const reflector = configuration.reflector();
      return reflector ? reflector->last_heard(from) : std::nullopt;
    };
  }

  // In order of construction; what is used by others comes first, and the groups of tasks come last.
  Inputs inputs;  ///< the first ones, until start()
  std::optional<bool> after_failure;
  std::string state_directory;
  asio::io_context io{1};
  SystemClock clock;
  asio::signal_set signals{io, SIGTERM, SIGINT, SIGHUP};
  net::Resolver resolver{io.get_executor(), {}};
  net::Net net{io.get_executor(), resolver};
  store::Store store{store::Store::Options()};
  exporting::SelfMetrics self{clock};
  exporting::OwnSamples own_samples;  ///< for the rules
  Workers workers;                    ///< their jobs read the store's snapshots and `self`
  ServiceManager manager{
      clock,
      ServiceManager::from_environment(),
      {.figures = [this] { return figures(); }, .progress = [this] { return progress(); }}};
  std::optional<members::SliceFeed> peer_slices;
  Chronicle chronicle;
  RuleService rules;
  exporting::AlertHandlers alert_handlers{rules, clock, workers.http,
                                          [this](const Labels& labels) { return suppression_of(labels); }};
  recording::Recorder recorder;
  Replays replays;
  WatchedTargets targets;
  StateCopies state_copies{
      {.clock = &clock, .pool = &workers.http, .peers = &targets.placing().daemons(), .rules = &rules}};
  NodeAlerts node_alerts;
  MachineFinder machine_finder{clock, resolver, &workers.http};
  exporting::Site site;
  WeekKeeper week;
  net::HttpServer http;
  notify::Notifier notifier;
  Configuration configuration;
  Reloads reloads;
  Responders responders;
  asio::steady_timer stop_limit{io};
  async::TaskGroup tasks;     ///< run until the stop
  async::TaskGroup stopping;  ///< the stop itself
  async::TaskGroup ending_rounds;
  async::TaskGroup final_writes;
  std::string reload_error;  ///< empty unless the last reload failed
  int exit_code = 0;
  bool stop_begun = false;
};

App::App(const AppOptions& options, Inputs inputs)
    : impl_(std::make_unique<Impl>(options, std::move(inputs))) {}
App::~App() {
  impl_->exit_if_busy();
}
int App::run() {
  return impl_->run();
}

App::Impl::Impl(const AppOptions& options, Inputs inputs_)
    : inputs(std::move(inputs_)),
      after_failure(options.after_failure),
      state_directory(state_folder(options.storage_path)),
      chronicle({.executor = io.get_executor(),
                 .clock = clock,
                 .disk = workers.disk,
                 .on_bug = bug_sink(),
                 .deliveries = [this] { return notifier.stats(); },
                 .silent = [this] { return notifier.silent(); },
                 .folder = state_directory}),
      rules({.executor = io.get_executor(),
             .clock = clock,
             .store = store,
             .pool = workers.rules,
             .disk = workers.disk,
             .on_bug = bug_sink(),
             .publish = [this](AlertsPtr alerts) { publish(std::move(alerts)); },
             .on_alerts = [this](const rules::RuleEngine& engine,
                                 bool restored) { chronicle.on_alerts(engine, restored); },
             .own_metrics =
                 [this](SteadyTime after, const std::string& host) {
                   refresh();
                   return own_samples.read_for_rules(self.collect_since(after, clock.steady()), host);
                 },
             .folder = state_directory}),
      recorder({.clock = clock,
                .disk = workers.disk,
                .directory = recording::recording_directory(state_directory),
                .version = std::string(version())}),
      replays({.clock = clock, .disk = workers.disk, .recorder = recorder, .directory = state_directory}),
      targets({.executor = io.get_executor(),
               .clock = clock,
               .net = net,
               .resolver = resolver,
               .pool = workers.probes,
               .disk = workers.disk,
               .store = store,
               .self = self,
               .chronicle = chronicle,
               .rules = rules,
               .recorder = recorder,
               .last_heard = last_heard(),
               .on_bug = bug_sink(),
               .storage = state_directory}),
      site(store, rules.index(), self, workers.http,
           {.refresh = [this] { refresh(); },
            .view = [this] { return view(); },
            .machines = [this] { return machine_finder.machines(); }}),
      week({.clock = &clock,
            .pool = &workers.http,
            .disk = &workers.disk,
            .history = [this] { return site.history(); },
            .folder = state_directory}),
      http(
          io.get_executor(), [this](net::ServerRequest request) { return answer(std::move(request)); },
          net::HttpServer::Limits(), bug_sink()),
      notifier(net, clock, bug_sink(), backlog_checks(rules.pipeline()), &workers.probes),
      configuration(
          {.executor = io.get_executor(),
           .clock = clock,
           .disk = workers.disk,
           .tasks = tasks,
           .http = http,
           .site = site,
           .notifier = notifier,
           .targets = targets,
           .rules = rules,
           .chronicle = chronicle,
           .recorder = recorder},
          {.config = options.config_file, .web = options.web_config_file, .listen = options.listen}),
      reloads([this] { return reload(); }),
      responders{.clock = clock,
                 .pool = workers.http,
                 .configuration = configuration,
                 .site = site,
                 .rules = rules,
                 .alerts = alert_handlers,
                 .targets = targets,
                 .chronicle = chronicle,
                 .replays = replays,
                 .reloads = reloads,
                 .peers = targets.placing().daemons(),
                 .state_copies = state_copies,
                 .ready = [this] { return ready(); },
                 .reloads_over_http = options.reloads_over_http},
      tasks(io.get_executor(), bug_sink()),
      stopping(io.get_executor(), bug_sink()),
      ending_rounds(io.get_executor(), bug_sink()),
      final_writes(io.get_executor(), bug_sink()) {
  if (options.peer_service.empty()) return;
  const members::Tools tools{
      .clock = clock, .resolver = resolver, .pool = workers.probes, .disk = workers.disk};
  peer_slices.emplace(tools, options.peer_service, options.reads_all_slices);
}

int App::Impl::run() {
  std::signal(SIGPIPE, SIG_IGN);
  raise_descriptor_limit();
  if (!start()) return exit_code = 1;
  for (int stray = 0;;) {
    try {
      io.run();
      break;
    } catch (const std::exception& error) {
      bug("event loop", error.what());
      if (++stray > kMaxStrayExceptions) break;
    }
  }
  log::info("stopped", {{"exit_code", std::to_string(exit_code)}});
  return exit_code;
}

bool App::Impl::start() {
  if (inputs.config.file.empty()) {
    log::info("no configuration file given; monitoring only this host");
  }
  notifier.set_start_time(self.start_time());
  Result<void> configured;
  // Nothing else runs yet, so that the first rounds know whom to ask.
  async::TaskGroup first(io.get_executor(), bug_sink());
  first.spawn("first configuration", configure(configured));
  while (first.size() > 0) io.run_one();
  io.restart();
  if (!configured) {
    log::error("cannot start", {{"reason", configured.error().message()}});
    return false;
  }
  rules.verdict().policy().machine = machine_name();
  rules.verdict().policy().is_dropped = [this](const Labels& labels) { return notifier.is_dropped(labels); };
  rules.verdict().policy().is_relieved = [this](const TargetId& target) {
    return targets.placing().is_relieved(target);
  };
  rules.start();
  chronicle.on_news([this] { site.hurry_page(); });
  chronicle.start(version());
  chronicle.on_rules_missing(configuration.missing_rules());
  self.config_reloaded(true, clock.wall());
  tasks.spawn("signals", watch_signals());
  tasks.spawn("heartbeat", heartbeat(clock, self));
  tasks.spawn("spare memory", give_back_memory(clock, workers.http));
  tasks.spawn("reloads", reloads.run());
  tasks.spawn("secrets", configuration.renew_secrets());
  if (peer_slices) tasks.spawn("peer discovery", peer_slices->run());
  tasks.spawn("shared targets", warn_of_shared_targets(clock, configuration, targets.placing().daemons()));
  tasks.spawn("placement", targets.run_placement());
  tasks.spawn("state copies", state_copies.run());
  tasks.spawn("node alerts", node_alerts.run(clock, workers.http, targets.placing().daemons()));
  tasks.spawn("members", targets.run_members([this] { return configuration.update_targets(); }));
  tasks.spawn("machines", machine_finder.run(&store, &configuration.config()));
  tasks.spawn("recording", recorder.run());
  tasks.spawn("bookmarks", probes::Bookmarks::remove_unused_daily(&clock, &workers.disk, state_directory));
  tasks.spawn("status page", site.keep_page_live());
  tasks.spawn("history", week.run());
  tasks.spawn("service manager", manager.run());
  log::info("started",
            {{"targets", std::to_string(targets.size())}, {"config_file", configuration.config().file}});
  manager.ready();
  return true;
}

Task<void> App::Impl::configure(Result<void>& into) {
  if (peer_slices) co_await peer_slices->poll();
  into = co_await configuration.take(std::move(inputs));
}

Task<void> App::Impl::watch_signals() {
  while (true) {
    auto received = co_await signals.async_wait(asio::as_tuple(asio::use_awaitable));
    const auto& [error, number] = received;
    if (error) co_return;
    if (number == SIGHUP) {
      reloads.request();
      continue;
    }
    log::info("stopping", {{"signal", number == SIGINT ? "SIGINT" : "SIGTERM"}});
    // Back to the default action: the second signal ends the process even if the loop were stuck. SIGHUP
    // stays with us, since its default action would end the process too.
    signals.remove(SIGINT);
    signals.remove(SIGTERM);
    begin_stop(0);
    co_return;
  }
}

Task<net::ServerReply> App::Impl::answer(net::ServerRequest request) {
  auto reply = co_await qw::answer(responders, std::move(request));
  for (const auto& header : configuration.web().headers) reply.headers.push_back(header);
  co_return reply;
}

Task<Result<void>> App::Impl::reload() {
  manager.reloading();
  const auto swapped = co_await configuration.reload();
  reload_error = swapped ? "" : swapped.error().message();
  self.config_reloaded(swapped.has_value(), clock.wall(), reload_error);
  manager.reloaded(swapped);
  chronicle.on_reload(swapped);
  if (swapped) {
    chronicle.on_rules_missing(configuration.missing_rules());
    log::info("configuration reloaded", {{"targets", std::to_string(targets.size())}});
  } else {
    log::error("configuration reload failed; keeping the previous configuration",
               {{"reason", swapped.error().message()}});
  }
  co_return swapped;
}

/// The second time only the exit code can get worse.
void App::Impl::begin_stop(int code) {
  exit_code = std::max(exit_code, code);
  if (std::exchange(stop_begun, true)) return;
  manager.stopping();
  stop_limit.expires_after(kStopWithin);
  stop_limit.async_wait([this](const boost::system::error_code& error) {
    if (!error) overdue();
  });
  stopping.spawn("stop", stop_all());
}

Task<void> App::Impl::stop_all() {
  const auto began = clock.steady();
  tasks.cancel();
  replays.stop();
  ending_rounds.spawn("stop rounds", targets.stop());
  co_await wait_for_group(ending_rounds, began + kRoundsEndWithin);
  final_writes.spawn("final recording", recorder.flush());
  final_writes.spawn("final alert state", rules.stop());
  final_writes.spawn("final history", week.save());
  // While the notifier can still say what was delivered.
  final_writes.spawn(
      "final journal",
      chronicle.stop(exit_code == 0 ? "shutdown requested" : "an internal task failed (this is a bug)"));
  co_await wait_for_group(final_writes, began + kWritesEndWithin);
  co_await notifier.stop();
  co_await http.stop(clock.steady() + kDrainWithin);
  co_await tasks.join();
  signals.cancel();
  stop_limit.cancel();
  if (ending_rounds.size() + final_writes.size() > 0) io.stop();
}

/// Destructors would wait for a job that hangs, or free the data of a task that has not ended.
void App::Impl::exit_if_busy() {
  std::vector<std::string> busy;
  if (ending_rounds.size() > 0) busy.emplace_back("probe rounds");
  if (final_writes.size() > 0) busy.emplace_back("final writes");
  const auto deadline = clock.steady() + kWorkersEndWithin;
  for (const auto& [pool_name, pool] : workers.by_name()) {
    if (!pool->wait_until_idle(deadline - clock.steady()))
      busy.push_back(fmt::format("{} workers", pool_name));
  }
  if (busy.empty()) return;
  log::warning("exiting although work has not finished",
               {{"busy", fmt::format("{}", fmt::join(busy, ", "))}});
  log::stop();
  std::_Exit(exit_code);
}

/// Something ignored its cancellation. The kernel cleans up faster than we can.
void App::Impl::overdue() {
  log::error("shutdown timed out",
             {{"rounds", std::to_string(targets.in_flight())}, {"tasks", std::to_string(tasks.size())}});
  log::stop();
  std::_Exit(1);
}

void App::Impl::bug(std::string_view task, const std::string& what) {
  log::error("an internal task failed (this is a bug); shutting down",
             {{"task", std::string(task)}, {"what", what}});
  self.task_failed(task);
  begin_stop(1);
}

void App::Impl::publish(AlertsPtr alerts) {
  notifier.publish(std::move(alerts));
  targets.placing().set_delivery_failing(notifier.is_failing());
  // The rules tell the journal only of changes of state, but the figures in a firing alert grow in between.
  const auto& counts = rules.runner().counts();
  if (counts.firing > 0 && counts.firing + counts.pending <= kMostAlertsFollowed)
    chronicle.on_alerts(rules.runner().engine(), false);
}

bool App::Impl::ready() {
  return !stop_begun && targets.ready();
}

void App::Impl::refresh() {
  exporting::DaemonSnapshot now;
  now.targets = targets.size();
  now.rounds_in_flight = targets.in_flight();
  now.discovery = targets.discovery();
  if (peer_slices) now.discovery.push_back(peer_slices->standing());
  now.placement = targets.placement();
  now.series = store.series();
  now.series_dropped = store.series_dropped();

  now.rules = rules.metrics();
  now.deliveries = notifier.stats();
  now.is_shadowing = notifier.silent();
  now.journal = chronicle.journal().stats();
  now.journal_left_out = chronicle.left_out();
  now.recording_dropped = recorder.dropped();
  if (const auto start = recorder.start())
    now.recording_period = std::max(clock.wall() - *start, Nanoseconds{});

  now.http = http.stats();
  now.reflector = configuration.reflector_totals();
  now.dns_in_flight = resolver.lookups_in_flight();
  now.dns_cache_age = resolver.cache_age(clock.steady());
  now.live_coroutines = async::live_tasks();
  now.log_dropped = log::dropped();
  now.started_after_failure = after_failure;
  for (const auto& [pool_name, pool] : workers.by_name()) now.oldest_jobs[pool_name] = pool->oldest_wait();

  self.set_snapshot(std::move(now));
}

ServiceFigures App::Impl::figures() const {
  const auto& alerts = rules.runner().counts();
  return {.targets = targets.size(),
          .answering = targets.answering(),
          .firing = alerts.firing,
          .pending = alerts.pending,
          .unknown = alerts.unknown};
}

Progress App::Impl::progress() const {
  return {.rules = rules.runner().working_since()};
}

/// What the status page shows besides the store.
status::View App::Impl::view() const {
  status::View out;
  out.alerts =
      alert_handlers.alerts("", [this](const Labels& labels) { return notifier.delivery_of(labels); });
  out.delivery_note = notifier.delivery_note();
  out.heartbeat_note = notifier.heartbeat_note();
  if (const auto deliveries = notifier.stats(); !deliveries.empty())
    out.alertmanager_url = std::ranges::max_element(deliveries, {}, &Delivery::last_success)->alertmanager;
  node_alerts.add_to(out.alerts);
  out.problems = chronicle.watch().problems();
  status::list_alerts(out);
  out.events = chronicle.journal().recent();
  out.incidents = chronicle.journal().open_incidents();
  out.placement = targets.placement();
  out.causes = targets.causes();
  out.week = week.week();
  out.machines = machine_finder.machines();
  if (!reload_error.empty())
    out.configuration_warnings.push_back(
        "The last reload failed, so the previous configuration is still in effect: " + reload_error);
  if (const auto& missing = configuration.missing_rules(); !missing.empty())
    out.configuration_warnings.push_back("Some alerting rules are not loaded: " + missing);
  return out;
}

}  // namespace qw
