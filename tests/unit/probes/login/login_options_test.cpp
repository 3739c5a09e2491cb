// The keys for OAuth and AWS IAM, as the four systems read them. Creates no probe and opens no socket.
#include <gmock/gmock.h>

#include <algorithm>
#include <any>
#include <span>
#include <string>
#include <vector>

#include "config/config.hpp"
#include "probes/probe.hpp"
#include "tests/support/cpp/source_dir.hpp"

namespace qw::probes {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

/// `a_file.crt` exists, and serves as any file.
std::vector<std::string> login_problems(const std::string& system, const std::string& options) {
  const auto kinds = probe_kinds();
  const auto* const kind = *std::ranges::find(kinds, system, &ProbeKind::system);
  const config::Kind table{.system = kind->system, .summary = "", .read = [kind](config::Fields& fields) {
                             return std::any(kind->read(fields));
                           }};
  const std::string members = system == "kafka" ? "bootstrap: [a], " : "";
  const auto loaded = config::load_text(
      "targets: [{system: " + system + ", name: x, " + members + options + "}]",
      std::string(qw::test::source_dir()) + "/tests/unit/config/golden/login.yml", std::span(&table, 1));
  std::vector<std::string> problems;
  for (const auto& problem : loaded.problems) problems.push_back(problem.path + ": " + problem.text);
  return problems;
}

TEST(LoginOptions, AwsIamRequiresAVerifiedServer) {
  const std::string iam = "aws_iam: {region: eu-west-1}";
  const std::string database = "members: [a], username: u, " + iam;
  const std::vector<std::pair<std::string, std::string>> targets{
      {"kafka", "sasl: {mechanism: OAUTHBEARER, " + iam + "}"},
      {"postgres", database},
      {"mysql", database},
      {"redis", "members: [a], username: u, aws_iam: {region: eu-west-1, cache_name: c}"}};
  const auto needs_tls = ElementsAre(HasSubstr("aws_iam: requires 'tls'"));
  for (const auto& [system, options] : targets) {
    SCOPED_TRACE(system);
    EXPECT_THAT(login_problems(system, options + ", tls: {ca_file: a_file.crt}"), IsEmpty());
    EXPECT_THAT(login_problems(system, options), needs_tls);
    EXPECT_THAT(login_problems(system, options + ", tls: {insecure_skip_verify: true}"), needs_tls);
  }
  for (const auto* system : {"postgres", "mysql"})
    EXPECT_THAT(login_problems(system, database + ", tls: {ca_file: a_file.crt}, sslmode: verify-ca"),
                needs_tls);
  EXPECT_THAT(login_problems("mysql", "members: [/run/mysqld.sock], username: u, tls: {}, " + iam),
              ElementsAre(HasSubstr("cannot be used with a Unix socket")));
}

TEST(LoginOptions, AwsIamKeys) {
  const auto problems = [](const std::string& keys, const std::string& more = "username: u") {
    return login_problems("redis", "members: [a], tls: {}, " + more + ", aws_iam: {" + keys + "}");
  };
  const std::string good = "region: eu-west-1, cache_name: c";
  EXPECT_THAT(problems("cache_name: c"), ElementsAre(HasSubstr("missing key 'region'")));
  EXPECT_THAT(problems("region: '', cache_name: c.example"),
              ElementsAre(HasSubstr("must be an AWS Region"), HasSubstr("not its endpoint")));
  EXPECT_THAT(problems(good + ", credentials: container, profile: p"),
              ElementsAre(HasSubstr("profile: cannot be combined with 'credentials: container'")));
  EXPECT_THAT(problems(good + ", credentials_file: a_file.crt"),
              ElementsAre(HasSubstr("the file has no profile 'default'")));
  EXPECT_THAT(problems(good, "shards: all"), ElementsAre(HasSubstr("requires 'username'")));
  EXPECT_THAT(problems(good, "username: u, password_file: a_file.crt"),
              ElementsAre(HasSubstr("cannot be combined with 'password_file'")));
}

TEST(LoginOptions, OauthKeys) {
  const auto problems = [](const std::string& keys) {
    return login_problems("kafka", "canary: {}, sasl: {mechanism: OAUTHBEARER, " + keys + "}");
  };
  const auto oauth = [](const std::string& keys) {
    return "oauth: {client_id: c, client_secret_file: a_file.crt, " + keys + "}";
  };
  const auto good = oauth("token_url: 'https://a.example/token/?p=1'");
  EXPECT_THAT(problems(good + ", extensions: {logicalCluster: lkc-1}"), IsEmpty());
  EXPECT_THAT(problems("extensions: {a: b}"), ElementsAre(HasSubstr("unless 'oauth' or 'aws_iam' is set")));
  EXPECT_THAT(problems(good + ", token_file: a_file.crt"), ElementsAre(HasSubstr("cannot be combined")));
  for (const std::string bad : {"logical_cluster: a", "auth: a", "a: ''", R"(a: "b\x01c=d")"})
    EXPECT_THAT(problems(good + ", extensions: {" + bad + "}"), ElementsAre(HasSubstr("extensions"))) << bad;
  EXPECT_THAT(
      problems(oauth("token_url: a.example, endpoint_params: {client_secret: x}")),
      ElementsAre(HasSubstr("must start with https://"), HasSubstr("must not contain 'client_secret'")));
  EXPECT_THAT(problems(oauth("token_url: 'http://a.example', tls: {}")),
              ElementsAre(HasSubstr("requires a token_url with https://")));
  EXPECT_THAT(login_problems(
                  "kafka", "sasl: {mechanism: PLAIN, username: u, password_file: a_file.crt, " + good + "}"),
              ElementsAre(HasSubstr("requires 'mechanism: OAUTHBEARER'")));
}

}  // namespace
}  // namespace qw::probes
