#include "daemon/history/week/week_keeper.hpp"

#include <filesystem>
#include <utility>

#include "config/files.hpp"
#include "daemon/core/base/log.hpp"
#include "daemon/core/files/replace_file.hpp"
#include "daemon/history/week/week_file.hpp"

namespace qw {
namespace {

Result<status::Week> read_week_file(const std::string& file) {
  std::error_code error;
  if (!std::filesystem::exists(file, error) && !error) return status::Week();
  const auto text = config::read_text_file(file, status::kMaxWeekBytes);
  if (!text) return std::unexpected(text.error());
  return status::parse_week(*text);
}

}  // namespace

WeekKeeper::WeekKeeper(Parts parts)
    : parts_(std::move(parts)), file_(parts_.folder.empty() ? "" : parts_.folder + "/history") {}

Task<void> WeekKeeper::run() {
  while (true) {
    if (!week_) co_await load();
    const bool slept = co_await async::sleep_until(next_tick(parts_.clock->steady(), status::Week::kSlot));
    if (!slept) co_return;
    co_await save();
  }
}

Task<void> WeekKeeper::load() {
  Result<status::Week> week = status::Week();
  if (!file_.empty()) {
    auto reading = async::run(parts_.disk, [file = file_] { return read_week_file(file); }, {.lane = file_});
    week = co_await std::move(reading);
  }
  // The file is probably valid, so it must not be replaced before it has been read.
  if (!week && week.error().kind() == ErrorKind::timeout) co_return;
  if (!week)
    log::warning("cannot read the history; starting without it",
                 {{"file", file_}, {"reason", week.error().message()}});
  week_ = std::make_shared<const status::Week>(std::move(week).value_or(status::Week()));
}

Task<void> WeekKeeper::save() {
  const auto history = parts_.history();
  if (!week_ || !history) co_return;
  const auto end = parts_.clock->wall() + (history->end - parts_.clock->steady());
  auto adding = async::run(parts_.pool, [before = week_, history, end] {
    auto week = std::make_shared<status::Week>(*before);
    status::add_history(*week, *history, end);
    return status::WeekPtr(std::move(week));
  });
  auto week = co_await std::move(adding);
  if (week) week_ = std::move(*week);
  if (file_.empty()) co_return;
  auto writing = async::run(
      parts_.disk,
      [file = file_, saved = week_] { return storage::replace_file(file, status::print_week(*saved)); },
      {.lane = file_});
  const auto written = co_await std::move(writing);
  if (!written) log::warning("cannot save the history", {{"reason", written.error().message()}});
}

}  // namespace qw
