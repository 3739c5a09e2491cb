#include "daemon/app/commands/flags.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace qw {
namespace {

using testing::HasSubstr;

Result<Flags> parse(const std::vector<std::string_view>& args) {
  return parse_flags(args);
}

TEST(Flags, EveryCommandIsKnown) {
  struct Case {
    std::string_view word;
    Command command;
  };
  for (const auto& test :
       {Case{"run", Command::run}, Case{"check", Command::check}, Case{"once", Command::once},
        Case{"metrics", Command::metrics}, Case{"probes", Command::probes},
        Case{"reference", Command::reference}, Case{"--version", Command::version},
        Case{"--help", Command::help}, Case{"-h", Command::help}, Case{"help", Command::help},
        Case{"version", Command::version}}) {
    const auto flags = parse({test.word});
    ASSERT_TRUE(flags) << test.word;
    EXPECT_EQ(flags->command, test.command) << test.word;
  }
}

TEST(Flags, AHostToDiscoverHasAnAbsoluteRoot) {
  EXPECT_EQ(parse({"discover"})->root, "/");
  EXPECT_EQ(parse({"discover", "--root=/host"})->root, "/host");
  EXPECT_FALSE(parse({"discover", "--root=host"}));
  EXPECT_FALSE(parse({"run", "--root=/host"}));
}

TEST(Flags, RunTakesAFileAsCheckDoes) {
  EXPECT_EQ(parse({"run", "a.yml"}).value().config_file, "a.yml");
}

TEST(Flags, WhatFollowsTwoHyphensIsAName) {
  EXPECT_EQ(parse({"once", "--", "-x"})->target, "-x");
  EXPECT_EQ(parse({"report", "--since=2h", "--", "--"})->target, "--");
}

TEST(Flags, ValuesComeAfterAnEqualsSignOrAsTheNextWord) {
  for (const auto& args :
       {std::vector<std::string_view>{"run", "--config.file=a.yml", "--log.level=warn", "--log.format=json"},
        std::vector<std::string_view>{"--config.file", "a.yml", "run", "--log.level", "warning",
                                      "--log.format", "json"}}) {
    const auto flags = parse(args);
    ASSERT_TRUE(flags) << flags.error().message();
    EXPECT_EQ(flags->command, Command::run);
    EXPECT_EQ(flags->config_file, "a.yml");
    EXPECT_EQ(flags->log.level, log::Level::warning);
    EXPECT_EQ(flags->log.format, log::Format::json);
  }
}

TEST(Flags, ListenAddresses) {
  struct Case {
    std::vector<std::string_view> args;
    std::vector<std::string> expected;
  };
  for (const auto& test :
       {Case{{"run"}, {"127.0.0.1:10979"}}, Case{{"run", "--web.listen-address=:9"}, {"[::]:9"}},
        Case{{"run", "--web.listen-address=10.0.0.1"}, {"10.0.0.1:10979"}},
        Case{{"run", "--web.listen-address=127.0.0.1:0", "--web.listen-address=[::1]:0"},
             {"127.0.0.1:0", "[::1]:0"}}}) {
    const auto flags = parse(test.args);
    ASSERT_TRUE(flags) << flags.error().message();
    std::vector<std::string> got;
    for (const auto& address : flags->listen) got.push_back(address.print());
    EXPECT_EQ(got, test.expected);
  }
}

TEST(Flags, CheckAndOnceTakeOneArgument) {
  const auto check = parse({"check", "a.yml"});
  ASSERT_TRUE(check);
  EXPECT_EQ(check->config_file, "a.yml");
  const auto once = parse({"once", "--output=json", "sessions", "--config.file=a.yml"});
  ASSERT_TRUE(once);
  EXPECT_EQ(once->target, "sessions");
  EXPECT_EQ(once->config_file, "a.yml");
  EXPECT_TRUE(once->json);
}

TEST(Flags, BadUsageIsRefusedWithTheNearestWord) {
  struct Case {
    std::vector<std::string_view> args;
    const char* message;
  };
  for (const auto& test : {
           Case{{}, "no command given"},
           Case{{"--config.file=a.yml"}, "no command given"},
           Case{{"chekc"}, "unknown command 'chekc'; did you mean 'check'?"},
           Case{{"zzzzzzzz"}, "unknown command 'zzzzzzzz'"},
           Case{{"run", "--config.fil=a.yml"}, "unknown flag '--config.fil'; did you mean '--config.file'?"},
           Case{{"run", "-config.file=a.yml"}, "unknown flag '-config.file'; did you mean '--config.file'?"},
           Case{{"once", "-x"}, "unknown flag '-x'; put '--' before a name that starts with '-'"},
           Case{{"rules", "--", "--web.listen-address=1"}, "unexpected argument '--web.listen-address=1'"},
           Case{{"run", "--config.file"}, "--config.file needs a value"},
           Case{{"run", "--config.file="}, "--config.file needs a value"},
           Case{{"run", "--config.file=a", "--config.file=b"}, "--config.file is given twice"},
           Case{{"check", "a", "--config.file=b"}, "--config.file is given twice"},
           Case{{"check", "--config.file=b", "a"}, "the configuration file is given twice"},
           Case{{"run", "--log.level=loud"}, "--log.level: expected debug, info, warn or error, got 'loud'"},
           Case{{"run", "--log.format=xml"}, "--log.format: expected logfmt or json, got 'xml'"},
           Case{{"once", "--output=xml"}, "--output: expected text or json, got 'xml'"},
           Case{{"run", "--output=json"}, "--output does not apply to 'run'"},
           Case{{"metrics", "--config.file=a"}, "--config.file does not apply to 'metrics'"},
           Case{{"run", "--config.file=a.yml", "b.yml"}, "the configuration file is given twice"},
           Case{{"status", "--url=a"},
                "unknown flag '--url'; set QUORUMWATCH_URL to the daemon's address instead"},
           Case{{"once", "a", "b"}, "unexpected argument 'b'"},
           Case{{"run", "--web.listen-address=nowhere:99999"}, "--web.listen-address: "},
       }) {
    const auto flags = parse(test.args);
    ASSERT_FALSE(flags) << test.message;
    EXPECT_EQ(flags.error().kind(), ErrorKind::config);
    EXPECT_THAT(flags.error().message(), HasSubstr(test.message));
  }
}

TEST(Flags, JsonIsShortForTheOutputFormat) {
  for (const auto* command : {"status", "once", "report", "replay"})
    EXPECT_TRUE(parse({command, "--json"}).value().json) << command;
  EXPECT_FALSE(parse({"run", "--json"}));
}

TEST(Help, TakesACommand) {
  EXPECT_EQ(parse({"help", "once"})->command, Command::help);
  EXPECT_EQ(parse({"help", "once"})->help_of, Command::once);
  EXPECT_EQ(parse({"help", "me"})->help_of, std::nullopt);
}

TEST(Help, NamesEveryCommandAndFlag) {
  const auto help = help_text();
  for (const auto* word :
       {"run", "check [FILE]", "once [TARGET]", "report [TARGET]", "--since=", "metrics", "probes",
        "reference", "--config.file=FILE", "--web.listen-address=", "--web.config.file=", "--log.level=",
        "--log.format=", "--output=", "--version", "--help"}) {
    EXPECT_THAT(help, HasSubstr(word));
  }
  for (std::size_t at = 0; at < help.size();) {
    const auto end = help.find('\n', at);
    EXPECT_LE(end - at, 130U);
    at = end + 1;
  }
}

TEST(Help, OfOneCommandHasItsFlagsAndNoOthers) {
  const auto flags = parse({"run", "--help"});
  ASSERT_TRUE(flags);
  EXPECT_EQ(flags->command, Command::help);
  const auto run = help_text(flags->help_of);
  for (const auto* word :
       {"usage: quorumwatch run [FILE] [FLAGS]", "--config.file=", "--storage.path=", "--log.level="})
    EXPECT_THAT(run, HasSubstr(word));
  for (const auto* word : {"commands:", "--since=", "--output=", "--lint="})
    EXPECT_THAT(run, testing::Not(HasSubstr(word)));
  EXPECT_THAT(help_text(parse({"report", "--help"})->help_of), HasSubstr("--since="));
}

}  // namespace
}  // namespace qw
