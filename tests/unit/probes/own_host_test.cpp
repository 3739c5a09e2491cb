#include "probes/own_host.hpp"

#include <gtest/gtest.h>

#include "daemon/core/model/tuning.hpp"
#include "probes/common/members/own_clock.hpp"

namespace qw::probes {
namespace {

std::string own_host_among(std::initializer_list<const char*> members, const Tuning* tuning = nullptr) {
  Facts facts;
  for (const auto* member : members) facts.round_trips.emplace_back().member = member;
  return find_own_host(facts, {.addresses = {"10.0.0.2"}, .host_name = "db-2"}, tuning);
}

TEST(OwnHost, IsFoundByAddressOrByAnUnambiguousName) {
  EXPECT_EQ(own_host_among({"10.0.0.1:1", "10.0.0.2:1"}), "10.0.0.2");
  EXPECT_EQ(own_host_among({"db-20.example:1", "db-2.example:1"}), "db-2.example");
  EXPECT_EQ(own_host_among({"db-2.eu.example:1", "db-2.us.example:1"}), "");
  EXPECT_EQ(own_host_among({"10.0.0.20:1", "/run/socket"}), "");
}

TEST(OwnHost, IsFoundThroughHosts) {
  Tuning tuning;
  tuning.hosts = std::make_shared<const HostNames>(HostNames{{"10.0.0.2", "two"}, {"alias", "two"}});
  EXPECT_EQ(own_host_among({"other:1", "alias:1"}, &tuning), "alias");
}

TEST(OwnHost, IsAPodOnTheDaemonsNode) {
  Facts facts;
  facts.traits.pods = {{.member = "db-0:1", .node = ""}, {.member = "db-1:1", .node = "node2"}};
  EXPECT_EQ(find_own_host(facts, {.addresses = {}, .host_name = "pod", .node = "node2"}, nullptr), "db-1");
  EXPECT_EQ(find_own_host(facts, {.addresses = {}, .host_name = "pod"}, nullptr), "");
}

/// The thread loses 50 ms before each reading.
class PreemptedClock final : public Clock {
 public:
  SteadyTime steady() const override { return SteadyTime(now_ += std::chrono::milliseconds(50)); }
  WallTime wall() const override { return WallTime(steady().time_since_epoch()); }

 private:
  mutable Nanoseconds now_{};
};

TEST(OwnHost, ItsClockReadingIncludesAPreemption) {
  const auto reading = read_own_clock("db-2", PreemptedClock());
  EXPECT_LT(reading.asked.sent.time_since_epoch(), reading.remote.time_since_epoch());
  EXPECT_GT(reading.asked.received.time_since_epoch(), reading.remote.time_since_epoch());
}

}  // namespace
}  // namespace qw::probes
