// A recording is read as it was written, whatever it contains and wherever it is truncated.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "daemon/core/base/gzip.hpp"
#include "daemon/history/recording/files.hpp"
#include "daemon/history/recording/reader.hpp"
#include "daemon/history/recording/renamer.hpp"
#include "daemon/history/recording/writer.hpp"
#include "tests/support/cpp/source_dir.hpp"
#include "tests/unit/history/journal/scratch.hpp"
#include "tests/unit/history/recording/filled.hpp"

namespace qw::recording {
namespace {

using testing::HasSubstr;

const Run kRun{.began = WallTime(std::chrono::seconds(1'795'000'000)), .line = {}, .version = "1.2.3"};

std::string write_one(const Round& round, const Run& run = kRun) {
  std::string text;
  write(text, run, std::vector{std::make_shared<const Round>(round)});
  return text;
}

struct Read {
  std::vector<Recorded> all;
  Reader::Outcome outcome;
};
Read read(const std::function<void(Reader&)>& feed) {
  Read out;
  Reader reader(
      {.find_family = [](std::string_view name) { return name == kFamily.name ? &kFamily : nullptr; },
       .take = [&out](Recorded recorded) { out.all.push_back(std::move(recorded)); }});
  feed(reader);
  out.outcome = reader.outcome();
  return out;
}
Read read_text(std::string_view text, std::size_t piece = 1U << 20U) {
  return read([&](Reader& reader) {
    for (auto rest = text; !rest.empty(); rest.remove_prefix(std::min(piece, rest.size())))
      reader.add(rest.substr(0, piece));
    reader.end();
  });
}

TEST(Recording, EveryFieldOfEveryFactIsReadAgain) {
  const auto text = write_one(filled_round());
  for (const std::size_t piece : {1UL, 100UL, 1'000'000UL}) {
    const auto again = read_text(text, piece);
    ASSERT_EQ(again.all.size(), 1U) << again.outcome.problem;
    EXPECT_EQ(again.outcome.problem, "");
    EXPECT_EQ(write_one(again.all[0].round), text);
    EXPECT_EQ(*again.all[0].run, kRun);
  }
}

TEST(Recording, AFactOfDefaultsAloneIsShort) {
  Round round;
  round.looks.emplace_back();
  // The format's default, which differs from that of the fact.
  round.facts->claims.emplace_back().names_leader = true;
  round.facts->groups.emplace_back();
  round.looks[0].until = {1, 0, 0, 1};
  const auto text = write_one(round);
  EXPECT_THAT(text, HasSubstr("\nclaim asked=0+0\n"));
  const auto again = read_text(text);
  ASSERT_EQ(again.all.size(), 1U);
  EXPECT_TRUE(again.all[0].round.facts->claims.at(0).votes);
  EXPECT_TRUE(again.all[0].round.facts->claims.at(0).names_leader);
  EXPECT_EQ(write_one(again.all[0].round), text);
}

// tests/unit/history/recording/old has one file a version of the format, with every field that it knew.
TEST(Recording, WhatAnyVersionWroteIsReadWhole) {
  const std::filesystem::path directory = qw::test::source_dir() + "/tests/unit/history/recording/old";
  const auto newest = directory / (std::to_string(kVersion) + ".rec");
  if (std::getenv("QW_UPDATE_GOLDEN") != nullptr && !std::filesystem::exists(newest))
    std::ofstream(newest) << write_one(filled_round());
  int files = 0;
  for (const auto& entry : std::filesystem::directory_iterator(directory)) {
    std::stringstream text;
    text << std::ifstream(entry.path()).rdbuf();
    const auto again = read_text(text.str());
    ASSERT_EQ(again.all.size(), 1U) << entry.path();
    EXPECT_EQ(again.outcome.problem, "") << entry.path();
    auto rewritten = write_one(again.all[0].round);
    // The reader adds an unnamed response to the rounds of releases up to 0.2.0.
    constexpr std::string_view kInferred = "\nresponded\n";
    if (const auto at = rewritten.find(kInferred); at != std::string::npos)
      rewritten.replace(at, kInferred.size(), "\n");
    EXPECT_EQ(rewritten, text.str()) << entry.path();
    ++files;
  }
  EXPECT_EQ(files, kVersion);
}

Round round_of_one_poll(Facts facts) {
  Round round;
  round.success = !facts.responded.empty();
  round.looks.emplace_back().until = facts.counts();
  round.facts = std::move(facts);
  return round;
}

TEST(Recording, AnErrorKeepsItsStepAndCodeEvenIfAnonymised) {
  const auto error = Error(ErrorKind::rejected, "wrong password for bob", "28P01").at(ErrorStep::login);
  Facts facts;
  facts.unanswered.push_back({.member = "db:5432", .asked = {}, .error = error});
  auto round = round_of_one_poll(std::move(facts));
  EXPECT_THAT(write_one(round), HasSubstr(" step=login code=28P01\n"));
  EXPECT_EQ(read_text(write_one(round)).all.at(0).round.facts->unanswered.at(0).error, error);
  Renamer().rename(round);
  EXPECT_EQ(read_text(write_one(round)).all.at(0).round.facts->unanswered.at(0).error,
            error.reworded("text-1"));
}

TEST(Recording, TheMembersThatRespondedAreKeptAndAnonymised) {
  Facts facts;
  facts.responded.emplace_back().member = "db:5432";
  auto round = round_of_one_poll(std::move(facts));
  Renamer().rename(round);
  const auto again = read_text(write_one(round)).all.at(0).round;
  EXPECT_TRUE(again.success);
  ASSERT_EQ(again.facts->responded.size(), 1U);
  EXPECT_EQ(again.facts->responded[0].member, "member-1");
}

TEST(Recording, TheResponseIsInferredInRoundsOfEarlierReleases) {
  auto all = read_text(
                 "quorumwatch-recording 1\nrun began=1\n"
                 "round system=redis target=cache number=1\nlook\nclaim member=a\nlook\nclaim member=a\n"
                 "round system=redis target=cache number=2\nlook\nunanswered member=a error=refused\nend\n")
                 .all;
  ASSERT_EQ(all.size(), 2U);
  EXPECT_TRUE(all[0].round.success);
  EXPECT_TRUE(read_text(write_one(all[0].round)).all.at(0).round.success);
  EXPECT_EQ(take_poll(all[0].round, 0).responded.size(), 1U);
  EXPECT_TRUE(take_poll(all[0].round, 1).responded.empty());
  EXPECT_FALSE(all[1].round.success);
  EXPECT_EQ(all[1].round.facts->unanswered.at(0).error, Error(ErrorKind::refused, ""));
}

TEST(Recording, RemovedMetricsAndFieldsOfEarlierReleasesAreRead) {
  static constexpr MetricFamily kUnseen{"quorumwatch_members_unseen", MetricType::gauge, "x", "member"};
  std::vector<Recorded> all;
  Reader reader(
      {.find_family = [](std::string_view name) { return name == kUnseen.name ? &kUnseen : nullptr; },
       .take = [&all](Recorded recorded) { all.push_back(std::move(recorded)); }});
  reader.add(
      "quorumwatch-recording 1\nrun began=1\nround system=consul target=t number=1\nlook\n"
      "grant scope=a value_hash=0123abcd\n"
      "reading family=quorumwatch_gossip_disputed_members labels=member:a value=2\n"
      "reading family=quorumwatch_postgres_hidden labels=member:a,part:senders value=1\nend\n");
  reader.end();

  EXPECT_EQ(reader.outcome().problem, "");
  const auto& facts = *all.at(0).round.facts;
  EXPECT_EQ(facts.grants.size(), 1U);
  ASSERT_EQ(facts.readings.size(), 1U);
  EXPECT_EQ(facts.readings[0].family, &kUnseen);
  EXPECT_EQ(facts.readings[0].value, 2);
}

TEST(Recording, AFailedRoundWithReadingsStaysFailed) {
  Facts facts;
  facts.readings.emplace_back().family = &kFamily;
  const auto text = write_one(round_of_one_poll(std::move(facts)));
  const auto again = read_text(text).all.at(0).round;
  EXPECT_EQ(again.facts->readings.size(), 1U);
  EXPECT_TRUE(again.facts->responded.empty());
  EXPECT_FALSE(again.success);
  EXPECT_EQ(write_one(again), text);
}

// The writer omits facts that belong to no poll, so such a round must not change when it is written again.
TEST(Recording, ARoundWithoutPollsIsRewrittenUnchanged) {
  const auto first = read_text("quorumwatch-recording 1\nrun began=1\nround number=1\nclaim member=a\nend\n");
  const auto text = write_one(first.all.at(0).round);
  EXPECT_EQ(write_one(read_text(text).all.at(0).round), text);
}

TEST(Recording, TimesGoOnOverARestartOfTheMachine) {
  Round before, after;
  before.started = SteadyTime(std::chrono::seconds(90'000));
  after.started = SteadyTime(std::chrono::seconds(20));
  auto first = kRun, second = kRun;
  first.line = std::chrono::seconds(1'000'000);
  second.began += std::chrono::hours(1);
  second.line = std::chrono::seconds(1'090'100);
  const auto all = read_text(write_one(before, first) + write_one(after, second)).all;
  ASSERT_EQ(all.size(), 2U);
  EXPECT_EQ(all[1].round.started - all[0].round.started, std::chrono::seconds(120));
  EXPECT_NE(*all[0].run, *all[1].run);
}

TEST(Recording, WhereverTheFileWasCutOnlyWholeRoundsAreRead) {
  const journal::Scratch scratch;
  const auto directory = scratch.path("recording");
  std::filesystem::create_directory(directory);
  const auto compressed = gzip(write_one(filled_round()));
  const auto whole = compressed + compressed;
  for (std::size_t size = 0; size <= whole.size(); size += size < compressed.size() - 9 ? 97 : 1) {
    std::ofstream(directory + "/00000001.rec.gz", std::ios::trunc) << whole.substr(0, size);
    const auto found = read([&](Reader& into) { EXPECT_TRUE(read_directory(directory, WallTime(), into)); });
    // After its last word a packed text goes on for some bytes: its end, a checksum and its length.
    ASSERT_GE(found.all.size(), size / compressed.size()) << size;
    ASSERT_LE(found.all.size(), (size + 16) / compressed.size()) << size;
  }
}

TEST(Recording, DamageIsReportedAndReadingResumesAtTheNextMember) {
  const journal::Scratch scratch;
  const auto file = scratch.path("damaged.rec.gz");
  const auto compressed = gzip(write_one(filled_round()));
  const auto read_bytes = [&](const std::string& bytes) {
    std::ofstream(file, std::ios::trunc) << bytes;
    return read([&](Reader& into) { EXPECT_TRUE(read_file(file, into)); });
  };
  // More than one block of the file.
  std::string rest;
  for (int i = 0; i < 200; ++i) rest += compressed;
  const auto whole = read_bytes(rest);
  EXPECT_EQ(whole.all.size(), 200U);
  EXPECT_EQ(whole.outcome.cuts, 0U);
  auto overwritten = compressed;
  overwritten.replace(10, 20, 20, '\xFF');
  for (const auto& damaged : {overwritten, compressed.substr(0, compressed.size() / 2)}) {
    const auto found = read_bytes(std::string(compressed).append(damaged).append(rest));
    EXPECT_EQ(found.all.size(), 201U);
    EXPECT_EQ(found.outcome.cuts, 1U);
    EXPECT_EQ(found.outcome.first_cut_after, found.all.front().round.at);
  }
  EXPECT_EQ(read_bytes(rest.substr(0, rest.size() - compressed.size() / 2)).outcome.cuts, 1U);
}

TEST(Recording, ReportsWhatCannotBeRead) {
  const auto good = write_one(filled_round());
  EXPECT_THAT(read_text("time=now level=info\n").outcome.problem, HasSubstr("not a quorumwatch recording"));
  EXPECT_THAT(read_text("quorumwatch-recording 99\n" + good.substr(good.find('\n') + 1)).outcome.problem,
              HasSubstr("written by a newer version of quorumwatch"));
  const auto odd = read_text(good.substr(0, good.size() - 4) +
                             "claim member=a colour=red\nclaim member=a asked=never\nzebra\n");
  EXPECT_EQ(odd.outcome.skipped, 3U);
  EXPECT_THAT(odd.outcome.problem, HasSubstr("unknown field 'colour'"));
  EXPECT_EQ(odd.all.size(), 1U);
}

TEST(Recording, ARoundWithoutEndTakesNoMoreMemory) {
  auto text = write_one(Round());
  text.resize(text.size() - 4);
  text += "look\n";
  for (std::size_t i = 0; i < Reader::kMaxFacts + 3; ++i) text += "warning\n";
  const auto again = read_text(text);
  ASSERT_EQ(again.all.size(), 1U);
  EXPECT_EQ(again.all[0].round.facts->warnings.size(), Reader::kMaxFacts);
  EXPECT_EQ(again.outcome.skipped, 3U);
}

TEST(Renamer, LeavesNoNameAndKeepsWhoIsWho) {
  auto round = filled_round();
  round.facts->claims[0].member = round.facts->claims[1].follows.emplace("db-1.example.org:5432");
  round.facts->unanswered[0].error = Error(ErrorKind::refused, "db-1.example.org: no entry for user bob");
  Renamer renamer;
  renamer.rename(round);
  const auto text = write_one(round);
  for (const auto* name : {"example", "bob", "control", "%0A", "\u00e9"}) {
    // Words that the program has itself stay, whatever this test has put there.
    for (std::stringstream lines(text); lines;) {
      std::string line;
      std::getline(lines, line);
      for (const auto* own : {" method=", " source=", " clock_profile=", " degraded_from=", " part=",
                              " unit=", " store_system=", " setting=", " resource=", " risk="}) {
        if (const auto at = line.find(own); at != std::string::npos)
          line.erase(at, line.find(' ', at + 1) - at);
      }
      EXPECT_EQ(line.find(name), std::string::npos) << line;
    }
  }
  EXPECT_EQ(round.facts->claims[0].member, *round.facts->claims[1].follows);
  EXPECT_EQ(round.facts->claims[0].member.substr(0, 7), "member-");
  EXPECT_EQ(round.facts->readings[0].labels[1].second, "x y") << "rules ask for kinds";
  EXPECT_EQ(round.facts->warnings[0].part, filled_round().facts->warnings[0].part);
  EXPECT_NE(round.facts->claims[0].member, round.facts->claims[1].member);
}

}  // namespace
}  // namespace qw::recording
