#include "probes/common/bookmarks.hpp"

#include <fmt/format.h>
#include <filesystem>
#include <mutex>
#include "daemon/base/text.hpp"
#include "daemon/model/warnings.hpp"
#include "daemon/storage/file_series.hpp"
#include "daemon/storage/replace_file.hpp"

namespace qw::probes {
namespace {

constexpr std::string_view kBookmarksHeader = "quorumwatch-bookmarks 1";
constexpr std::size_t kMostBookmarkBytes = 4U << 20U;

Result<void> write_bookmarks(const std::string& path, const Bookmarks::Values& values) {
  // The job of a round that was given up may still run.
  static std::mutex writing;
  const std::scoped_lock lock(writing);
  auto text = fmt::format("{}\n", kBookmarksHeader);
  for (const auto& [key, value] : values) text += fmt::format("{} {}\n", key, value);
  std::error_code told_by_the_write;
  std::filesystem::create_directory(std::filesystem::path(path).parent_path(), told_by_the_write);
  return storage::replace_file(path, text);
}

}  // namespace

Bookmarks::Bookmarks(const ProbeContext& context, std::string_view what) : context_(context) {
  if (context.storage.empty()) return;
  path_ = fmt::format("{}/bookmarks/{}-{:016x}", context.storage, context.target.system,
                      stable_hash(fmt::format("{}\n{}", context.target.name, what)));
}

Bookmarks::Values Bookmarks::parse(std::string_view text) {
  const auto lines = split(text, '\n');
  Values out;
  if (lines.empty() || trim(lines.front()) != kBookmarksHeader) return out;
  // What follows the last line break was cut off.
  for (std::size_t i = 1; i + 1 < lines.size(); ++i) {
    const auto words = split(trim(lines[i]), ' ');
    if (words.size() == 2) out.emplace(words[0], words[1]);
  }
  return out;
}

Task<bool> Bookmarks::load() {
  if (loaded_) co_return false;
  if (!path_.empty()) {
    const auto text = std::make_shared<std::string>();
    co_await context_.work([text, path = path_] {
      const auto read = storage::read_file(path, [&text](std::string_view block) {
        if (text->size() < kMostBookmarkBytes) *text += block;
      });
      if (!read) text->clear();
    });
    values_ = saved_ = parse(*text);
  }
  loaded_ = true;
  co_return true;
}

Task<void> Bookmarks::save(Facts& into) {
  if (path_.empty() || values_ == saved_) co_return;
  const auto written = std::make_shared<Result<void>>();
  co_await context_.work(
      [written, path = path_, values = values_] { *written = write_bookmarks(path, values); });
  if (*written) {
    saved_ = values_;
  } else {
    into.warnings.push_back(
        hint("cannot save bookmarks, so they will be lost on restart: " + written->error().message()));
  }
}

}  // namespace qw::probes
