#include "probes/systems/redis/redis_options.hpp"

#include <algorithm>

#include "daemon/core/base/ascii.hpp"
#include "probes/common/connections/members.hpp"
#include "probes/common/members/clock_profile.hpp"
#include "probes/common/service/write_check.hpp"

namespace qw::probes {
namespace {

constexpr std::uint16_t kRedisPort = 6379;
constexpr std::uint16_t kSentinelPort = 26379;

std::vector<RedisKey> read_redis_keys(config::Fields& fields, std::string_view name, std::string doc) {
  std::vector<RedisKey> keys;
  doc += " Each item is a key in database 0, or a mapping.";
  fields.short_list(name, "key", doc, [&keys](config::Fields& inner) {
    RedisKey item;
    inner.required("key", &item.key, "The key.");
    inner.optional("database", &item.database,
                   "Number of the key's database. Any other than 0 needs +select, and the queue is then "
                   "named dbNUMBER/KEY.");
    if (std::ranges::find(keys, item) == keys.end()) keys.push_back(std::move(item));
  });
  return keys;
}

void elasticache_fields(config::Fields& fields, RedisOptions& options) {
  aws_iam_fields(fields, options.aws_iam, [&options](config::Fields& inner) {
    inner.required("cache_name", &options.cache_name,
                   "ID of the ElastiCache replication group, or name of the serverless cache.");
    inner.optional("serverless", &options.serverless, "Whether `cache_name` is a serverless cache.");
    const auto& name = options.cache_name;
    inner.check(
        "cache_name",
        !name.empty() && std::ranges::all_of(name, [](char c) { return is_alphanumeric(c) || c == '-'; }),
        "must consist of letters, digits and hyphens: use the cache's name, not its endpoint");
  });
}

void check_elasticache(config::Fields& fields, const RedisOptions& options) {
  if (!options.aws_iam.enabled) return;
  fields.check("aws_iam", !options.username.empty(), "requires 'username'");
  fields.check("aws_iam", options.password.source.empty(), "cannot be combined with 'password_file'");
  fields.check("aws_iam", is_verified(options.tls), "requires 'tls' without insecure_skip_verify");
}

void declare(config::Fields& fields, RedisOptions& options) {
  options.finds_members =
      fields.addresses("members", &options.members, address_rule(kRedisPort, false),
                       "Address of every data node, as host[:port]. The default port is 6379. For a Redis "
                       "Cluster, list some nodes; the others are discovered. Optional with `sentinels`.");
  fields.optional("shards", config::Choice{&options.shards, {"automatic", "all", "given"}},
                  "Redis Cluster only. `all`: discover and probe every node; each shard is a scope. `given`: "
                  "probe only `members`, which form one shard. `automatic`: `all`, unless `members` are "
                  "several nodes of one shard or a shard's only node.");
  options.finds_sentinels =
      fields.addresses("sentinels", &options.sentinels, address_rule(kSentinelPort, false),
                       "Address of every Sentinel, as host[:port]. The default port is 26379. Omit for "
                       "replication without Sentinels.");
  options.has_sentinels = options.finds_sentinels || !options.sentinels.empty();
  fields.optional(
      "sentinel_master", &options.sentinel_master,
      "Name under which the Sentinels monitor the master. Required only if they monitor several masters.");
  fields.optional("username", &options.username,
                  "The ACL user on the data nodes. If omitted, the default user is used.");
  fields.optional("password_file", &options.password, "The password on the data nodes.");
  elasticache_fields(fields, options);
  fields.optional("sentinel_username", &options.sentinel_username, "The ACL user on the Sentinels.");
  fields.optional("sentinel_password_file", &options.sentinel_password, "The password on the Sentinels.");
  config::watched_tls_fields(fields, options.tls);
  options.locks =
      read_lock_options(fields,
                        "Lock keys that a leader holds continuously. Each key is a scope, and "
                        "its holder is shown as a short hash of its value, unless that is a member's name.");
  fields.optional("locks_database", &options.locks.database,
                  "Number of the database that holds `locks`. Any other than 0 needs +select.");
  options.streams = read_redis_keys(fields, "streams", "Streams whose consumer groups are monitored.");
  options.lists =
      read_redis_keys(fields, "lists", "Lists that are used as job queues, as by Celery and Sidekiq.");
  options.queues = read_queue_options(fields);
  options.events = read_event_options(
      fields, EventSource::redis,
      "Streams to check for missing, duplicate and out-of-order entries. The first segment of a pointer "
      "names a field of the entry; further segments point into that field's JSON.");
  fields.optional(
      "min_replicas_to_write", &options.min_replicas_to_write,
      "The servers' `min-replicas-to-write`, for `ok-to-stop`. Omit it if the servers do not set it.");
  fields.check("min_replicas_to_write", options.min_replicas_to_write != 0U,
               "must be at least 1: omit the key if the servers need no replica");
  std::string snapshots = "unknown";
  fields.optional("snapshots", config::Choice{&snapshots, {"unknown", "enabled", "disabled"}},
                  "Whether the servers' `save` setting has a save point. `ok-to-stop` needs this for a "
                  "primary without an AOF.");
  if (snapshots != "unknown") options.saves_snapshots = snapshots == "enabled";
  clock_profile_field(fields, options.clock_profile);
  options.write_check =
      write_check_and_failover_fields(fields, "sending one SET to each master", options.failover_time);
}

void check(config::Fields& fields, RedisOptions& options) {
  const bool has_members = options.finds_members || !options.members.empty();
  options.only_sentinels = !has_members && options.has_sentinels;
  fields.check("members", has_members || options.has_sentinels,
               "must list at least one data node, unless 'sentinels' is set");
  std::set<net::HostPort> seen;
  options.nodes = read_members(fields, {.default_port = kRedisPort}, options.members, seen);
  options.sentinel_nodes =
      read_members(fields, {.key = "sentinels", .default_port = kSentinelPort}, options.sentinels, seen);
  constexpr std::size_t kMaxLists = 1000;
  fields.check("lists", options.lists.size() <= kMaxLists,
               "has more than 1000 keys: split them across several targets");
  fields.check("sentinel_master", !options.sentinel_master || options.has_sentinels, "needs 'sentinels'");
  check_elasticache(fields, options);
  fields.check("username",
               options.username.empty() || options.aws_iam.enabled || !options.password.source.empty(),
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
