#include "probes/systems/kafka/wire/kafka_compression.hpp"
#include <gmock/gmock.h>
#include "daemon/core/base/gzip.hpp"

namespace qw::wire::kafka {
namespace {

TEST(KafkaCompression, ReadsTheSnappyOfJavasProducer) {
  const std::string block("\0\0\0\5\3\x08xyz", 9), head("\x82SNAPPY\0\0\0\0\1\0\0\0\1", 16);
  EXPECT_EQ(unpack_records(head + block + block, 2), "xyzxyz");
  EXPECT_FALSE(unpack_records(head + block.substr(0, 8), 2));
}

TEST(KafkaCompression, RefusesWhatGrowsWithoutEnd) {
  EXPECT_FALSE(unpack_records(gzip(std::string(33U << 20U, 'x')), 1));
  EXPECT_FALSE(unpack_records("\xff\xff\xff\xff\x0f", 2));
}

}  // namespace
}  // namespace qw::wire::kafka
