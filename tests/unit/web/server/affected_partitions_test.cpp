#include "daemon/core/model/affected_partitions.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/json.hpp>

#include "daemon/alerting/health/consumer_words.hpp"
#include "daemon/history/journal/watch.hpp"
#include "daemon/web/pages/sections.hpp"
#include "daemon/web/server/site.hpp"
#include "tests/unit/history/journal/rounds.hpp"

namespace qw::exporting {
namespace {

using ::testing::EndsWith;
using ::testing::HasSubstr;

/// Partitions 1 and 5 of one instance have `status`, and partition 2 of another is ok. All three are late. No
/// partition has series.
Round round_with_late_group(ConsumerStatus status) {
  journal::Rounds rounds("kafka", "events");
  const Samples::Label group{"consumer_group", "billing"};
  const Samples::Label topic{"topic", "orders"};
  rounds.say("consumer_status", 1, {group, topic, {"status", name(status)}});
  rounds.say("consumer_lag_seconds", 900, {group, topic});
  rounds.say("consumer_lag_messages", 40, {group, topic});
  auto round = rounds.good(0);
  const std::vector<PartitionOwner> owners{
      {.client_id = "healthy", .host = "10.0.0.6", .partitions = {0, 4}},
      {.client_id = "busy", .host = "10.0.0.8", .partitions = {2}},
      {.client_id = "stuck", .host = "10.0.0.7", .partitions = {1, 3, 5}}};
  round.partitions.push_back(
      {.key = consumer_key("billing", "orders"),
       .total = 6,
       .lagging = {{.partition = 0, .status = ConsumerStatus::ok, .seconds = 2},
                   {.partition = 1, .status = status, .seconds = 900, .retention_seconds = 60},
                   {.partition = 2, .status = ConsumerStatus::ok, .seconds = 700},
                   {.partition = 5, .status = status, .seconds = 800}},
       .owners = std::make_shared<const std::vector<PartitionOwner>>(owners)});
  return round;
}

boost::json::object api_entry(ConsumerStatus status) {
  return boost::json::parse(round_json(round_with_late_group(status))).at("consumers").at(0).as_object();
}

std::string consumer_table(ConsumerStatus status) {
  const auto round = std::make_shared<const Round>(round_with_late_group(status));
  auto snapshot = std::make_shared<store::Snapshot>();
  snapshot->rounds = {round};
  status::View view;
  view.snapshot = snapshot;
  status::Html html;
  status::write_target_consumers(view, *round, html);
  return html.take();
}

template <class Sentence>
std::string alert_text(ConsumerStatus status, Sentence sentence) {
  const auto round = round_with_late_group(status);
  const auto row = consumers_of(round.samples).at(0);
  std::vector<std::string> figures;
  return sentence(health::ConsumerWords(round, row, figures));
}

TEST(AffectedPartitions, AreNamedInTheApi) {
  const auto stuck = boost::json::parse(R"([{"client_id":"stuck","host":"10.0.0.7","partitions":[1,5]}])");
  EXPECT_EQ(api_entry(ConsumerStatus::stalled).at("stalled_owners"), stuck);
  EXPECT_EQ(api_entry(ConsumerStatus::slow).at("owners"), stuck);

  const auto lagging = api_entry(ConsumerStatus::ok);
  EXPECT_EQ(lagging.at("exceeded_threshold_seconds"), 600);
  EXPECT_EQ(lagging.at("partitions"), 6);
  EXPECT_EQ(lagging.at("affected_partitions"), 3);
  EXPECT_EQ(lagging.at("owners").as_array().size(), 2U);
  EXPECT_FALSE(lagging.contains("stalled_owners"));
}

TEST(AffectedPartitions, AreNamedInTheJournal) {
  const health::Verdict verdict;
  journal::Watch watch;
  watch.follow(verdict);
  EXPECT_THAT(watch.on_round(round_with_late_group(ConsumerStatus::stalled), {}).at(0).text,
              EndsWith("; stalled partitions 1, 5 owned by stuck on 10.0.0.7"));
}

TEST(AffectedPartitions, AreNamedOnThePage) {
  EXPECT_THAT(consumer_table(ConsumerStatus::slow),
              HasSubstr(">slow on 2 of 6 partitions (1, 5): partitions 1, 5 owned by stuck on 10.0.0.7<"));
  const auto lagging = consumer_table(ConsumerStatus::ok);
  EXPECT_THAT(lagging,
              HasSubstr(">lag exceeds the threshold of 10m on 3 of 6 partitions (1, 2, 5): partitions 1, 5 "
                        "owned by stuck on 10.0.0.7; partition 2 owned by busy on 10.0.0.8<"));
  EXPECT_THAT(lagging, ::testing::Not(HasSubstr("not catching up"))) << "nothing shows that";
}

TEST(AffectedPartitions, AreNamedInAlertsAboutLag) {
  EXPECT_EQ(
      alert_text(ConsumerStatus::stalled, [](const auto& words) { return words.lagging(780); }),
      R"(the group "billing" is about 15 minutes behind on the topic "orders", and 40 messages are waiting. )"
      R"(The threshold is 13 minutes. This affects 2 of 6 partitions (1, 5), assigned to "stuck" on 10.0.0.7. )"
      R"(Its status is "stalled": no offsets are committed.)");
  EXPECT_THAT(
      alert_text(ConsumerStatus::stalled, [](const auto& words) { return words.lagging(120); }),
      EndsWith(
          R"(This affects 3 of 6 partitions (1, 2, 5), assigned to "busy" on 10.0.0.8 and "stuck" on 10.0.0.7. )"
          R"(Its status is "stalled" on 2 of 6 partitions (1, 5), assigned to "stuck" on 10.0.0.7: no offsets are committed.)"));
}

TEST(AffectedPartitions, AreNamedInAlertsAboutStatusAndRetention) {
  const auto of_status = [](const auto& words) { return words.status(); };
  EXPECT_THAT(alert_text(ConsumerStatus::stalled, of_status),
              EndsWith(R"(on 2 of 6 partitions (1, 5) of the topic "orders", and 40 messages are waiting. )"
                       R"(The stalled partitions are assigned to "stuck" on 10.0.0.7.)"));
  for (const auto kind : {ConsumerStatus::slow, ConsumerStatus::blocked}) {
    EXPECT_THAT(alert_text(kind, of_status),
                EndsWith(R"(This affects 2 of 6 partitions (1, 5), assigned to "stuck" on 10.0.0.7.)"));
  }
  EXPECT_THAT(
      alert_text(ConsumerStatus::ok, [](const auto& words) { return words.retention(60, 1800); }),
      HasSubstr(
          R"(is 30 minutes. This affects 1 of 6 partitions (1), assigned to "stuck" on 10.0.0.7. Its status is "ok")"));
}

TEST(AffectedPartitions, LongListsAreShortened) {
  std::vector<PartitionOwner> owners(7, {.client_id = "", .host = "h", .partitions = {8}});
  owners[0] = {.client_id = "a", .host = "h", .partitions = {0, 1, 2, 3, 4, 5, 6, 7}};
  const auto text = describe_owners(owners);
  EXPECT_THAT(text, ::testing::StartsWith("partitions 0, 1, 2, 3, 4, 5 and 2 more owned by a on h; "));
  EXPECT_THAT(text, EndsWith("; partition 8 owned by a client without an ID on h (5 of 7 owners shown)"));
}

}  // namespace
}  // namespace qw::exporting
