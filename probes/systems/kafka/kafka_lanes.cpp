#include "probes/systems/kafka/kafka_lanes.hpp"

#include "probes/common/members/optional_requests.hpp"

namespace qw::probes {

KafkaLane lane_of(wire::kafka::Api api) {
  using enum wire::kafka::Api;
  if (api == api_versions || api == metadata) return KafkaLane::essential;
  if (api == describe_share_group_offsets) return KafkaLane::share_groups;
  if (api == list_offsets) return KafkaLane::offsets;
  if (api == describe_configs) return KafkaLane::settings;
  if (api == describe_log_dirs) return KafkaLane::disks;
  return KafkaLane::groups;
}

Warning failed_kafka_request(KafkaLane lane, const Error& error, const std::string& broker) {
  if (lane == KafkaLane::disks) return hint("the request for disk space failed: " + error.message(), broker);
  if (lane == KafkaLane::settings)
    return failed_request(GapPart::topic_settings, "the settings of topics", error, broker);
  if (lane == KafkaLane::offsets)
    return failed_request(GapPart::partitions, "log end offsets", error, broker);
  return failed_request(GapPart::consumer_groups,
                        lane == KafkaLane::groups ? "its consumer groups" : "the offsets of its share groups",
                        error, broker);
}

}  // namespace qw::probes
