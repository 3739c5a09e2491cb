#include "probes/systems/nats/wire/nats_client.hpp"

#include <gmock/gmock.h>

#include "probes/systems/nats/nats_write_check.hpp"

namespace qw::wire {
namespace {

using Kind = NatsOperation::Kind;

NatsOperation nats_operation(std::string_view input) {
  return read_nats_operation(input).value().value();
}

TEST(NatsClient, TellsTheRepliesToAPublicationApart) {
  EXPECT_EQ(nats_operation("MSG i 1 9\r\n{\"seq\":7}\r\nPING\r\n").kind, Kind::stored);
  EXPECT_EQ(nats_operation("MSG i 1 9\r\n{\"seq\":7}\r\nPING\r\n").bytes, 22U);
  EXPECT_EQ(nats_operation("HMSG i 1 16 16\r\nNATS/1.0 503\r\n\r\n\r\n").kind, Kind::no_responders);
  const auto rejected = nats_operation("MSG i 1 32\r\n{\"error\":{\"description\":\"full\"}}\r\n");
  EXPECT_EQ(rejected.kind, Kind::rejected);
  EXPECT_EQ(rejected.text, "JetStream error");
  EXPECT_EQ(nats_operation("INFO {\"tls_required\":true}\r\n").kind, Kind::tls_required);
}

TEST(NatsClient, WaitsForAWholeMessageOfALimitedSize) {
  EXPECT_FALSE(read_nats_operation("MSG i 1 9\r\n{\"seq\"").value());
  EXPECT_FALSE(read_nats_operation("MSG i 1 99999999\r\n").has_value());
  EXPECT_FALSE(read_nats_operation(std::string(70'000, 'x')).has_value());
  EXPECT_FALSE(read_nats_operation("HTTP/1.1 400 Bad Request\r\n").has_value());
}

TEST(NatsClient, APasswordCannotEndTheCommand) {
  EXPECT_THAT(write_nats_connect("u", "a\"\r\nb"), ::testing::HasSubstr(R"("pass":"a\"\r\nb")"));
  EXPECT_THAT(write_nats_connect("", "t"), ::testing::HasSubstr(R"("auth_token":"t")"));
}

TEST(NatsClient, AnotherStreamOnTheSubjectStoresNothing) {
  EXPECT_THAT(write_nats_publish("s", "i"),
              ::testing::EndsWith(" i 37 37\r\nNATS/1.0\r\nNats-Expected-Stream: s\r\n\r\n\r\n"));
  EXPECT_EQ(
      nats_operation("MSG i 1 58\r\n{\"error\":{\"description\":\"expected stream does not match\"}}\r\n")
          .kind,
      Kind::unsuitable_stream);
}

/// The outcome of a refused check after two rounds in which only the server "up" responds.
ServiceOutcome nats_check_outcome(const std::string& check_leader, const std::string& idle_leader,
                                  std::uint64_t new_messages) {
  const auto led_by = [](const std::string& leader) {
    NatsStream stream;
    stream.group = NatsGroup{.id = "", .leader = leader, .peers = {{.name = "down"}}};
    return stream;
  };
  probes::Answer<probes::NatsState> answer{};
  answer.state.name = "up";
  answer.state.jetstream.meta.emplace();
  answer.state.jetstream.streams = {led_by("up"), led_by(idle_leader)};
  answer.state.check_stream = led_by(check_leader);

  probes::NatsCheckStream check;
  check.observe({&answer, 1}, true);
  answer.state.jetstream.streams.front().last += new_messages;
  check.observe({&answer, 1}, true);

  Facts facts;
  facts.unanswered.push_back({"down", {}, Error(ErrorKind::rejected, "JetStream is disabled")});
  facts.service.push_back({.member = "", .operation = Operation::write, .outcome = ServiceOutcome::refused});
  check.excuse_own_failure(facts);
  return facts.service.front().outcome;
}

TEST(NatsWriteCheck, AFailedServerThatLeadsOnlyTheChecksStreamIsNoOutage) {
  EXPECT_EQ(nats_check_outcome("down", "up", 1), ServiceOutcome::skipped);
  EXPECT_EQ(nats_check_outcome("down", "up", 0), ServiceOutcome::refused);
  EXPECT_EQ(nats_check_outcome("down", "down", 1), ServiceOutcome::refused);
  EXPECT_EQ(nats_check_outcome("up", "up", 1), ServiceOutcome::refused);
}

}  // namespace
}  // namespace qw::wire
