#include "probes/systems/kafka/kafka_connection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "daemon/core/base/masking.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/net/reply_memory.hpp"
#include "daemon/core/net/scram.hpp"
#include "daemon/core/net/usual_mistakes.hpp"
#include "probes/systems/kafka/wire/kafka_sasl.hpp"

namespace qw::probes {
namespace {

namespace kafka = wire::kafka;

// A broker reads its next request only after we have taken the reply to the last one: what waits in between
// must fit the socket buffers, or both sides write and nobody reads.
constexpr std::size_t kInFlightBytes = std::size_t{48} << 10;
constexpr std::size_t kMostReplyBytes = std::size_t{64} << 20;
constexpr std::size_t kMostSmallReplyBytes = std::size_t{1} << 20;  // ApiVersions and the log-in
constexpr std::size_t kFirstReadBytes = std::size_t{4} << 10;
constexpr std::size_t kReadAtOnce = std::size_t{64} << 10;
constexpr std::size_t kKeptBuffer = std::size_t{1} << 20;

std::size_t most_bytes(kafka::Api api) {
  const bool small = api == kafka::Api::api_versions || api == kafka::Api::sasl_handshake ||
                     api == kafka::Api::sasl_authenticate;
  return small ? kMostSmallReplyBytes : kMostReplyBytes;
}

}  // namespace

KafkaConnection::KafkaConnection(const Clock& clock, Connector connector,
                                 std::shared_ptr<const KafkaLogin> login)
    : clock_(clock), connector_(std::move(connector)), login_(std::move(login)) {}

std::string KafkaConnection::masked(std::string_view reply) const {
  return mask_secrets(reply, std::vector{login_->password, bearer_});
}

void KafkaConnection::close() {
  stream_.reset();
  begin_ = end_;
  release_buffer();
}

void KafkaConnection::release_buffer() {
  if (begin_ != end_) return;
  std::string().swap(buffer_);
  begin_ = end_ = 0;
}

/// The broker closes the connection at the first request after the session has ended, so the session must
/// outlast the round. `deadline` may be only half of the round's timeout.
bool KafkaConnection::session_is_ending(SteadyTime deadline) const {
  if (!session_) return false;
  const SteadyTime now = clock_.steady();
  const Nanoseconds left = session_->began + session_->lifetime - now;
  return left <= session_->lifetime / 5 || (left <= session_->lifetime / 2 && left / 2 <= deadline - now);
}

std::int32_t KafkaConnection::next_correlation() {
  correlation_ = correlation_ == std::numeric_limits<std::int32_t>::max() ? 1 : correlation_ + 1;
  return correlation_;
}

Task<Result<void>> KafkaConnection::open(SteadyTime deadline) {
  if (stream_ && (!stream_->quiet() || begin_ != end_)) close();
  if (stream_ && !session_is_ending(deadline)) co_return Result<void>();
  if (login_->uses_token()) {
    auto token = co_await login_->token(clock_, deadline);
    if (!token) {
      close();
      co_return std::unexpected(token.error());
    }
    bearer_ = std::move(*token);
  }
  if (stream_ && login_->uses_token()) {
    // Re-authentication (KIP-368). If the principal has changed, as it does on MSK with EKS Pod Identity,
    // only a new connection can log in.
    const auto renewed = co_await log_in(deadline);
    if (renewed) co_return renewed;
    if (renewed.error().kind() == ErrorKind::timeout) co_return fail_at(ErrorStep::login, renewed.error());
  }
  close();
  co_return co_await connect(deadline);
}

Task<Result<void>> KafkaConnection::connect(SteadyTime deadline) {
  auto connected = co_await connector_.connect(deadline);
  if (!connected) co_return std::unexpected(connected.error());
  stream_ = std::move(*connected);
  peer_ = stream_->peer();
  auto ready = co_await learn_versions(deadline);
  if (ready && !login_->mechanism.empty()) {
    ready = co_await log_in(deadline);
    if (!ready) ready = fail_at(ErrorStep::login, ready.error());
    if (!ready && ready.error().code() == "SASL_AUTHENTICATION_FAILED" && !login_->uses_token())
      ready = std::unexpected(
          net::with_wrong_login_fix(ready.error(), "'username' and 'password_file' under 'sasl'"));
    if (!ready && ready.error().kind() == ErrorKind::rejected) {
      connector_.login_rejected(ready.error());
      if (login_->tokens) login_->tokens->rejected();
    }
  }
  ready ? connector_.succeeded() : connector_.failed(ready.error());
  if (!ready) close();
  co_return ready;
}

/// A broker that does not know our highest version says so in version 0, and which ones it knows (KIP-511).
Task<Result<void>> KafkaConnection::learn_versions(SteadyTime deadline) {
  const std::int16_t highest = kafka::support_of(kafka::Api::api_versions).versions.highest;
  auto asked = co_await ask_versions(highest, deadline);
  if (!asked) co_return asked;
  if (versions_.error != kafka::ErrorCode::unsupported_version) co_return asked;
  const std::int16_t older = versions_.choose(kafka::Api::api_versions).value_or(0);
  co_return co_await ask_versions(older, deadline);
}

Task<Result<void>> KafkaConnection::ask_versions(std::int16_t version, SteadyTime deadline) {
  const kafka::ApiVersionsRequest request;
  const std::int32_t correlation = next_correlation();
  std::vector<KafkaRequest> requests;
  requests.push_back({kafka::Api::api_versions, version, correlation,
                      kafka::encode(request, version, correlation, kClientId)});
  const KafkaTake take = [this](std::size_t, const KafkaReply& reply) -> Result<void> {
    auto read = kafka::ApiVersionsReply::read(reply.body, reply.version);
    if (!read) return std::unexpected(read.error());
    versions_ = std::move(*read);
    return {};
  };
  auto told = co_await exchange(std::move(requests), take, deadline);
  if (!told) {
    // Who answers no first request at all is most often a TLS listener that was spoken to without TLS.
    const bool closed = told.error().kind() == ErrorKind::refused;
    co_return std::unexpected(closed ? told.error().within("ApiVersions") : told.error());
  }
  const bool fine =
      versions_.error == kafka::ErrorCode::none || versions_.error == kafka::ErrorCode::unsupported_version;
  if (!fine) co_return std::unexpected(kafka::to_error(versions_.error).within("ApiVersions"));
  co_return told;
}

Task<Result<void>> KafkaConnection::log_in(SteadyTime deadline) {
  session_.reset();
  auto shaken = co_await shake_hands(deadline);
  if (!shaken) co_return shaken;
  if (login_->mechanism.starts_with("SCRAM-")) co_return co_await log_in_with_scram(deadline);
  Secret token = login_->uses_token() ? kafka::make_oauthbearer_token(bearer_, login_->extensions)
                                      : kafka::make_plain_token(login_->username, login_->password);
  auto accepted = co_await authenticate(std::move(token), deadline);
  if (!accepted) co_return std::unexpected(accepted.error());
  // OAUTHBEARER tells a refusal in the token of a first reply without an error.
  if (login_->uses_token() && !accepted->empty())
    co_return fail(ErrorKind::rejected, "OAUTHBEARER: " + masked(*accepted));
  co_return Result<void>();
}

Task<Result<void>> KafkaConnection::shake_hands(SteadyTime deadline) {
  if (!versions_.choose(kafka::Api::sasl_handshake) || !versions_.choose(kafka::Api::sasl_authenticate))
    co_return fail(ErrorKind::rejected, "the broker does not support SASL");
  const kafka::SaslHandshakeRequest request{login_->mechanism};
  std::vector<KafkaRequest> requests;
  requests.push_back(prepare(request));
  const KafkaTake take = [this](std::size_t, const KafkaReply& reply) -> Result<void> {
    auto read = kafka::SaslHandshakeReply::read(reply.body, reply.version);
    if (!read) return std::unexpected(read.error());
    if (read->error == kafka::ErrorCode::none) return {};
    std::string offered;
    for (const auto mechanism : read->mechanisms) {
      if (offered.size() < 100) offered += (offered.empty() ? "" : ", ") + sanitize(mechanism, 30);
    }
    return std::unexpected(
        kafka::to_error(read->error)
            .reworded(fmt::format("{}: {} (the broker supports {})", login_->mechanism,
                                  kafka::describe(read->error), offered.empty() ? "none" : offered)));
  };
  co_return co_await exchange(std::move(requests), take, deadline);
}

Task<Result<void>> KafkaConnection::log_in_with_scram(SteadyTime deadline) {
  const auto hash = login_->mechanism == "SCRAM-SHA-512" ? net::ScramHash::sha512 : net::ScramHash::sha256;
  auto nonce = net::make_scram_nonce();
  if (!nonce) co_return std::unexpected(nonce.error());
  const auto scram = std::make_shared<net::ScramClient>(hash, login_->username, login_->password, *nonce);
  auto challenge = co_await authenticate(Secret(scram->first()), deadline);
  if (!challenge) co_return std::unexpected(challenge.error());
  // Deriving the keys takes too long for the event loop.
  auto derive =
      async::run(login_->pool, [scram, text = std::move(*challenge)] { return scram->finish(text); },
                 {.timeout = deadline - clock_.steady()});
  const auto proof = co_await std::move(derive);
  if (!proof) co_return std::unexpected(proof.error().within(login_->mechanism));
  auto verdict = co_await authenticate(Secret(*proof), deadline);
  if (!verdict) co_return std::unexpected(verdict.error());
  auto genuine = scram->verify(*verdict);
  if (!genuine) co_return std::unexpected(genuine.error().within(login_->mechanism));
  co_return Result<void>();
}

/// One step; what the server answers to it.
Task<Result<std::string>> KafkaConnection::authenticate(Secret token, SteadyTime deadline) {
  const kafka::SaslAuthenticateRequest request{std::move(token)};
  std::vector<KafkaRequest> requests;
  requests.push_back(prepare(request));
  std::string answer;
  const KafkaTake take = [this, &answer](std::size_t, const KafkaReply& reply) -> Result<void> {
    auto read = kafka::SaslAuthenticateReply::read(reply.body, reply.version);
    if (!read) return std::unexpected(read.error());
    if (read->error != kafka::ErrorCode::none) {
      const std::string why = masked(read->message);
      return std::unexpected(kafka::to_error(read->error)
                                 .reworded(fmt::format("{}: {}", login_->mechanism,
                                                       why.empty() ? kafka::describe(read->error) : why)));
    }
    answer = read->token;
    if (read->session_lifetime_ms > 0) {
      const std::chrono::milliseconds lifetime(std::min<std::int64_t>(read->session_lifetime_ms, 86'400'000));
      session_ = Session{.began = reply.asked.sent, .lifetime = lifetime};
    }
    return {};
  };
  auto told = co_await exchange(std::move(requests), take, deadline);
  if (!told) co_return std::unexpected(told.error());
  co_return answer;
}

Task<Result<void>> KafkaConnection::exchange(std::vector<KafkaRequest> requests, KafkaTake take,
                                             SteadyTime deadline) {
  const bool needs_login = !requests.empty() && requests.front().api != kafka::Api::api_versions;
  auto done = co_await talk(requests, take, deadline);
  has_served_ = has_served_ || (done && needs_login);
  // A SASL listener answers ApiVersions without a login, and closes the connection at any other request.
  if (!done && needs_login && !has_served_ && login_->mechanism.empty() &&
      done.error().kind() == ErrorKind::refused)
    done = std::unexpected(net::with_fix(done.error(), net::Mistake::maybe_sasl_missing));
  if (!done) close();
  if (!done) co_return fail_at(ErrorStep::request, done.error());
  co_return done;
}

Task<Result<void>> KafkaConnection::talk(std::vector<KafkaRequest>& requests, const KafkaTake& take,
                                         SteadyTime deadline) {
  std::vector<KafkaReply> sent;  // one for each request on its way or answered
  sent.reserve(requests.size());
  std::size_t in_flight = 0;
  std::string batch;
  for (std::size_t answered = 0; answered < requests.size(); ++answered) {
    batch.clear();
    while (sent.size() < requests.size()) {
      auto& next = requests[sent.size()];
      const bool fits = in_flight == 0 || in_flight + next.bytes.size() <= kInFlightBytes;
      if (!fits) break;
      in_flight += next.bytes.size();
      batch += next.bytes;
      sent.push_back(
          {.body = {}, .version = next.version, .asked = {clock_.steady(), {}}, .sent_wall = clock_.wall()});
    }
    if (!batch.empty()) {
      auto written = co_await stream_->write(batch, deadline);
      if (!written) co_return written;
    }
    const auto& request = requests[answered];
    auto frame = co_await read_frame(most_bytes(request.api), deadline);
    if (!frame) co_return std::unexpected(frame.error());
    const auto head = kafka::read_reply_head(request.api, request.version, *frame);
    if (!head) co_return std::unexpected(head.error());
    if (head->correlation != request.correlation)
      co_return fail(ErrorKind::protocol, "the reply's correlation ID does not match the request");
    auto& reply = sent[answered];
    reply.body = head->body;
    reply.asked.received = clock_.steady();
    reply.throttled = muted_until_ && reply.asked.sent < *muted_until_;
    const auto throttle = kafka::read_throttle_ms(request.api, request.version, head->body);
    if (throttle > 0) muted_until_ = reply.asked.received + std::chrono::milliseconds(throttle);
    connector_.set_throttled(is_throttled());
    auto taken = take(answered, reply);
    if (!taken) co_return taken;
    in_flight -= request.bytes.size();
    if (buffer_.size() > kKeptBuffer && end_ - begin_ < kKeptBuffer) {
      buffer_ = buffer_.substr(begin_, end_ - begin_);
      buffer_.shrink_to_fit();
      end_ -= std::exchange(begin_, 0);
    }
  }
  co_return Result<void>();
}

Task<Result<std::string_view>> KafkaConnection::read_frame(std::size_t max_bytes, SteadyTime deadline) {
  auto sized = co_await fill(kafka::kSizeBytes, deadline);
  if (!sized) co_return std::unexpected(sized.error());
  const std::string_view size_field(buffer_.data() + begin_, kafka::kSizeBytes);
  const auto size = kafka::read_frame_size(size_field, max_bytes);
  if (!size) co_return std::unexpected(size.error());
  auto whole = co_await fill(kafka::kSizeBytes + *size, deadline);
  if (!whole) co_return std::unexpected(whole.error());
  const std::string_view frame(buffer_.data() + begin_ + kafka::kSizeBytes, *size);
  begin_ += kafka::kSizeBytes + *size;
  co_return frame;
}

/// Reads until `needed` bytes are there. The buffer grows with what has come, never with what was announced.
Task<Result<void>> KafkaConnection::fill(std::size_t needed, SteadyTime deadline) {
  // The reply is decoded before anything else runs on the loop, so its share ends here.
  net::ReplyMemory memory;
  const std::size_t largest = std::max(needed, kReadAtOnce);
  while (end_ - begin_ < needed) {
    // Most connections only get small replies, so the buffer grows only after a read has filled it.
    const bool was_full = end_ == buffer_.size();
    if (begin_ > 0) {
      std::copy(buffer_.begin() + static_cast<std::ptrdiff_t>(begin_),
                buffer_.begin() + static_cast<std::ptrdiff_t>(end_), buffer_.begin());
      end_ -= begin_;
      begin_ = 0;
    }
    if (was_full && buffer_.size() < largest) {
      const auto size = std::clamp(buffer_.size() * 2, kFirstReadBytes, largest);
      const auto granted = co_await memory.grow_to(size, deadline);
      if (!granted) co_return granted;
      buffer_.resize(size);
    }
    const std::span<char> room(buffer_.data() + end_, buffer_.size() - end_);
    const auto got = co_await stream_->read_some(room, deadline);
    if (!got) co_return std::unexpected(got.error());
    end_ += *got;
  }
  co_return Result<void>();
}

}  // namespace qw::probes
