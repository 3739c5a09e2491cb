#include "daemon/core/model/stalled_owners.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/json.hpp>

#include "daemon/history/journal/watch.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/server/site.hpp"
#include "tests/unit/history/journal/rounds.hpp"

namespace qw::exporting {
namespace {

/// Of three instances, one is stalled on two of its partitions, one is slow and one is healthy.
Round round_with_stalled_instance() {
  journal::Rounds rounds("kafka", "events");
  const Samples::Label group{"consumer_group", "billing"};
  const Samples::Label topic{"topic", "orders"};
  rounds.say("consumer_status", 1, {group, topic, {"status", "stalled"}});
  for (const auto& [partition, status] :
       {std::pair("1", "stalled"), std::pair("2", "slow"), std::pair("5", "stalled")})
    rounds.say("consumer_partition_status", 1, {group, topic, {"partition", partition}, {"status", status}});
  auto round = rounds.good(0);
  auto& billing = round.facts->groups.emplace_back();
  billing.name = "billing";
  auto& orders = billing.topics.emplace_back();
  orders.topic = "orders";
  orders.owners = {{.client_id = "healthy", .host = "10.0.0.6", .partitions = {0}},
                   {.client_id = "stuck", .host = "10.0.0.7", .partitions = {1, 3, 5}},
                   {.client_id = "slow", .host = "10.0.0.8", .partitions = {2}}};
  return round;
}

TEST(StalledOwners, AreNamedInTheApi) {
  const auto body = boost::json::parse(round_json(round_with_stalled_instance()));
  EXPECT_EQ(body.at("consumers").at(0).at("stalled_owners"),
            boost::json::parse(R"([{"client_id":"stuck","host":"10.0.0.7","partitions":[1,5]}])"));
}

TEST(StalledOwners, AreNamedInTheJournalAndOnThePage) {
  const auto round = std::make_shared<const Round>(round_with_stalled_instance());
  journal::Watch watch;
  EXPECT_THAT(watch.on_round(*round, {}).at(0).text,
              ::testing::EndsWith("; stalled partitions 1, 5 owned by stuck on 10.0.0.7"));

  auto snapshot = std::make_shared<store::Snapshot>();
  snapshot->rounds = {round};
  status::View view;
  view.snapshot = snapshot;
  status::Html html;
  status::write_target_consumers(view, *round, html);
  EXPECT_THAT(html.take(), ::testing::HasSubstr(">Stalled partitions 1, 5 owned by stuck on 10.0.0.7<"));
}

TEST(StalledOwners, LongListsAreShortened) {
  const std::vector<PartitionOwner> owners{{.client_id = "a", .host = "h", .partitions = {0, 1, 2, 3, 4, 5}},
                                           {.client_id = "", .host = "h", .partitions = {6}},
                                           {.client_id = "c", .host = "h", .partitions = {7}}};
  EXPECT_EQ(describe_owners(owners),
            "partitions 0, 1, 2, 3 and 2 more owned by a on h; "
            "partition 6 owned by a client without an ID on h (2 of 3 owners shown)");
}

}  // namespace
}  // namespace qw::exporting
