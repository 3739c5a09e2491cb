#include "probes/systems/redis/redis_options.hpp"

#include "probes/common/clock_profile.hpp"
#include "probes/common/members.hpp"

namespace qw::probes {
namespace {

constexpr std::uint16_t kRedisPort = 6379;
constexpr std::uint16_t kSentinelPort = 26379;

void declare(config::Fields& fields, RedisOptions& options) {
  options.finds_members =
      fields.addresses("members", &options.members, address_rule(kRedisPort),
                       "Address of every data node, host[:port]; the port defaults to 6379. Of a Redis "
                       "Cluster some nodes, from which the others are found.");
  fields.optional("shards", config::Choice{&options.shards, {"automatic", "all", "given"}},
                  "Of a Redis Cluster. `all`: every node is found and asked, and each shard is a scope. "
                  "`given`: only `members` are asked, which are one shard. `automatic`: all, unless "
                  "`members` are several nodes of one shard, or its only one.");
  options.finds_sentinels =
      fields.addresses("sentinels", &options.sentinels, address_rule(kSentinelPort, false),
                       "Address of every Sentinel, host[:port]; the port defaults to 26379. Empty: "
                       "replication without Sentinels.");
  options.has_sentinels = options.finds_sentinels || !options.sentinels.empty();
  fields.optional(
      "sentinel_master", &options.sentinel_master,
      "The name under which the Sentinels monitor the master; needed only where they monitor several.");
  fields.optional("username", &options.username,
                  "The ACL user on the data nodes; the default user when it is left out.");
  fields.optional("password_file", &options.password, "The password on the data nodes.");
  fields.optional("sentinel_username", &options.sentinel_username, "The ACL user on the Sentinels.");
  fields.optional("sentinel_password_file", &options.sentinel_password, "The password on the Sentinels.");
  config::tls_fields(fields, options.tls);
  options.locks = read_lock_options(
      fields,
      "Keys that a leader holds all the time; each is a scope, and its value is shown as the holder.");
  fields.optional("streams", &options.streams,
                  "Keys of streams, in database 0, whose consumer groups are watched.");
  options.queues = read_queue_options(fields);
  options.events =
      read_event_options(fields,
                         "Streams whose entries are checked to arrive once and in order. The first step of a "
                         "pointer is a field of the entry, further steps go into its JSON.");
  clock_profile_field(fields, options.clock_profile);
}

void check(config::Fields& fields, RedisOptions& options) {
  fields.check("members", options.finds_members || !options.members.empty(),
               "must name at least one data node");
  std::set<net::HostPort> seen;
  options.nodes = read_members(fields, {.default_port = kRedisPort}, options.members, seen);
  options.sentinel_nodes =
      read_members(fields, {.key = "sentinels", .default_port = kSentinelPort}, options.sentinels, seen);
  fields.check("sentinel_master", !options.sentinel_master || options.has_sentinels, "needs 'sentinels'");
  fields.check("username", options.username.empty() || !options.password.source.empty(),
               "needs 'password_file'");
  fields.check("sentinel_username",
               options.sentinel_username.empty() || !options.sentinel_password.source.empty(),
               "needs 'sentinel_password_file'");
}

}  // namespace

RedisOptions read_redis_options(config::Fields& fields) {
  RedisOptions options;
  declare(fields, options);
  check(fields, options);
  return options;
}

}  // namespace qw::probes
