#include "probes/network/nodes/peer_directory.hpp"

#include <gtest/gtest.h>
#include <string>
#include <vector>

namespace qw::probes {
namespace {

PeerDirectory directory_of(const std::vector<std::string>& entries, PeerApi api = {.port = 1}) {
  PeerDirectory out{.api = std::make_shared<PeerApi>(std::move(api)), .peers = {}};
  for (const auto& text : entries) {
    const auto entry = PeerEntry::parse(text).value();
    out.peers.push_back(
        {.name = text, .port = entry.port, .addresses = {asio::ip::make_address(entry.host)}});
  }
  return out;
}

std::string ring_text(const PeerDirectory& directory, std::string_view self,
                      const std::vector<const char*>& interfaces) {
  std::set<asio::ip::address> own;
  for (const auto* text : interfaces) own.insert(asio::ip::make_address(text));
  std::string out;
  for (const auto& peer : directory.ring(self, own)) out += (out.empty() ? "" : " ") + peer.print();
  return out;
}

TEST(PeerRing, BeginsAfterTheListedAddressOfAHostWithSeveralInterfaces) {
  const auto directory = directory_of({"192.0.2.10", "192.0.2.2", "192.0.2.5"});
  for (const auto* bridge : {"10.244.1.1", "192.0.2.1", "198.51.100.1", "fd00::1"})
    EXPECT_EQ(ring_text(directory, "", {bridge, "192.0.2.5"}), "192.0.2.10:1 192.0.2.2:1") << bridge;
}

TEST(PeerRing, HonoursPlacementSelfBehindAddressTranslation) {
  EXPECT_EQ(
      ring_text(directory_of({"192.0.2.1:1", "192.0.2.1:2", "192.0.2.1:3"}), "192.0.2.1:2", {"10.0.0.1"}),
      "192.0.2.1:3 192.0.2.1:1");
}

TEST(PeerRing, ADaemonThatIsNotListedYetTakesItsFuturePlace) {
  const auto directory = directory_of({"192.0.2.2", "192.0.2.8"});
  EXPECT_EQ(ring_text(directory, "", {"10.244.1.1", "192.0.2.5"}), "192.0.2.8:1 192.0.2.2:1");
  EXPECT_EQ(ring_text(directory, "", {"10.244.1.1", "192.0.2.9"}), "192.0.2.2:1 192.0.2.8:1");
  EXPECT_EQ(ring_text(directory_of({}), "", {"192.0.2.9"}), "");
}

TEST(PeerRing, HasEachDaemonOnce) {
  auto directory = directory_of({"192.0.2.1", "192.0.2.2", "192.0.2.2:1", "[fd00::1]:1", "[fd00::2]:1"});
  directory.peers.push_back({.name = "unresolved.example", .addresses = {}});
  EXPECT_EQ(ring_text(directory, "", {"192.0.2.1", "fd00::1"}), "192.0.2.2:1");
}

TEST(PeerAddresses, TheLoginGoesOnlyToListedDaemons) {
  const auto address = asio::ip::make_address("192.0.2.1");
  const PeerApi login{.port = 1, .headers = {{"Authorization", "Basic YTpi"}}};
  EXPECT_EQ(directory_of({}).daemon_at(address, "a"), net::HostPort("192.0.2.1", 1));
  EXPECT_EQ(directory_of({"192.0.2.1:7"}, login).daemon_at(address, "a"), net::HostPort("192.0.2.1", 7));
  EXPECT_FALSE(directory_of({"192.0.2.2"}, login).daemon_at(address, "a"));
}

}  // namespace
}  // namespace qw::probes
