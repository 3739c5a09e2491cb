#include "daemon/web/api/api_causes.hpp"

#include <gtest/gtest.h>

#include <boost/json.hpp>

namespace qw::exporting {
namespace {

TEST(ApiCauses, HasThePeerTheSuspectsAndTheIncident) {
  const causes::Cause cause{
      .kind = causes::Kind::link_fault,
      .host = "a",
      .summary = "The path is \"cut\".",
      .evidence = {"a cannot reach b"},
      .affected = {{.target = {"etcd", "main"}, .members = {"a:1"}, .dependents = {"b:1"}}},
      .peer = "b\n",
      .suspects = {"path a b"},
      .incident = "1-f",
      .episodes = 3};
  EXPECT_EQ(boost::json::parse(causes_json({cause})).at("data").at("causes").at(0), boost::json::parse(R"({
    "cause": "link_fault", "host": "a", "member": "", "since": "1970-01-01T00:00:00.000000000Z",
    "summary": "The path is \"cut\".", "evidence": ["a cannot reach b"],
    "affected": [{"system": "etcd", "target": "main", "members": ["a:1"], "dependents": ["b:1"]}],
    "peer": "b\n", "suspects": ["path a b"], "incident": "1-f", "episodes": 3})"));
}

}  // namespace
}  // namespace qw::exporting
