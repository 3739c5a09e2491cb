#pragma once
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "config/tls.hpp"
#include "daemon/core/base/secret.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/net/stream.hpp"
#include "probes/common/connections/connector.hpp"
#include "probes/common/login/login_tokens.hpp"
#include "probes/wire/resp.hpp"

namespace qw::probes {

/// Commands that go out in one write.
class RedisPipeline {
 public:
  void add(std::initializer_list<std::string_view> words);
  void append(const RedisPipeline& other);
  const std::string& bytes() const { return bytes_; }
  std::size_t size() const { return rights_.size(); }
  /// What the ACL must allow for each command: "+ping", "+sentinel|masters".
  const std::vector<std::string>& rights() const { return rights_; }

 private:
  std::string bytes_;
  std::vector<std::string> rights_;
};

/// One reply, and when its last byte was here.
struct RedisAnswer {
  RedisAnswer(wire::RespValue its_value, SteadyTime when, WallTime wall)
      : value(std::move(its_value)), received(when), received_wall(wall) {}
  wire::RespValue value;
  SteadyTime received;
  WallTime received_wall;
};

/// A pipeline and its replies, one for each command.
struct RedisExchange {
  RedisExchange(SteadyTime when, WallTime wall) : sent(when), sent_wall(wall) {}
  SteadyTime sent;
  WallTime sent_wall;
  std::vector<RedisAnswer> answers;

  const wire::RespValue& value(std::size_t i) const { return answers[i].value; }
  RequestTimes asked(std::size_t i) const { return {sent, answers[i].received}; }
};

struct RedisLogin {
  std::string username;                           ///< empty: the default user (Redis before 6 knows no other)
  Secret password;                                ///< empty: no AUTH
  std::shared_ptr<LoginTokens> tokens = nullptr;  ///< if set, replaces `password` before each login
};

/// One kept connection to a Redis server or Sentinel.
class RedisConnection {
 public:
  RedisConnection(net::Net& net, const Clock& clock, net::HostPort to, std::shared_ptr<net::TlsContext> tls,
                  RedisLogin login);

  /// Sends the pipeline, after AUTH where the connection is new, and reads one reply for each command. A kept
  /// connection that the server has closed meanwhile is replaced once: Redis drops its clients when its role
  /// changes, which is not being down. A connection to a name is given up after a minute, as the name may
  /// lead elsewhere by then. Errors name no secret. The caller awaits directly and keeps `pipeline`.
  Task<Result<RedisExchange>> exchange(const RedisPipeline& pipeline, SteadyTime deadline);
  /// Another connection to the same server, within the same connection limit.
  RedisConnection sibling(std::string purpose) const;
  /// For a connection that reads entries, which are as large as their producer likes.
  void allow_large_replies() { most_bytes_ = 16U << 20U; }
  /// For a host name that may not resolve: connects to `ip` instead, and still verifies the certificate
  /// against the name.
  void fall_back_to(const std::string& ip, const config::TlsOptions& tls);
  /// Whether an old connection to a name is replaced even though the name still has the same address.
  void allow_renewal(bool allowed) { may_renew_ = allowed; }
  /// Forgets the connection: the next exchange opens a new one and logs in again.
  void close() { stream_.reset(); }
  /// The address of the last connection ("10.0.0.1:6379"); empty before the first.
  const std::string& peer() const { return peer_; }
  const std::string& username() const { return login_.username; }

 private:
  Task<void> look_up_again(SteadyTime deadline);
  Task<void> choose_address(SteadyTime deadline);
  Task<Result<RedisExchange>> exchange_once(const RedisPipeline& pipeline, SteadyTime deadline);
  Task<Result<RedisExchange>> talk(Secret request, std::size_t replies, SteadyTime deadline);
  Task<Result<void>> read_answers(std::size_t replies, RedisExchange& into, SteadyTime deadline);
  Secret request(const RedisPipeline& pipeline, bool log_in) const;
  Result<void> check_login(RedisExchange& exchange) const;
  Error in_words_of_server(const Error& error, const RedisExchange& so_far) const;

  net::Net& net_;
  const Clock& clock_;
  net::HostPort address_;
  std::shared_ptr<net::TlsContext> tls_;
  std::string fallback_ip_;
  config::TlsOptions fallback_tls_;
  std::unique_ptr<Connector> connector_;  ///< to `address_`, or to `fallback_ip_`
  RedisLogin login_;
  std::unique_ptr<net::Stream> stream_;
  SteadyTime opened_;
  bool may_renew_ = true;
  std::string peer_;
  /// Of one exchange. Most are a few kilobytes; a Sentinel that monitors a thousand masters needs a megabyte.
  std::size_t most_bytes_ = 1U << 20U;
};

/// A ConnectionCheck::Attempt.
Task<Result<void>> check_redis_connection(std::shared_ptr<RedisConnection> connection, SteadyTime deadline);

/// Whether `host` must be looked up, and may lead elsewhere tomorrow: it is no IP address.
bool is_host_name(const std::string& host);

/// An error reply with the password masked. A server without AUTH repeats the arguments, possibly truncated.
std::string without_secret(std::string_view words, const Secret& secret);

}  // namespace qw::probes
