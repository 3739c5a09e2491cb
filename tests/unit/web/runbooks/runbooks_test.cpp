#include "daemon/web/runbooks/runbooks.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>

#include "daemon/alerting/rules/rule_file.hpp"
#include "daemon/web/runbooks/runbook_html.hpp"
#include "tests/support/cpp/source_dir.hpp"

namespace qw::exporting {
namespace {

using testing::HasSubstr;
using testing::Not;

bool is_there(std::string_view name) {
  return std::ranges::find(runbook_sources(), name, &RunbookSource::name) != runbook_sources().end();
}

/// Every shipped alert: its name, and the last part of its runbook_url.
std::vector<std::pair<std::string, std::string>> alerts() {
  std::vector<std::pair<std::string, std::string>> out;
  const auto folder = std::filesystem::path(qw::test::source_dir()) / "dashboards/alerts";
  for (const auto& file : std::filesystem::directory_iterator(folder)) {
    if (!file.path().string().ends_with(".rules.yml")) continue;
    std::ifstream in(file.path());
    const std::string text{std::istreambuf_iterator<char>(in), {}};
    const auto read = rules::read_rule_file(text, file.path().string());
    EXPECT_TRUE(read.problems.empty()) << file.path();
    for (const auto& group : read.groups) {
      for (const auto& rule : group.rules) {
        if (!rule->alerting) continue;
        std::string url;
        for (const auto& one : rule->annotations) {
          if (one.name == "runbook_url") url = one.text.text();
        }
        out.emplace_back(rule->name, url.substr(url.rfind('/') + 1));
      }
    }
  }
  return out;
}

TEST(Runbooks, EveryAlertHasOneAndEveryLinkLeadsToOne) {
  const auto all = alerts();
  EXPECT_GE(all.size(), 40U);
  for (const auto& [name, linked] : all) {
    EXPECT_TRUE(is_there(name)) << "dashboards/runbooks/" << name << ".md is missing";
    EXPECT_TRUE(is_there(linked)) << name << " links to " << linked;
  }
}

TEST(Runbooks, APageIsServedWithItsTablesAndWithoutInlineScript) {
  const auto name = std::string(runbook_sources().front().name);
  for (const auto& path : {"/runbooks/" + name, "/runbooks/" + name + ".md"}) {
    const auto reply = runbook_reply(path);
    EXPECT_EQ(reply.status, 200U);
    EXPECT_EQ(reply.content_type, "text/html; charset=utf-8");
    EXPECT_THAT(*reply.body, HasSubstr("<h1>" + name + "</h1>"));
    EXPECT_THAT(*reply.body, HasSubstr("<script src=\"../status.js"));
    EXPECT_EQ(reply.body->find("<script"), reply.body->rfind("<script"));
    EXPECT_THAT(reply.headers,
                testing::Contains(testing::Pair("Content-Security-Policy",
                                                HasSubstr("default-src 'none'; style-src 'self'"))));
  }
  for (const auto& source : runbook_sources()) {
    EXPECT_THAT(source.html, Not(HasSubstr("raw HTML omitted"))) << source.name;
    if (source.name == kVariables) continue;
    EXPECT_THAT(source.html, HasSubstr("<h2 id=\"first-commands\">")) << source.name;
    EXPECT_THAT(source.html, HasSubstr("href=\"VARIABLES.md\"")) << source.name;
  }
}

TEST(Runbooks, LinksBetweenPagesLeadToAHeadingThatIsThere) {
  for (const auto& source : runbook_sources()) {
    constexpr std::string_view kLink = "href=\"";
    for (auto at = source.html.find(kLink); at != std::string_view::npos;
         at = source.html.find(kLink, at + 1)) {
      const auto begin = at + kLink.size();
      const auto link = source.html.substr(begin, source.html.find('"', begin) - begin);
      if (link.starts_with("http")) continue;
      const auto hash = link.find('#');
      auto page = link.substr(0, hash);
      if (page.ends_with(".md")) page.remove_suffix(3);
      const auto found = page.empty()
                             ? std::ranges::find(runbook_sources(), source.name, &RunbookSource::name)
                             : std::ranges::find(runbook_sources(), page, &RunbookSource::name);
      ASSERT_NE(found, runbook_sources().end()) << source.name << ": " << link;
      if (hash == std::string_view::npos) continue;
      EXPECT_THAT(found->html, HasSubstr("id=\"" + std::string(link.substr(hash + 1)) + "\""))
          << source.name << ": " << link;
    }
  }
}

TEST(Runbooks, OtherSystemsAreLeftOut) {
  const std::string html =
      "<h2>A</h2>\n<p>all</p>\n<h3>Redis</h3>\n<p>r</p>\n<h3>MySQL</h3>\n<p>m</p>\n<h2>B</h2>\n<ol>\n"
      "<li>PostgreSQL or MySQL: x</li>\n<li>Confirmed: y</li>\n<li>Redis is mentioned. So: z</li>\n</ol>\n"
      "<h2>C</h2>\n<ul>\n<li>Redis with Sentinels: s</li>\n</ul>\n<h2>D</h2>\n";
  EXPECT_EQ(
      runbook_for_system(html, "mysql"),
      "<h2>A</h2>\n<p>all</p>\n<h3>MySQL</h3>\n<p>m</p>\n<h2>B</h2>\n<ol>\n"
      "<li>PostgreSQL or MySQL: x</li>\n<li>Confirmed: y</li>\n<li>Redis is mentioned. So: z</li>\n</ol>\n"
      "<h2>C</h2>\n<p>This section has nothing for this system.</p>\n<h2>D</h2>\n");
  EXPECT_THAT(runbook_for_system(html, "redis"), Not(HasSubstr("MySQL")));
}

TEST(Runbooks, BlocksAreLabelledAndTheFirstStepIsHighlighted) {
  const auto reply = runbook_reply("/runbooks/QuorumwatchSplitBrain");
  const std::string button = R"(<button type="button" aria-live="polite">Copy</button>)";
  EXPECT_THAT(*reply.body, HasSubstr("</h1>\n<p class=\"first-step\"><strong>First step:"));
  EXPECT_THAT(*reply.body, HasSubstr("<div class=\"commands\"><p>" + button + "</p><pre><code>curl "));
  EXPECT_THAT(*runbook_reply("/runbooks/QuorumwatchConfigNotLoaded").body,
              HasSubstr("make changes." + button + "</p><pre><code>quorumwatch check"));
  EXPECT_THAT(*reply.body, HasSubstr("<p>Untested. Check these commands before you run them." + button +
                                     "</p><pre><code>nats "));
  for (const auto& source : runbook_sources()) {
    const auto served = runbook_reply("/runbooks/" + std::string(source.name));
    EXPECT_THAT(*served.body, Not(HasSubstr("language-sh"))) << source.name;
  }
}

TEST(Runbooks, TheListOfVariablesIsNotAdaptedToAnAlert) {
  const auto now = [](const RunbookSource& page) { return "<p>now of " + std::string(page.name) + "</p>"; };
  const auto reply = runbook_reply("/runbooks/QuorumwatchNoLeader", now);
  EXPECT_THAT(*reply.body, HasSubstr("<p>now of QuorumwatchNoLeader</p>"));
  const auto variables = runbook_reply("/runbooks/VARIABLES", now);
  EXPECT_EQ(variables.status, 200U);
  EXPECT_THAT(*variables.body, HasSubstr("ETCDCTL_ENDPOINTS"));
  EXPECT_THAT(*variables.body, Not(HasSubstr("now of")));
}

TEST(Runbooks, TheIndexNamesThemAllAndAWrongNameTheNearest) {
  const auto index = runbook_reply("/runbooks/");
  for (const auto& source : runbook_sources())
    EXPECT_THAT(*index.body, HasSubstr("href=\"" + std::string(source.name) + "\""));
  EXPECT_THAT(*index.body, HasSubstr("<td>Writes fail because there is no leader."));
  const auto topic = index.body->rfind("<summary>", index.body->find("href=\"QuorumwatchNoLeader\""));
  EXPECT_THAT(index.body->substr(topic), testing::StartsWith("<summary>Leaders, quorum and split brain"));
  const auto wrong = runbook_reply("/runbooks/QuorumwatchNoLaeder");
  EXPECT_EQ(wrong.status, 404U);
  EXPECT_THAT(*wrong.body, HasSubstr("href=\"QuorumwatchNoLeader\""));
  EXPECT_THAT(*runbook_reply("/runbooks/<script>x").body, Not(HasSubstr("<script>")));
  EXPECT_EQ(runbook_reply("/runbooks").status, 308U);
}

}  // namespace
}  // namespace qw::exporting
