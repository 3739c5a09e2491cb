#include "daemon/history/recording/files.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <fstream>
#include <iostream>
#include <optional>
#include <system_error>
#include <vector>

#include "daemon/core/base/gzip.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/files/file_series.hpp"

namespace qw::recording {
namespace {

/// The start of each gzip member that gzip() writes: magic number, method, no flags and no time.
constexpr std::string_view kMemberStart{"\x1F\x8B\x08\0\0\0\0\0", 8};

/// One file, which may end anywhere: the daemon may have been killed, or be writing. After a damaged gzip
/// member, reading resumes at the next one.
class File {
 public:
  explicit File(Reader& into) : into_(into) {}

  void add(std::string_view block) {
    if (block.empty()) return;
    if (!packed_) packed_ = block.front() == kMemberStart.front();
    if (!*packed_) return into_.add(block);
    held_.append(block);
    std::string_view rest = held_;
    for (auto at = rest.find(kMemberStart); at != std::string_view::npos; at = rest.find(kMemberStart)) {
      unpack(rest.substr(0, at));
      end_member();
      unpack(kMemberStart);
      rest.remove_prefix(at + kMemberStart.size());
    }
    // The next block may complete the start of a member.
    const auto kept = std::min(rest.size(), kMemberStart.size() - 1);
    unpack(rest.substr(0, rest.size() - kept));
    held_.erase(0, held_.size() - kept);
  }
  void end() {
    unpack(held_);
    end_member();
    into_.end();
  }

 private:
  void unpack(std::string_view packed) {
    if (packed.empty() || broken_) return;
    broken_ = !unpacker_->add(packed, [this](std::string_view text) { into_.add(text); });
  }
  void end_member() {
    if (!broken_ && unpacker_->is_whole()) return;
    into_.cut();
    unpacker_ = std::make_unique<Gunzip>();
    broken_ = false;
  }

  Reader& into_;
  std::unique_ptr<Gunzip> unpacker_ = std::make_unique<Gunzip>();
  std::string held_;
  std::optional<bool> packed_;
  bool broken_ = false;
};

/// Reads the mesh's files in small blocks, as far as the other recording has got.
class MeshFiles {
 public:
  MeshFiles(const std::string& directory, WallTime since) : files_(list_recorded(directory, kMeshSuffix)) {
    std::erase_if(files_, [since](const auto& file) { return file.changed < since; });
  }
  void merge_into(Reader& reader) {
    into_ = &reader.merge([this] { return feed(); });
  }

 private:
  bool feed() {
    if (!in_.is_open()) {
      if (next_ == files_.size()) return false;
      in_ = std::ifstream(files_[next_++].path, std::ios::binary);
      file_ = std::make_unique<File>(*into_);
    }
    std::array<char, 4096> block{};
    in_.read(block.data(), block.size());
    file_->add({block.data(), static_cast<std::size_t>(in_.gcount())});
    if (!in_) {
      file_->end();
      in_.close();
    }
    return true;
  }

  std::vector<storage::SeriesFile> files_;
  std::size_t next_ = 0;
  Reader* into_ = nullptr;
  std::ifstream in_;
  std::unique_ptr<File> file_;
};

}  // namespace

std::string recording_directory(const std::string& state_directory) {
  return state_directory.empty() ? "" : state_directory + "/recording";
}

Result<void> read_file(const std::string& path, Reader& into) {
  std::ifstream opened;
  if (path != "-") opened.open(path, std::ios::binary);
  auto& in = path == "-" ? std::cin : opened;
  if (!in)
    return fail(ErrorKind::config, fmt::format("{}: {}", path, std::generic_category().message(errno)));
  File file(into);
  std::vector<char> block(64U << 10U);
  while (in.read(block.data(), static_cast<std::streamsize>(block.size())), in.gcount() > 0)
    file.add({block.data(), static_cast<std::size_t>(in.gcount())});
  file.end();
  return {};
}

Result<void> read_directory(const std::string& directory, WallTime since, Reader& into) {
  const auto files = storage::list_files(directory, kSuffix);
  if (!files) return std::unexpected(files.error());
  MeshFiles mesh(directory, since);
  mesh.merge_into(into);
  Result<void> read;
  for (const auto& listed : *files) {
    if (listed.changed < since || !read) continue;
    File file(into);
    read = storage::read_file(listed.path, [&file](std::string_view block) { file.add(block); });
    file.end();
  }
  into.end_merge();
  return read;
}

std::vector<storage::SeriesFile> list_recorded(const std::string& directory, std::string_view suffix) {
  return storage::list_files(directory, suffix).value_or(std::vector<storage::SeriesFile>());
}

std::optional<WallTime> first_round_in(const std::string& path) {
  constexpr std::size_t kHeadBytes = 4096;
  constexpr std::string_view kTimeField = " at=";
  std::array<char, kHeadBytes> block{};
  std::ifstream in(path, std::ios::binary);
  in.read(block.data(), block.size());
  std::string head;
  Gunzip().add({block.data(), static_cast<std::size_t>(in.gcount())},
               [&head](std::string_view text) { head += text.substr(0, kHeadBytes - head.size()); });
  const auto field = head.find(kTimeField, head.find("\nround "));
  if (field == std::string::npos) return std::nullopt;
  const auto value = std::string_view(head).substr(field + kTimeField.size());
  const auto time = parse_int64(value.substr(0, value.find_first_of(" \n")));
  return time ? std::optional(WallTime(Nanoseconds(*time))) : std::nullopt;
}

void forget(const std::string& directory) {
  for (const auto suffix : {kSuffix, kMeshSuffix}) {
    for (const auto& file : list_recorded(directory, suffix)) ::unlink(file.path.c_str());
  }
}

}  // namespace qw::recording
