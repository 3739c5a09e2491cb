#include "daemon/history/week/week_keeper.hpp"

#include <utility>

#include "daemon/core/base/log.hpp"

namespace qw {

WeekKeeper::WeekKeeper(Parts parts)
    : parts_(std::move(parts)),
      file_(std::make_shared<storage::StoredFile>(parts_.folder + "/history", status::kWeekFormat)) {}

Task<void> WeekKeeper::run() {
  // The last 30 minutes are in memory, so nothing is lost by waiting this long for the file.
  const auto deadline = parts_.clock->steady() + std::chrono::minutes(20);
  while (true) {
    auto step = week_ ? save() : load(deadline);
    co_await std::move(step);
    const auto pause = week_ ? status::Week::kSlot : status::History::kSampleEvery;
    const bool slept = co_await async::sleep_until(next_tick(parts_.clock->steady(), pause));
    if (!slept) co_return;
  }
}

Task<void> WeekKeeper::load(SteadyTime deadline) {
  Result<storage::Parsed<status::Week>> read;
  if (!parts_.folder.empty()) {
    auto job = [file = file_] { return file->read(status::parse_week, status::print_week); };
    auto reading = async::run(parts_.disk, std::move(job), {.lane = file_->path()});
    read = co_await std::move(reading);
  }
  if (!read && parts_.clock->steady() < deadline) co_return;

  if (!read) file_->give_up(read.error().message());
  week_ = std::make_shared<const status::Week>(read ? std::move(read->value).value_or(status::Week())
                                                    : status::Week());
}

Task<void> WeekKeeper::save() {
  const auto history = parts_.history();
  if (!week_ || !history) co_return;
  const auto end = parts_.clock->wall() + (history->end - parts_.clock->steady());
  const auto elapsed_slots = (end - week_->until) / status::Week::kSlot;
  if (!week_->targets.empty() && (elapsed_slots < 0 || elapsed_slots > status::Week::kSlots))
    log::warning("the clock is far from the time of the stored history; keeping the history");

  auto adding = async::run(parts_.pool, [before = week_, history, end] {
    auto week = std::make_shared<status::Week>(*before);
    status::add_history(*week, *history, end);
    return status::WeekPtr(std::move(week));
  });
  auto week = co_await std::move(adding);
  if (week) week_ = std::move(*week);
  if (parts_.folder.empty()) co_return;

  auto job = [file = file_, saved = week_] { return file->write(status::print_week(*saved)); };
  auto writing = async::run(parts_.disk, std::move(job), {.lane = file_->path()});
  const auto written = co_await std::move(writing);
  if (!written) log::warning("cannot save the history", {{"reason", written.error().message()}});
}

}  // namespace qw
