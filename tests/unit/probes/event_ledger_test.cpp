#include "probes/common/events/event_ledger.hpp"
#include <gmock/gmock.h>
#include "probes/common/bookmarks.hpp"
#include "tests/support/cpp/heap.hpp"
#include "tests/support/cpp/sanitized.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;

constexpr SteadyTime kBegin{1h};

void enter(EventLedger& ledger, std::initializer_list<std::uint64_t> numbers, Nanoseconds at = {}) {
  for (const auto number : numbers)
    ledger.add(wire::Event{7, number, number, number}, {0, ledger.counts().read}, kBegin + at);
}

TEST(EventLedger, WhatComesLateIsOutOfOrderAndNotMissing) {
  EventLedger ledger(10min);
  enter(ledger, {500, 501, 506, 503, 503});
  ledger.close_gaps(1min, kBegin + 59s);
  EXPECT_EQ(ledger.counts().missing.total, 0U);
  ledger.close_gaps(1min, kBegin + 60s);
  EXPECT_EQ(ledger.counts().missing.total, 3U);
  EXPECT_EQ(ledger.counts().missing.first.second, 2U);
  EXPECT_EQ(ledger.counts().out_of_order.total, 1U);
  EXPECT_EQ(ledger.counts().duplicated.total, 1U);
}

TEST(EventLedger, ACollisionThatComesTwiceIsOneOfEach) {
  EventLedger ledger(10min);
  for (const std::uint64_t content : {1U, 2U, 2U, 1U}) ledger.add(wire::Event{0, {}, 9, content}, {}, kBegin);
  EXPECT_EQ(ledger.counts().collisions.total, 1U);
  EXPECT_EQ(ledger.counts().duplicated.total, 2U);
}

TEST(EventLedger, AKnownIdIsNeverOutOfOrder) {
  EventLedger ledger(10min);
  enter(ledger, {1, 2, 3});
  ledger.add(wire::Event{7, 1, 1, 99}, {}, kBegin);
  ledger.close_gaps(1min, kBegin + 1min);
  EXPECT_EQ(ledger.counts().collisions.total, 1U);
  EXPECT_EQ(ledger.counts().out_of_order.total, 0U);
}

TEST(EventLedger, ARedeliveryMayBeginBeforeTheFirstEventThatWasRead) {
  EventLedger ledger(10min);
  enter(ledger, {10, 11, 7, 8, 9, 10, 11, 12});
  ledger.close_gaps(1min, kBegin + 1min);
  EXPECT_EQ(ledger.counts().duplicated.total, 5U);
  EXPECT_EQ(ledger.counts().out_of_order.total + ledger.counts().missing.total, 0U);
}

TEST(EventLedger, OldEventsThatDoNotLeadToAKnownOneAreOutOfOrder) {
  EventLedger ledger(10min);
  enter(ledger, {10, 9, 11});
  EXPECT_EQ(ledger.counts().out_of_order.total, 1U);
  enter(ledger, {5, 11});
  EXPECT_EQ(ledger.counts().out_of_order.total, 2U);
  enter(ledger, {1, 2});
  ledger.close_gaps(1min, kBegin + 1min);
  EXPECT_EQ(ledger.counts().out_of_order.total, 4U);
}

TEST(EventLedger, ForgetsAfterItsWindowAndAfterASkip) {
  EventLedger ledger(10min);
  enter(ledger, {1, 2});
  enter(ledger, {1}, 11min);
  ledger.forget_sequences();
  enter(ledger, {900}, 11min);
  ledger.close_gaps(1min, kBegin + 1h);
  EXPECT_EQ(
      ledger.counts().duplicated.total + ledger.counts().out_of_order.total + ledger.counts().missing.total,
      0U);
}

TEST(EventLedger, TenMillionStreamsStayUnderTheCap) {
  const auto before = test::allocated_bytes();
  const std::uint64_t streams = test::kSanitized ? 250'000 : 10'000'000;
  EventLedger ledger(10min);
  for (std::uint64_t stream = 0; stream < streams; ++stream) {
    for (const std::uint64_t number : {1U, 3U})
      ledger.add(wire::Event{stream, number, 4 * stream + number, 0}, {}, kBegin);
  }
  EXPECT_LT(test::allocated_bytes() - before, 35'000'000U);
  EXPECT_TRUE(ledger.counts().overflowed);
}

TEST(Events, AreReadByTheirPointers) {
  const wire::EventPointers pointers{"/v", "/n", ""};
  const auto as_number = wire::read_event({.value = R"({"v":1,"n":7})"}, pointers),
             as_text = wire::read_event({.value = R"({"v":"1","n":"7"})"}, pointers);
  ASSERT_TRUE(as_number && as_text);
  EXPECT_EQ(as_number->id, as_text->id);
  for (const auto* bad : {"", R"({"v":1})", R"({"v":1,"n":-1})", R"({"v":null,"n":1})"})
    EXPECT_FALSE(wire::read_event({.value = bad}, pointers)) << bad;
}

TEST(Events, AreReadFromTheKeyAndHeadersAndBehindASchemaId) {
  const auto prefixed = [](std::string_view json) { return std::string("\0\0\0\0\7", 5).append(json); };
  const auto value = prefixed(R"({"v":"a","n":7,"id":"x"})"), key = prefixed(R"({"v":"a"})");
  const auto expected = wire::read_event({.value = value}, {"/v", "/n", "/id"});
  ASSERT_TRUE(expected);
  const wire::EventRecord avro{
      .value = "\2\4", .key = key, .headers = {{"n", "6"}, {"n", "7"}, {"ce_id", "x"}}};
  const auto event = wire::read_event(avro, {"key/v", "header:n", "header:ce_id"});
  ASSERT_TRUE(event);
  EXPECT_EQ(std::tie(event->stream, event->sequence, event->id),
            std::tie(expected->stream, expected->sequence, expected->id));
  EXPECT_EQ(wire::read_event({.value = "", .key = "x"}, {"", "", "key"}).value().id, expected->id);
  EXPECT_NE(wire::read_event({.key = "x"}, {"", "", "key"}).value().id, expected->id) << "a tombstone";
  EXPECT_FALSE(wire::read_event({.value = value}, {"", "", "key"}));
  EXPECT_FALSE(wire::read_event(avro, {"", "", "header:id"}));
}

TEST(Events, HaveTheSameContentWhenOnlyTheSendTimeDiffers) {
  const auto content = [](std::string_view value, std::string pointer = "") {
    return wire::read_event({.value = value, .key = "x"}, {"", "", "key", std::move(pointer)})
        .value()
        .content;
  };
  EXPECT_EQ(content(R"({"after":1,"ts_ms":1})"), content(R"({"after":1,"ts_ms":2})"));
  EXPECT_EQ(content(R"({"payload":{"ts_us":1}})"), content(R"({"payload":{"ts_us":2}})"));
  EXPECT_NE(content(R"({"after":1,"ts_ms":1})"), content(R"({"after":2,"ts_ms":1})"));
  EXPECT_NE(content(R"({"after":1,"sent":1})"), content(R"({"after":1,"sent":2})"));
  EXPECT_EQ(content(R"({"after":null,"sent":1})", "/after"), content(R"({"after":null,"sent":2})", "/after"));
  EXPECT_NE(content(R"({"after":1})", "/after"), content(R"({"after":2})", "/after"));
}

TEST(Bookmarks, VersionOneIsReadButForALineThatWasCut) {
  EXPECT_EQ(Bookmarks::parse("quorumwatch-bookmarks 1\r\n0 17\r\n1 2").value,
            (Bookmarks::Values{{"0", "17"}}));
  EXPECT_EQ(Bookmarks::parse("0 17\n1 2\n").damage, "line 1 is invalid (1 in total)");
}

}  // namespace
}  // namespace qw::probes
