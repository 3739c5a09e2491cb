#include "daemon/targets/discovery/slice_list.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace qw::members {
namespace {

Result<SliceList> slice_with(std::string_view endpoints, std::string_view name = "a", int port = 10862) {
  return parse_slice_list(
      fmt::format(R"({{"kind": "EndpointSliceList", "items": [{{"metadata": {{"name": "{}"}},
      "ports": [{{"name": "stamp", "protocol": "UDP", "port": {}}}], "endpoints": {}}}]}})",
                  name, port, endpoints));
}

TEST(SliceList, MergesEndpointsWithoutDuplicates) {
  auto list = slice_with(R"([{"addresses": ["10.0.0.2"], "nodeName": "b"}])");
  const auto other = slice_with(R"([{"addresses": ["10.0.0.2"], "nodeName": "b"},
                                    {"addresses": ["10.0.0.1"], "nodeName": "a"}])");
  ASSERT_TRUE(list && other);
  EXPECT_FALSE(list->has_node("a"));
  list->add_endpoints(*other);
  EXPECT_TRUE(list->has_node("a"));
  const std::vector<net::Service> expected{{.host = "10.0.0.1", .port = 10862, .node = "a"},
                                           {.host = "10.0.0.2", .port = 10862, .node = "b"}};
  EXPECT_EQ(list->ports.at("_stamp._udp"), expected);
}

TEST(SliceList, OrdersNamesByResourceVersion) {
  const auto list = parse_slice_list(R"({"kind": "PartialObjectMetadataList", "items": [
      {"metadata": {"name": "a", "resourceVersion": "10"}}, {"metadata": {"name": "b", "resourceVersion": "9"}}]})");
  ASSERT_TRUE(list);
  EXPECT_EQ(list->names, (std::vector<std::string>{"b", "a"}));
}

TEST(SliceList, AcceptsAnEmptySliceAndRejectsInvalidOnes) {
  EXPECT_TRUE(slice_with("null"));
  EXPECT_FALSE(parse_slice_list("{}"));
  EXPECT_FALSE(slice_with("[]", "a&watch=true"));
  EXPECT_FALSE(slice_with("[]", "a", 65536));
  EXPECT_FALSE(slice_with(R"([{"addresses": []}])"));
  EXPECT_FALSE(slice_with(R"([{"addresses": ["db.example"]}])"));
}

}  // namespace
}  // namespace qw::members
