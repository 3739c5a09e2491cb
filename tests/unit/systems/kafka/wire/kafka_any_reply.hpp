#pragma once
// Reads a reply of any kind, as tests and the fuzzer want it.
#include "probes/systems/kafka/wire/kafka_api_versions.hpp"
#include "probes/systems/kafka/wire/kafka_cluster.hpp"
#include "probes/systems/kafka/wire/kafka_configs.hpp"
#include "probes/systems/kafka/wire/kafka_coordinator.hpp"
#include "probes/systems/kafka/wire/kafka_fetch.hpp"
#include "probes/systems/kafka/wire/kafka_groups.hpp"
#include "probes/systems/kafka/wire/kafka_log_dirs.hpp"
#include "probes/systems/kafka/wire/kafka_metadata.hpp"
#include "probes/systems/kafka/wire/kafka_offsets.hpp"
#include "probes/systems/kafka/wire/kafka_quorum.hpp"
#include "probes/systems/kafka/wire/kafka_reassignments.hpp"
#include "probes/systems/kafka/wire/kafka_sasl.hpp"
#include "probes/systems/kafka/wire/kafka_share_groups.hpp"
#include "probes/systems/kafka/wire/kafka_streams_groups.hpp"

namespace qw::wire::kafka {

/// How many values were built; each takes at least a byte of the body.
inline Result<std::size_t> count_values(Api api, std::int16_t version, std::string_view body) {
  const auto counted = [](const auto& reply, auto... counts) -> Result<std::size_t> {
    if (!reply) return std::unexpected(reply.error());
    return (std::size_t{0} + ... + counts(*reply).size());
  };
  switch (api) {
    case Api::fetch: {
      if (version <= FetchRequest::kVersions.highest) {
        const auto messages = FetchReply::read(body, version);
        if (messages) {
          const auto found = find_first_message(*messages, 5);
          if (found.until < 5 || (found.offset && (*found.offset < 5 || *found.offset >= found.until)))
            std::abort();
        }
        return counted(messages, [](auto& r) { return r.aborted; });
      }
      const auto reply = QuorumView::read(body, version);
      return counted(reply);
    }
    case Api::list_offsets: {
      const auto reply = ListOffsetsReply::read(body, version);
      return counted(reply, [](auto& r) { return r.topics; }, [](auto& r) { return r.all_partitions; });
    }
    case Api::metadata: {
      const auto reply = MetadataReply::read(body, version);
      return counted(
          reply, [](auto& r) { return r.brokers; }, [](auto& r) { return r.topics; },
          [](auto& r) { return r.all_partitions; });
    }
    case Api::offset_fetch: {
      const auto reply = OffsetFetchReply::read(body, version);
      return counted(
          reply, [](auto& r) { return r.groups; }, [](auto& r) { return r.all_topics; },
          [](auto& r) { return r.all_commits; });
    }
    case Api::find_coordinator:
      return counted(FindCoordinatorReply::read(body, version), [](auto& r) { return r.coordinators; });
    case Api::describe_groups: {
      const auto reply = DescribeGroupsReply::read(body, version);
      if (reply) {
        for (const auto& member : reply->all_members) {
          const auto subscription = read_subscription(member.subscription);
          if (subscription && subscription->size() > member.subscription.size()) std::abort();
          const auto assignment = read_assignment(member.assignment);
          if (assignment && assignment->all_partitions.size() > member.assignment.size()) std::abort();
        }
      }
      return counted(reply, [](auto& r) { return r.groups; }, [](auto& r) { return r.all_members; });
    }
    case Api::list_groups:
      return counted(ListGroupsReply::read(body, version), [](auto& r) { return r.groups; });
    case Api::sasl_handshake:
      return counted(SaslHandshakeReply::read(body, version), [](auto& r) { return r.mechanisms; });
    case Api::api_versions:
      return counted(ApiVersionsReply::read(body, version), [](auto& r) { return r.known; });
    case Api::describe_configs:
      return counted(DescribeConfigsReply::read(body, version), [](auto& r) { return r.topics; });
    case Api::describe_log_dirs:
      return counted(DescribeLogDirsReply::read(body, version), [](auto& r) { return r.directories; });
    case Api::sasl_authenticate:
      return counted(SaslAuthenticateReply::read(body, version));
    case Api::list_partition_reassignments: {
      const auto reply = ListPartitionReassignmentsReply::read(body, version);
      return counted(reply, [](auto& r) { return r.topics; }, [](auto& r) { return r.all_partitions; });
    }
    case Api::describe_quorum: {
      const auto reply = DescribeQuorumReply::read(body, version);
      return counted(
          reply, [](auto& r) { return r.voters; }, [](auto& r) { return r.observers; },
          [](auto& r) { return r.nodes; });
    }
    case Api::describe_cluster:
      return counted(DescribeClusterReply::read(body, version), [](auto& r) { return r.nodes; });
    case Api::consumer_group_describe: {
      const auto reply = ConsumerGroupDescribeReply::read(body, version);
      return counted(
          reply, [](auto& r) { return r.groups; }, [](auto& r) { return r.all_members; },
          [](auto& r) { return r.all_wanted; }, [](auto& r) { return r.all_topics; },
          [](auto& r) { return r.all_partitions; });
    }
    case Api::describe_share_group_offsets: {
      const auto reply = DescribeShareGroupOffsetsReply::read(body, version);
      return counted(
          reply, [](auto& r) { return r.groups; }, [](auto& r) { return r.all_topics; },
          [](auto& r) { return r.all_partitions; });
    }
    case Api::streams_group_describe: {
      const auto reply = StreamsGroupDescribeReply::read(body, version);
      return counted(
          reply, [](auto& r) { return r.groups; }, [](auto& r) { return r.all_parts; },
          [](auto& r) { return r.all_sources; }, [](auto& r) { return r.all_tasks; },
          [](auto& r) { return r.all_partitions; });
    }
  }
  return fail(ErrorKind::internal, "no such request");
}

}  // namespace qw::wire::kafka
