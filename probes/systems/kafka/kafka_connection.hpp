#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/base/secret.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/net/stream.hpp"
#include "probes/common/connections/connector.hpp"
#include "probes/systems/kafka/kafka_login.hpp"
#include "probes/systems/kafka/wire/kafka_api_versions.hpp"

namespace qw::probes {

/// One request on its way to one connection.
struct KafkaRequest {
  wire::kafka::Api api{};
  std::int16_t version = 0;
  std::int32_t correlation = 0;
  std::string bytes;  ///< the whole frame
};

/// One reply. `body` is good only while it is being looked at.
struct KafkaReply {
  std::string_view body;
  std::int16_t version = 0;
  RequestTimes asked;
  WallTime sent_wall;
  bool throttled = false;  ///< it had to wait at the broker, since we are beyond a quota
};

/// What is done with the reply to request `index`; an error means that it made no sense, and ends the
/// connection.
using KafkaTake = std::function<Result<void>(std::size_t index, const KafkaReply& reply)>;

/// One kept connection to a broker or controller. Its replies come in the order of the requests; a connection
/// on which anything went wrong is dropped, so that no late answer is ever taken for another one. For one
/// conversation at a time.
class KafkaConnection {
 public:
  KafkaConnection(const Clock& clock, Connector connector, std::shared_ptr<const KafkaLogin> login);

  /// Makes sure that there is a connection, that its versions are known and that we are logged in. A kept one
  /// that has been closed meanwhile, or whose session is about to end and cannot be renewed, is replaced.
  Task<Result<void>> open(SteadyTime deadline);
  bool is_open() const { return stream_ != nullptr; }
  void close();
  /// Frees the receive buffer, unless it has unread bytes. Only between exchanges.
  void release_buffer();

  /// The version of a request that both speak; nothing: this broker does not know it. Only while open.
  std::optional<std::int16_t> version(wire::kafka::Api api) const { return versions_.choose(api); }

  template <class Request>
  std::optional<std::int16_t> version_of() const {
    return versions_.choose(Request::kApi, wire::kafka::versions_of<Request>());
  }

  /// A request in the version that both speak; where there is none the caller must not ask.
  template <class Request>
  KafkaRequest prepare(const Request& request) {
    const std::int16_t version = version_of<Request>().value_or(0);
    const std::int32_t correlation = next_correlation();
    return {Request::kApi, version, correlation,
            wire::kafka::encode(request, version, correlation, kClientId)};
  }

  /// Sends the requests, several at a time, and hands each reply to `take` as it comes. Errors end the
  /// connection. The caller awaits directly.
  Task<Result<void>> exchange(std::vector<KafkaRequest> requests, KafkaTake take, SteadyTime deadline);

  /// Whether the broker has lately left us waiting since we are beyond a quota.
  bool is_throttled() const { return muted_until_ && clock_.steady() < *muted_until_ + kThrottleMemory; }

  const net::HostPort& address() const { return connector_.address(); }
  /// The address of the last connection ("10.0.0.1:9092"); empty before the first.
  const std::string& peer() const { return peer_; }

 private:
  static constexpr std::string_view kClientId = "quorumwatch";
  static constexpr Nanoseconds kThrottleMemory = std::chrono::seconds(10);

  /// A login that the broker accepts only for a limited time.
  struct Session {
    SteadyTime began;
    Nanoseconds lifetime;
  };

  Task<Result<void>> connect(SteadyTime deadline);
  Task<Result<void>> learn_versions(SteadyTime deadline);
  Task<Result<void>> ask_versions(std::int16_t version, SteadyTime deadline);
  Task<Result<void>> log_in(SteadyTime deadline);
  Task<Result<void>> shake_hands(SteadyTime deadline);
  Task<Result<void>> log_in_with_scram(SteadyTime deadline);
  Task<Result<std::string>> authenticate(Secret token, SteadyTime deadline);
  Task<Result<void>> talk(std::vector<KafkaRequest>& requests, const KafkaTake& take, SteadyTime deadline);
  /// The next frame, without its size; good until the next call.
  Task<Result<std::string_view>> read_frame(std::size_t max_bytes, SteadyTime deadline);
  Task<Result<void>> fill(std::size_t needed, SteadyTime deadline);
  std::string masked(std::string_view reply) const;
  std::int32_t next_correlation();
  bool session_is_ending(SteadyTime deadline) const;

  const Clock& clock_;
  Connector connector_;
  std::shared_ptr<const KafkaLogin> login_;
  Secret bearer_;  ///< the OAUTHBEARER token of the last login
  std::unique_ptr<net::Stream> stream_;
  std::string peer_;
  wire::kafka::ApiVersionsReply versions_;
  std::int32_t correlation_ = 0;
  bool has_served_ = false;  ///< the broker has answered a request other than ApiVersions
  std::optional<Session> session_;
  std::optional<SteadyTime> muted_until_;  ///< the broker reads nothing more before
  // Received and not yet read: [begin_, end_) of the buffer.
  std::string buffer_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
};

}  // namespace qw::probes
