#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include "config/config.hpp"
#include "config/files.hpp"
#include "config/web.hpp"
#include "scratch_folder.hpp"
#include "toy_kinds.hpp"

namespace qw::config {
namespace {

constexpr const char* kCanary = "c4n4ry-0f-th3-c0al-m1n3";

std::string pond_with(const std::string& keys) {
  return "targets:\n  - {system: pond, name: home, members: [a], " + keys + "}\n";
}

const toy::Pond& pond(const Loaded& loaded) {
  return *std::any_cast<toy::Pond>(&loaded.config.targets.at(0).plan);
}

TEST(Secrets, ComeFromAFileBesideTheConfiguration) {
  const ScratchFolder folder;
  struct Case {
    std::string content, secret;
  };
  const Case cases[] = {{"pass\n", "pass"},
                        {"pass", "pass"},
                        {"pass\r\n", "pass"},
                        {"pass\n\n", "pass"},
                        {"\xEF\xBB\xBFpass\r\n", "pass"},
                        {" p a s s \n", " p a s s "},
                        {"a\nb\n", "a\nb"},
                        {"caf\xE9\n", "caf\xE9"},
                        {std::string(kMaxSecret, 'x'), std::string(kMaxSecret, 'x')}};
  for (const auto& c : cases) {
    folder.write("sub/the.password", c.content);
    const auto file = folder.write("qw.yml", pond_with("password_file: sub/the.password"));
    const auto loaded = load_file(file, toy::kinds());
    ASSERT_TRUE(loaded.problems.empty()) << loaded.problems[0].print();
    EXPECT_EQ(pond(loaded).password_file.value.reveal(), c.secret);
    EXPECT_EQ(pond(loaded).password_file.source, "sub/the.password");
  }
}

TEST(Secrets, ATokenIsTrimmedAndMustFitOnOneLine) {
  const ScratchFolder folder;
  const auto file =
      folder.write("qw.yml", "targets: []\nalertmanagers: [{url: 'http://a', bearer_token_file: t}]");
  folder.write("t", " abc\r\n   \n");
  const auto trimmed = load_file(file, toy::kinds());
  ASSERT_TRUE(trimmed.problems.empty()) << trimmed.problems[0].print();
  EXPECT_EQ(trimmed.config.alerting.alertmanagers.at(0).bearer_token.value.reveal(), "abc");
  EXPECT_FALSE(trimmed.config.secrets.at(0).has_blank);
  folder.write("t", "abc\ndef\n");
  EXPECT_EQ(load_file(file, toy::kinds()).problems.at(0).text,
            "the token contains a line break or control character; put it on one line");
  folder.write("t", "  \n");
  EXPECT_EQ(load_file(file, toy::kinds()).problems.at(0).text, "the token consists only of whitespace");
}

TEST(Secrets, AFileWithANulByteIsRejected) {
  const ScratchFolder folder;
  const auto file = folder.write("password", std::string("\xFF\xFEp\0a\0", 6));
  EXPECT_EQ(read_secret(file, "").error().message(),
            fmt::format("'{}' contains a NUL byte; save it as UTF-8", file));
}

TEST(Secrets, ComeFromTheEnvironmentAndFromCredentials) {
  const ScratchFolder folder;
  folder.write("redis", "from systemd\n");
  setenv("QW_TEST_PASSWORD", "from the environment", 1);
  setenv("CREDENTIALS_DIRECTORY", folder.path().c_str(), 1);
  const auto environment =
      load_text(pond_with("password_file: env:QW_TEST_PASSWORD"), "x/qw.yml", toy::kinds());
  const auto credential = load_text(pond_with("password_file: credential:redis"), "x/qw.yml", toy::kinds());
  const auto missing = load_text(pond_with("password_file: credential:etcd"), "x/qw.yml", toy::kinds());
  unsetenv("QW_TEST_PASSWORD");
  unsetenv("CREDENTIALS_DIRECTORY");
  EXPECT_EQ(pond(environment).password_file.value.reveal(), "from the environment");
  EXPECT_EQ(pond(credential).password_file.value.reveal(), "from systemd");
  ASSERT_EQ(missing.problems.size(), 1U);
  EXPECT_EQ(missing.problems[0].text,
            fmt::format("cannot read '{}/etcd': no such file or directory", folder.path().string()));
}

TEST(Secrets, AreNeverRead_FromAnythingThatCouldBlockOrHasNoEnd) {
  const ScratchFolder folder;
  const auto pipe = (folder.path() / "pipe").string();
  ASSERT_EQ(::mkfifo(pipe.c_str(), 0600), 0);
  for (const auto& path : {pipe, std::string("/dev/zero"), folder.path().string()}) {
    EXPECT_EQ(read_secret(path, "").error().message(),
              fmt::format("cannot read '{}': not a regular file", path));
  }
  const auto large = folder.write("large", std::string(kMaxSecret + 1, 'x'));
  EXPECT_EQ(read_secret(large, "").error().message(),
            fmt::format("cannot read '{}': larger than 64 KiB", large));
}

TEST(Secrets, AFileTakesTheMemoryThatItNeeds) {
  const ScratchFolder folder;
  const auto file = folder.write("small", "115 bytes or so");
  const auto text = read_text_file(file, 256U << 20U);
  ASSERT_TRUE(text);
  EXPECT_EQ(*text, "115 bytes or so");
  EXPECT_LT(text->capacity(), 1000U);
  const auto unsized = read_text_file("/proc/self/status", 1U << 20U);
  ASSERT_TRUE(unsized);
  EXPECT_TRUE(unsized->starts_with("Name:"));
  EXPECT_TRUE(unsized->ends_with('\n'));
}

TEST(Secrets, WhatIsTypedInTheWrongPlaceIsNotRepeated) {
  const ScratchFolder folder;
  for (const auto* keys : {"password_file: hunter2", "password_file: hunter2/x", "password_file: /hunter2",
                           "tls: {key_file: \"-----BEGIN KEY-----\\nhunter2\"}", "password: hunter2",
                           "ducks: 'monitor:hunter2@pond'"}) {
    const auto loaded = load_file(folder.write("qw.yml", pond_with(keys)), toy::kinds());
    ASSERT_FALSE(loaded.problems.empty()) << keys;
    for (const auto& problem : loaded.problems)
      EXPECT_FALSE(problem.print().contains("hunter2")) << problem.print();
  }
  const auto path = (folder.path() / "missing").string();
  const auto named = load_file(folder.write("qw.yml", pond_with("password_file: " + path)), toy::kinds());
  ASSERT_EQ(named.problems.size(), 1U);
  EXPECT_TRUE(named.problems[0].text.contains(path)) << "a path through a folder that is there is a path";
}

TEST(Secrets, TheFilesThatTheyCameFromAreKnown) {
  const ScratchFolder folder;
  const auto secret = folder.write("home.password", "one");
  const auto loaded =
      load_file(folder.write("qw.yml", pond_with("password_file: home.password")), toy::kinds());
  ASSERT_EQ(loaded.config.secrets.size(), 1U);
  EXPECT_EQ(loaded.config.secrets[0].path, secret);
  EXPECT_EQ(loaded.config.secrets[0].stamp, stamp_of(secret));
  folder.write("home.password", "another");
  EXPECT_NE(loaded.config.secrets[0].stamp, stamp_of(secret));
  const auto again = load_text(*loaded.config.text, loaded.config.file, toy::kinds());
  EXPECT_EQ(pond(again).password_file.value.reveal(), "another");
  EXPECT_EQ(again.config.targets[0].fingerprint, loaded.config.targets[0].fingerprint);
  EXPECT_NE(again.config.targets[0].secrets_fingerprint, loaded.config.targets[0].secrets_fingerprint);
}

// Every way that leads through a secret, and all text that comes out.
TEST(Secrets, TheCanaryIsInNoTextThatCanBePrinted) {
  const ScratchFolder folder;
  folder.write("good", std::string(kCanary) + "\n");
  folder.write("large", kCanary + std::string(kMaxSecret, 'x'));
  setenv("QW_TEST_CANARY", kCanary, 1);
  setenv("CREDENTIALS_DIRECTORY", folder.path().c_str(), 1);
  std::string printed;
  const auto print = [&printed](const std::vector<Problem>& problems) {
    for (const auto& problem : problems) printed += problem.print() + '\n';
  };
  const std::string canary(kCanary);
  const std::string keys[] = {
      "password_file: good, unknown: 1",
      "password_file: large",
      "password_file: good, ducks: x",
      "password_file: env:QW_TEST_CANARY, tls: {cert_file: good}",
      "password_file: credential:good, tls: {key_file: good}",
      "password_file: credential:large",
      "map_file: good, charts: [good, nowhere]",
      "password: " + canary,
      "password: [" + canary + "]",
      "password: {x: " + canary + "}",
      "password_file: [" + canary + "]",
      "password_file: {x: " + canary + "}",
      "secret: &s " + canary + ", greeting: [*s]",
      "password: \"" + canary + "\\q\"",
      "password: !secret " + canary,
      "password: " + canary + ", password: " + canary,
  };
  for (const auto& key : keys) {
    const auto loaded = load_file(folder.write("qw.yml", pond_with(key)), toy::kinds());
    EXPECT_FALSE(key.contains("unknown") && loaded.problems.empty());
    print(loaded.problems);
    for (const auto& target : loaded.config.targets) printed += target.common.name;
  }
  const std::string webs[] = {
      "basic_auth_users: {a: " + canary + "}",
      "basic_auth_users: {a: [" + canary + "]}",
      "basic_auth_users: {a: $2y$10$" + canary + "}",
      "basic_auth_users: " + canary.substr(0, 0) + "[" + canary + "]",
      "tls_server_config: {cert_file: good, key_file: good, key: " + canary + "}",
  };
  for (const auto& web : webs) print(load_web_file(folder.write("web.yml", web)).problems);
  // The configuration itself in place of another file: the text of a syntax error must not quote it.
  print(load_file((folder.path() / "good").string(), toy::kinds()).problems.empty()
            ? std::vector<Problem>{}
            : load_file(folder.write("syntax.yml", "a: [" + canary), toy::kinds()).problems);
  printed += print_reference(toy::kinds());
  unsetenv("QW_TEST_CANARY");
  unsetenv("CREDENTIALS_DIRECTORY");
  EXPECT_GT(printed.size(), 3000U);
  EXPECT_EQ(printed.find(canary), std::string::npos) << printed;
}

}  // namespace
}  // namespace qw::config
