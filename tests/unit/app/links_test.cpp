// Every link that the daemon writes leads to something that it serves, without any setting for its own
// address: on its pages, in alerts as they go to Alertmanager, in the journal and in a report.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <set>

#include "daemon/alerting/rules/links.hpp"
#include "daemon/app/notify_plan.hpp"
#include "daemon/app/server_plan.hpp"
#include "tests/support/cpp/source_dir.hpp"
#include "tests/unit/app/support.hpp"

namespace qw {
namespace {

using std::chrono::seconds;
using std::chrono::steady_clock;
using test::Child;
using test::http;
using testing::HasSubstr;

/// What follows each `before`, up to one of `ends`.
std::vector<std::string> all_after(const std::string& text, std::string_view before, const char* ends) {
  std::vector<std::string> out;
  for (auto at = text.find(before); at != std::string::npos; at = text.find(before, at + 1)) {
    const auto begin = at + before.size();
    out.push_back(text.substr(begin, text.find_first_of(ends, begin) - begin));
  }
  return out;
}

std::string without_escapes(std::string link) {
  for (const std::string_view escape : {"&amp;", "\\/"}) {
    for (auto at = link.find(escape); at != std::string::npos; at = link.find(escape, at + 1))
      link.replace(at, escape.size(), escape == "\\/" ? "/" : "&");
  }
  return link;
}

/// Polls until the body contains `text`. Returns the body, or an empty string after a timeout.
std::string wait_for(const std::string& address, const std::string& path, const std::string& text) {
  const auto limit = steady_clock::now() + seconds(20);
  while (steady_clock::now() < limit) {
    auto body = http(address, "GET", path).body;
    if (body.contains(text)) return body;
    usleep(5000);
  }
  return "";
}

/// Resolves `link` against the path `from`, as a browser does.
std::string resolved(const std::string& from, std::string link) {
  if (link.starts_with('/')) return link;
  auto directory = from.substr(0, from.find('?'));
  if (link.starts_with('?')) return directory + link;
  directory.resize(directory.rfind('/') + 1);
  for (;;) {
    if (link.starts_with("./")) {
      link.erase(0, 2);
    } else if (link.starts_with("../")) {
      link.erase(0, 3);
      if (directory.size() > 1) directory.resize(directory.rfind('/', directory.size() - 2) + 1);
    } else {
      return directory + link;
    }
  }
}

/// Follows links from page to page, each once.
class Walk {
 public:
  explicit Walk(std::string address) : address_(std::move(address)) {}

  /// `link` stands at `from`.
  void expect_working_link(const std::string& from, std::string link) {
    link = without_escapes(link.substr(0, link.find('#')));
    const auto own = "http://" + address_;
    if (link.starts_with(own)) link = link.substr(own.size());
    if (link.empty()) link = "/";
    if (link.starts_with("data:")) return;
    EXPECT_FALSE(link.contains("://")) << from << " leads elsewhere: " << link;
    link = resolved(from, std::move(link));
    if (link.contains("://") || !seen_.insert(link).second) return;
    auto reply = http(address_, "GET", link);
    // A replay that is still running shows its progress, and the browser requests the page again.
    while (reply.status == 202) reply = http(address_, "GET", link);
    EXPECT_TRUE(reply.status == 200 || reply.status == 302 || reply.status == 308)
        << from << ": " << link << ": " << reply.status;
    for (const auto& to : all_after(reply.head, "Location: ", "\r")) expect_working_link(link, to);
    if (!reply.head.contains("text/html")) return;
    const auto bases = all_after(reply.body, "<base href=\"", "\"");
    const auto base = bases.empty() ? link : resolved(link, bases.front());
    EXPECT_TRUE(bases.empty() || base == "/") << link;
    for (const auto* attribute : {" href=\"", " src=\""}) {
      for (const auto& to : all_after(reply.body, attribute, "\"")) {
        // A runbook may refer to a vendor's procedure, but no page loads anything from elsewhere.
        const bool is_reference = link.starts_with("/runbooks/") && to.starts_with("https://") &&
                                  reply.body.contains("<a href=\"" + to);
        const bool is_silence = to.contains("/#/silences/new?");
        if (!is_reference && !is_silence) waiting_.emplace_back(base, to);
      }
    }
  }
  void finish() {
    while (!waiting_.empty()) {
      const auto [from, link] = waiting_.front();
      waiting_.pop_front();
      expect_working_link(from, link);
    }
  }
  /// All addresses in a text that is no page; how many there are.
  std::size_t follow_text(const std::string& what, const std::string& text) {
    const auto links = all_after(text, "http://", "\" \n<>)|\\");
    for (const auto& link : links) expect_working_link(what, "http://" + link);
    return links.size();
  }
  bool has_seen(const std::string& path) const { return seen_.contains(path); }

 private:
  std::string address_;
  std::set<std::string> seen_;
  std::deque<std::pair<std::string, std::string>> waiting_;
};

TEST(Links, AllLeadSomewhere) {
  const test::TempFolder directory;
  test::Alertmanager alertmanager;
  directory.write("own.rules.yml",
                  "groups:\n- name: g\n  rules:\n"
                  "  - alert: QuorumwatchTargetDown\n    expr: quorumwatch_probe_success == 0\n"
                  "    annotations: {summary: down, runbook_url: "
                  "'http://quorumwatch:10979/runbooks/QuorumwatchTargetDown'}\n"
                  "  - alert: 'An alert + 1/2?'\n    expr: vector(1)\n    annotations: {summary: odd, table: "
                  "'{{ $externalURL }}{{ tableLink \"up > 0\" }}'}\n");
  const auto config = directory.write(
      "q.yml", fmt::format("targets:\n  - {{system: redis, name: 'no:body', members: ['127.0.0.1:{}'], "
                           "interval: 100ms, timeout: 80ms}}\n"
                           "rules: {{files: ['own.rules.yml', '{}/dashboards/alerts/*.rules.yml'], "
                           "interval: 200ms}}\n"
                           "alertmanagers: [{{url: 'http://127.0.0.1:{}'}}]\n",
                           test::closed_port(), qw::test::source_dir(), alertmanager.port()));
  const auto state = config.substr(0, config.rfind('/'));
  Child daemon(
      {"run", "--config.file=" + config, "--web.listen-address=127.0.0.1:0", "--storage.path=" + state});
  const auto address = daemon.address();
  ASSERT_NE(address, "") << daemon.output();
  Walk walk(address);

  alertmanager.wait_for("\"summary\":\"odd\"");
  const auto& notifications = alertmanager.wait_for("\"summary\":\"down\"");
  EXPECT_THAT(notifications,
              HasSubstr("\"generatorURL\":\"http://" + address + "/alert/QuorumwatchTargetDown\""));
  EXPECT_GE(walk.follow_text("an alert", notifications), 4U);
  // Delivery events name the Alertmanager's URL, which is not a page of the daemon.
  const auto journal = wait_for(address, "/api/v1/journal?kind=alert", "runbook_url");
  EXPECT_GE(walk.follow_text("the journal", journal), 1U);
  // Those of all shipped rules.
  EXPECT_GE(walk.follow_text("a rule", wait_for(address, "/api/v1/rules", "runbook_url")), 40U);
  ASSERT_NE(wait_for(address, "/", "QuorumwatchTargetDown"), "");
  walk.expect_working_link("the start", "/");
  walk.finish();
  EXPECT_TRUE(walk.has_seen("/target/redis/no%3Abody"));
  EXPECT_TRUE(walk.has_seen("/alert/An%20alert%20%2B%201%2F2%3F"));
  EXPECT_TRUE(walk.has_seen("/api/v1/explain?alert=QuorumwatchTargetDown"));

  const auto why = http(address, "GET", "/alert/QuorumwatchTargetDown");
  EXPECT_EQ(why.status, 200);
  EXPECT_THAT(why.body, HasSubstr("the expression has 1 results"));
  EXPECT_THAT(why.body,
              HasSubstr("href=\"runbooks/QuorumwatchTargetDown?system=redis&amp;target=no%3Abody\""));
  EXPECT_EQ(http(address, "GET", "/alert/QuorumwatchTargetDwn").status, 404);
  EXPECT_THAT(http(address, "GET", "/alert/QuorumwatchTargetDwn").body, HasSubstr("did you mean"));
  // Alerts carried this link before, and rules of others still make such links.
  const auto old = http(address, "GET", "/graph?g0.expr=quorumwatch_probe_success+%3D%3D+0&g0.tab=1");
  EXPECT_EQ(old.status, 302);
  EXPECT_THAT(old.head, HasSubstr("Location: ./alert/QuorumwatchTargetDown\r\n"));

  daemon.signal(SIGTERM);
  EXPECT_EQ(daemon.wait_exit(), 0) << daemon.output();
  Child report({"report", "--storage.path=" + state});
  EXPECT_EQ(report.wait_exit(), 0) << report.output();
  EXPECT_THAT(report.output(), HasSubstr("QuorumwatchTargetDown"));
  for (const auto& link : all_after(report.output(), "](", ")")) EXPECT_EQ(link, "") << "nothing serves it";
}

TEST(Links, LeadToAnAddressThatOthersReachWhereThereIsOne) {
  using Listening = std::vector<net::HostPort>;
  EXPECT_EQ(own_url(Listening{{"127.0.0.1", 1}}, false), "http://127.0.0.1:1");
  EXPECT_EQ(own_url(Listening{{"localhost", 1}, {"fd00::5", 2}}, true), "https://[fd00::5]:2");
  EXPECT_EQ(own_url(Listening{{"::", 1}}, false), "http://" + host_name() + ":1");
}

TEST(Links, OfShippedRulesLeadToThisDaemon) {
  auto read = rules::read_rule_file(
      "groups:\n- name: g\n  rules:\n  - alert: A\n    expr: up\n    annotations:\n"
      "      plain: http://quorumwatch:10979/runbooks/A\n"
      "      made: 'http://quorumwatch:10979/x/{{ $labels.a }}'\n"
      "      other: http://quorumwatch:10979.example/\n",
      "f");
  ASSERT_TRUE(read.problems.empty());
  rules::link_to_daemon(read.groups, "https://here/q");
  std::vector<std::string> texts;
  for (const auto& annotation : read.groups.at(0).rules.at(0)->annotations)
    texts.push_back(annotation.text.text());
  EXPECT_THAT(texts, testing::ElementsAre("https://here/q/x/{{ $labels.a }}",
                                          "http://quorumwatch:10979.example/", "https://here/q/runbooks/A"));
}

/// A query finds what a rule fires on.
TEST(Links, QueriesSeeTheLabelsThatRulesSee) {
  const test::TempFolder directory;
  const auto configured = [&](const std::string& job) {
    return directory.write(
        "q.yml", "targets:\n  - {system: redis, name: nobody, members: ['127.0.0.1:" +
                     std::to_string(test::closed_port()) +
                     "'], interval: 100ms, timeout: 80ms}\nrules: {scrape_labels: {job: " + job + "}}\n");
  };
  Child daemon({"run", "--config.file=" + configured("watch"), "--web.listen-address=127.0.0.1:0"});
  const auto address = daemon.address();
  ASSERT_NE(address, "") << daemon.output();
  const std::string query = "/api/v1/query?query=quorumwatch_probe_success%7Bjob%3D%22";
  EXPECT_NE(wait_for(address, query + "watch%22%7D", "\"target\":\"nobody\""), "");
  configured("others");
  EXPECT_EQ(http(address, "POST", "/-/reload").status, 200);
  EXPECT_NE(wait_for(address, query + "others%22%7D", "\"target\":\"nobody\""), "");
  EXPECT_FALSE(http(address, "GET", query + "watch%22%7D").body.contains("nobody"));
  daemon.signal(SIGTERM);
  EXPECT_EQ(daemon.wait_exit(), 0) << daemon.output();
}

}  // namespace
}  // namespace qw
