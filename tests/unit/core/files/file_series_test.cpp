#include "daemon/core/files/file_series.hpp"

#include <gtest/gtest.h>

#include "tests/unit/history/journal/scratch.hpp"

namespace qw::storage {
namespace {

std::string text_of(const std::string& directory) {
  std::string out;
  const auto files = list_files(directory, ".x");
  EXPECT_TRUE(files);
  for (const auto& file : *files) {
    out += out.empty() ? "" : "|";
    EXPECT_TRUE(read_file(file.path, [&out](std::string_view block) { out += block; }));
  }
  return out;
}

TEST(FileSeries, LinesGoOnInTheNewestFileAndBlocksBeginAnother) {
  for (const auto content : {FileSeries::Content::lines, FileSeries::Content::blocks}) {
    const journal::Scratch scratch;
    const auto directory = scratch.path("kept");
    for (const auto* run : {"a\n", "b\n"}) {
      FileSeries files(directory, ".x", content);
      ASSERT_TRUE(files.append(run, {}));
      ASSERT_TRUE(files.append(run, {}));
    }
    EXPECT_EQ(text_of(directory), content == FileSeries::Content::lines ? "a\na\nb\nb\n" : "a\na\n|b\nb\n");
  }
}

TEST(FileSeries, AFileThatIsGoneIsEmpty) {
  const journal::Scratch scratch;
  EXPECT_TRUE(read_file(scratch.path("nothing"), [](std::string_view) { FAIL(); }));
  EXPECT_TRUE(list_files(scratch.path("nothing"), ".x")->empty());
}

}  // namespace
}  // namespace qw::storage
