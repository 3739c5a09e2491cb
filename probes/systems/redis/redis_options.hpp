#pragma once
#include "probes/common/events/event_options.hpp"
#include "probes/common/listings/consumer_options.hpp"
#include "probes/common/locks/locks.hpp"
#include "probes/common/login/aws_options.hpp"
#include "probes/systems/redis/redis_database.hpp"

namespace qw::probes {

/// The keys of a target of the system `redis`.
struct RedisOptions {
  std::vector<std::string> members;
  std::vector<std::string> sentinels;
  std::optional<std::string> sentinel_master;
  std::string username;
  config::SecretFile password;
  AwsIamOptions aws_iam;
  std::string cache_name;  ///< this and the next are keys of `aws_iam`
  bool serverless = false;
  std::string sentinel_username;
  config::SecretFile sentinel_password;
  config::TlsOptions tls;
  std::string clock_profile = "default";
  std::string shards = "automatic";
  LockOptions locks;
  std::vector<RedisKey> streams, lists;
  QueueOptions queues;
  std::vector<EventOptions> events;
  bool write_check = false;
  /// For `ok-to-stop`, if the account may not read these settings.
  std::optional<std::uint64_t> min_replicas_to_write;
  std::optional<bool> saves_snapshots;
  Nanoseconds failover_time{};                       ///< 0: not configured
  std::vector<net::HostPort> nodes, sentinel_nodes;  ///< `members` and `sentinels`, read
  bool finds_members = false;                        ///< there may be none yet
  bool finds_sentinels = false;
  bool has_sentinels = false;   ///< which may still have to be found
  bool only_sentinels = false;  ///< the data nodes are found through them
};

RedisOptions read_redis_options(config::Fields& fields);

}  // namespace qw::probes
