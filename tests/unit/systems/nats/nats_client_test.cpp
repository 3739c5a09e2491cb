#include "probes/systems/nats/wire/nats_client.hpp"

#include <gmock/gmock.h>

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
  EXPECT_EQ(rejected.text, "full");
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

}  // namespace
}  // namespace qw::wire
