#include "daemon/history/journal/journal.hpp"

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <deque>
#include <ranges>
#include <utility>

#include "daemon/core/async/condition_variable.hpp"
#include "daemon/core/base/log.hpp"
#include "daemon/history/journal/event_json.hpp"
#include "daemon/history/journal/file_header.hpp"
#include "daemon/history/journal/open_events.hpp"

namespace qw::journal {
namespace {

/// Events that come together are written together; this is what kill -9 can lose.
constexpr Nanoseconds kGather = std::chrono::milliseconds(100);
/// How exactly it is known, after kill -9, until when we lived.
constexpr Nanoseconds kTouchEvery = std::chrono::seconds(5);
constexpr Nanoseconds kRetryAfter = std::chrono::seconds(4);
constexpr Nanoseconds kLogAgainAfter = std::chrono::minutes(1);
/// Events that wait for a disk that is full or slow.
constexpr std::size_t kMostWaiting = 20'000;
constexpr std::size_t kMostInBatch = 200;
/// Of the files, for one search: some 40,000 events, in 0.15 s.
constexpr std::size_t kMostSearched = 16U << 20U;
/// For jobs that read many files.
constexpr Nanoseconds kReadTimeout = std::chrono::minutes(2);
constexpr Nanoseconds kIncidentsTimeout = std::chrono::seconds(10);

/// Older incidents are found in the files.
constexpr std::size_t kIncidentsInMemory = 200;

/// What is written at once. A job that timed out may still use it, until a later job in its lane has ended.
struct Batch {
  std::vector<Event> events;
  bool done = false;
  Result<void> result;
};

/// Used only by the jobs of one lane, which may outlive the journal.
struct Disk {
  explicit Disk(std::string folder_) : folder(std::move(folder_)), files(folder) {}

  const std::string folder;
  JournalFiles files;
  OpenEvents open;        ///< at the end of the files
  bool has_past = false;  ///< `open` includes the events of earlier runs

  std::size_t write(Batch& batch, const JournalFiles::Limits& limits) {
    if (!std::exchange(batch.done, true)) {
      std::string lines;
      for (const auto& event : batch.events) lines += encode_event(event) + '\n';
      batch.result = files.append(lines, limits, [&](std::size_t max_bytes, bool is_first_file) {
        if (is_first_file && open.entries().empty()) return std::string();
        return encode_header(open, has_past, batch.events.front().at, max_bytes);
      });
      if (batch.result) std::ranges::for_each(batch.events, [this](const Event& event) { open.take(event); });
    }
    return files.bytes();
  }
  std::size_t touch(const JournalFiles::Limits& limits) {
    files.touch(limits);
    return files.bytes();
  }
};

/// The updates of causes stay in memory, because they have an incident's diagnosis and number of episodes.
bool is_only_for_files(const Event& event) {
  return is_update(event) && event.kind != Kind::cause;
}

/// What a worker read of the past.
struct Loaded {
  std::deque<Event> recent;
  OpenEvents open;
  Result<ReadOutcome> outcome;
  IncidentIndex incidents{kIncidentsInMemory};
};

}  // namespace

struct Journal::Impl {
  Impl(async::WorkerPool& pool_, Options options_)
      : pool(pool_), options(std::move(options_)), disk(std::make_shared<Disk>(options.folder)) {}

  Task<void> load();
  Task<void> write();
  Task<void> touch();
  void settle();
  void note_failure(const Error& error);
  void remember(std::deque<Event> events, bool in_front);
  bool has_unwritten() const { return in_flight || !waiting.empty(); }
  bool keeps() const { return !options.folder.empty(); }
  /// Reads have their own lane, because they still work on a frozen file system.
  async::JobOptions reading() const { return {.lane = "read " + options.folder, .timeout = kReadTimeout}; }

  async::WorkerPool& pool;
  Options options;
  std::shared_ptr<Disk> disk;
  std::function<void(const Past&)> tell;
  std::deque<Event> newest;
  mutable EventsPtr published = std::make_shared<const std::vector<Event>>();
  mutable bool changed = false;
  IncidentIndex incidents{kIncidentsInMemory};
  bool has_past = !keeps();              ///< `incidents` includes those of earlier runs
  mutable OpenIncidents open_incidents;  ///< null after a change
  std::deque<Event> waiting;
  std::shared_ptr<Batch> in_flight;  ///< given to a worker
  async::ConditionVariable added;
  Stats stats;
  std::optional<SteadyTime> error_logged;
  /// Lives as long as the job of a search.
  std::weak_ptr<void> searching;
};

Journal::Journal(async::WorkerPool& pool, Options options)
    : impl_(std::make_unique<Impl>(pool, std::move(options))) {}
Journal::~Journal() = default;

void Journal::on_loaded(std::function<void(const Past&)> tell) {
  impl_->tell = std::move(tell);
}

void Journal::set_limits(const JournalFiles::Limits& limits) {
  impl_->options.limits = limits;
}

void Journal::Impl::remember(std::deque<Event> events, bool in_front) {
  changed = true;
  if (in_front) std::swap(events, newest);
  newest.insert(newest.end(), std::make_move_iterator(events.begin()), std::make_move_iterator(events.end()));
  while (newest.size() > options.recent) newest.pop_front();
}

void Journal::add(std::vector<Event> events) {
  if (events.empty()) return;
  auto& self = *impl_;
  for (auto& event : events) {
    make_safe(event);
    if (self.incidents.take(event) != nullptr) self.open_incidents = nullptr;
  }
  if (self.keeps()) {
    for (const auto& event : events) {
      if (self.waiting.size() < kMostWaiting) {
        self.waiting.push_back(event);
      } else {
        ++self.stats.dropped;
      }
    }
  }
  std::erase_if(events, is_only_for_files);
  events.erase(events.begin(),
               events.end() - static_cast<std::ptrdiff_t>(std::min(events.size(), self.options.recent)));
  self.remember({std::make_move_iterator(events.begin()), std::make_move_iterator(events.end())}, false);
  self.added.notify_all();
}

EventsPtr Journal::recent() const {
  auto& self = *impl_;
  if (std::exchange(self.changed, false)) {
    auto events = std::make_shared<std::vector<Event>>(self.newest.begin(), self.newest.end());
    // What flickers is told some seconds after it began.
    if (!std::ranges::is_sorted(*events, {}, &Event::at)) std::ranges::stable_sort(*events, {}, &Event::at);
    self.published = std::move(events);
  }
  return self.published;
}

Task<Result<Found>> Journal::search(Search wanted) const {
  auto& self = *impl_;
  const auto in_memory = recent();
  auto found = newest_of(*in_memory, wanted);
  if (!self.keeps()) co_return found;
  if (!in_memory->empty()) {
    const auto whole_from = self.newest.front().at + kToldLate;
    const bool enough = found.older_than && *found.older_than >= whole_from;
    if (enough || wanted.since >= whole_from) co_return found;
  }
  if (!self.searching.expired()) {
    co_return fail(ErrorKind::rejected, "another journal search is running; try again");
  }
  const auto running = std::make_shared<bool>();
  self.searching = running;
  auto job = [running, folder = self.options.folder, wanted = std::move(wanted), in_memory] {
    return search_journal(folder, wanted, *in_memory, kMostSearched);
  };
  auto on_disk = co_await async::run(&self.pool, std::move(job), self.reading());
  co_return on_disk;
}

Task<FoundIncidents> Journal::incidents(std::string id) const {
  const auto& self = *impl_;
  FoundIncidents found;
  if (!id.empty() || !self.has_past) found = co_await stored_incidents(id);
  if (!self.has_past) co_return found;
  // The first events of a long incident may have expired, but the index in memory has seen them.
  const auto* record = self.incidents.find(id);
  if (record == nullptr && found.wanted) record = self.incidents.find(found.wanted->record.id);
  if (record != nullptr) {
    if (!found.wanted) found.wanted = IncidentDetails();
    found.wanted->record = *record;
  }
  if (found.wanted) co_return found;
  found.latest.clear();
  const auto all = self.incidents.list();
  for (const auto* listed : all | std::views::take(kIncidentsInMemory)) found.latest.push_back(*listed);
  co_return found;
}

Task<FoundIncidents> Journal::stored_incidents(std::string id) const {
  auto& self = *impl_;
  const auto in_memory = std::make_shared<const std::vector<Event>>(self.newest.begin(), self.newest.end());
  std::optional<IncidentRecord> known;
  if (const auto* const record = id.empty() ? nullptr : self.incidents.find(id)) known = *record;
  const auto find_in = [&](std::string folder) {
    return [folder = std::move(folder), in_memory, id, known] {
      return read_incidents(folder, *in_memory, id, known);
    };
  };
  auto reading = async::run(&self.pool, find_in(self.options.folder),
                            {.lane = "read " + self.options.folder, .timeout = kIncidentsTimeout});
  auto found = co_await std::move(reading);
  if (found) co_return std::move(*found);
  // The link in an alert must work while the disk hangs.
  auto from_memory = async::run(&self.pool, find_in(""), {.lane = "incidents", .timeout = kIncidentsTimeout});
  auto rest = co_await std::move(from_memory);
  auto out = rest ? std::move(*rest) : FoundIncidents();
  out.warning =
      found.error().kind() == ErrorKind::timeout
          ? "Reading the journal's files took too long, so events may be missing. Try again later."
          : "The journal's files cannot be read, so events may be missing: " + found.error().message();
  co_return out;
}

OpenIncidents Journal::open_incidents() const {
  if (!impl_->open_incidents) impl_->open_incidents = impl_->incidents.open();
  return impl_->open_incidents;
}

Journal::Stats Journal::stats() const {
  return impl_->stats;
}

Task<void> Journal::Impl::load() {
  auto job = [folder = options.folder, most = options.recent] {
    Loaded out;
    out.outcome = read_journal(folder, [&](Event event) {
      out.open.take(event);
      out.incidents.take(event);
      if (is_only_for_files(event)) return;
      out.recent.push_back(std::move(event));
      if (out.recent.size() > most) out.recent.pop_front();
    });
    return out;
  };
  auto finished = co_await async::run(&pool, std::move(job), reading());
  auto loaded = finished ? std::move(*finished)
                         : Loaded{.recent = {}, .open = {}, .outcome = std::unexpected(finished.error())};
  incidents = std::move(loaded.incidents);
  for (const auto& event : waiting) incidents.take(event);
  open_incidents = nullptr;
  has_past = loaded.outcome.has_value();
  Past past;
  past.open = loaded.open.list();
  // No job uses the files before this.
  disk->open = std::move(loaded.open);
  disk->has_past = has_past;
  remember(std::move(loaded.recent), true);
  if (loaded.outcome) {
    past.last_alive = loaded.outcome->last_alive;
    stats.skipped = loaded.outcome->skipped;
    if (stats.skipped > 0) {
      log::warning("skipped corrupt journal lines",
                   {{"folder", options.folder}, {"lines", std::to_string(stats.skipped)}});
    }
  } else {
    stats.last_error = loaded.outcome.error().message();
    log::error("cannot read the journal", {{"reason", stats.last_error}});
  }
  if (tell) tell(past);
}

/// What became of the batch that a worker had.
void Journal::Impl::settle() {
  const auto batch = std::exchange(in_flight, nullptr);
  if (!batch) return;
  if (batch->result) {
    stats.written += batch->events.size();
    stats.last_error.clear();
    return;
  }
  waiting.insert(waiting.begin(), std::make_move_iterator(batch->events.begin()),
                 std::make_move_iterator(batch->events.end()));
  while (waiting.size() > kMostWaiting) {
    waiting.pop_back();
    ++stats.dropped;
  }
  note_failure(batch->result.error());
}

void Journal::Impl::note_failure(const Error& error) {
  ++stats.errors;
  stats.last_error = error.message();
  const SystemClock clock;
  if (error_logged && clock.steady() - *error_logged < kLogAgainAfter) return;
  error_logged = clock.steady();
  log::error("cannot write the journal; keeping events in memory and retrying",
             {{"reason", stats.last_error}, {"events", std::to_string(waiting.size())}});
}

/// A batch whose job timed out or was cancelled is submitted again. Disk::write() appends it only once.
Task<void> Journal::Impl::write() {
  if (!in_flight) {
    in_flight = std::make_shared<Batch>();
    while (!waiting.empty() && in_flight->events.size() < kMostInBatch) {
      in_flight->events.push_back(std::move(waiting.front()));
      waiting.pop_front();
    }
  }
  auto job = [disk = disk, batch = in_flight, limits = options.limits] {
    return disk->write(*batch, limits);
  };
  auto writing = async::run(&pool, std::move(job), {.lane = options.folder});
  const auto bytes = co_await std::move(writing);
  if (!bytes) co_return note_failure(bytes.error());
  stats.bytes = *bytes;
  settle();
}

Task<void> Journal::Impl::touch() {
  auto job = [disk = disk, limits = options.limits] { return disk->touch(limits); };
  auto touching = async::run(&pool, std::move(job), {.lane = options.folder});
  const auto bytes = co_await std::move(touching);
  if (!bytes) co_return note_failure(bytes.error());
  stats.bytes = *bytes;
}

Task<void> Journal::run() {
  auto& self = *impl_;
  if (!self.keeps()) {
    if (self.tell) self.tell({});
    co_return;
  }
  co_await self.load();
  const SystemClock clock;
  while (true) {
    if (!self.has_unwritten()) {
      const bool going_on = co_await self.added.wait_until(next_tick(clock.steady(), kTouchEvery));
      if (!going_on) co_return;
    }
    if (!self.has_unwritten()) {
      co_await self.touch();
      continue;
    }
    const auto gather = self.stats.last_error.empty() ? kGather : kRetryAfter;
    const bool gathered = co_await async::sleep_until(clock.steady() + gather);
    if (!gathered) co_return;
    co_await self.write();
  }
}

Task<void> Journal::flush() {
  auto& self = *impl_;
  if (!self.keeps()) co_return;
  while (self.has_unwritten()) {
    const auto errors = self.stats.errors;
    co_await self.write();
    if (self.stats.errors == errors) continue;
    self.stats.dropped += self.waiting.size();
    self.waiting.clear();
    break;
  }
}

}  // namespace qw::journal
