#include "daemon/journal/cause_watch.hpp"

#include <gtest/gtest.h>

#include "daemon/journal/explained.hpp"

namespace qw::journal {
namespace {

causes::Causes dead_host(causes::Kind kind = causes::Kind::host_unreachable) {
  return {
      {.kind = kind,
       .host = "a",
       .summary = "Host a is unreachable.",
       .evidence = {"host b responds"},
       .affected = {{.target = {"etcd", "main"}, .members = {"a:1"}, .dependents = {"b:1"}, .whole = true}}}};
}

TEST(CauseWatch, ACauseBeginsOnceAndEnds) {
  CauseWatch watch;
  const auto began = watch.on_causes(dead_host(), WallTime());
  ASSERT_EQ(began.size(), 1U);
  EXPECT_EQ(began[0].what, "host_unreachable");
  EXPECT_EQ(evidence_named(began[0], "targets"), "etcd/main");
  EXPECT_EQ(evidence_named(began[0], "observed"), "host b responds");
  EXPECT_TRUE(watch.on_causes(dead_host(), WallTime()).empty());
  EXPECT_EQ(watch.on_causes({}, WallTime()).at(0).change, Change::ended);
}

TEST(CauseWatch, ARestartEndsOnlyTheCausesThatAreNotFoundAgain) {
  CauseWatch watch;
  for (const auto kind : {causes::Kind::host_unreachable, causes::Kind::clock_skewed})
    watch.restore(CauseWatch().on_causes(dead_host(kind), WallTime()).at(0));
  EXPECT_TRUE(watch.on_causes(dead_host(), WallTime()).empty());
  const auto ended = watch.settle(WallTime());
  ASSERT_EQ(ended.size(), 1U);
  EXPECT_EQ(ended[0].what, "clock_skewed");
}

TEST(ExplainedBy, FoldsSymptomsButNotDamage) {
  const auto is_folded = [](const causes::Causes& all, const char* what, const char* subject) {
    Condition condition;
    condition.target = {"etcd", "main"};
    condition.what = what;
    condition.subject = subject;
    return explained_by(all, condition) != nullptr;
  };
  EXPECT_TRUE(is_folded(dead_host(), "member_silent", "a:1"));
  EXPECT_TRUE(is_folded(dead_host(), "link_down", "b:1"));
  EXPECT_FALSE(is_folded(dead_host(), "member_silent", "a:10"));
  EXPECT_FALSE(is_folded(dead_host(), "no_leader", ""));
  EXPECT_TRUE(is_folded(dead_host(causes::Kind::monitor_isolated), "no_leader", ""));
  EXPECT_FALSE(is_folded(dead_host(causes::Kind::monitor_isolated), "unfenced", ""));
}

}  // namespace
}  // namespace qw::journal
