#include "probes/systems/kafka/kafka_canary.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <utility>
#include <vector>

#include "daemon/core/async/loose_threads.hpp"
#include "daemon/core/base/masking.hpp"
#include "daemon/core/base/random.hpp"
#include "daemon/core/base/text.hpp"
#include "probes/common/connections/backoff.hpp"
#include "probes/systems/kafka/kafka_canary_client.hpp"

namespace qw::probes {
namespace {

constexpr Nanoseconds kPatience = std::chrono::seconds(1);  // of one blocking call
constexpr Nanoseconds kServe =
    std::chrono::milliseconds(50);  // how soon an acknowledgement or a stop is noticed
constexpr Nanoseconds kBeforeRetry = std::chrono::seconds(1);
constexpr Nanoseconds kTokenCheck = std::chrono::seconds(1);
constexpr Nanoseconds kShortestInterval = std::chrono::milliseconds(10);

async::LooseThreads& threads() {
  static auto& all = async::LooseThreads::make();
  return all;
}

SteadyTime now() {
  return SystemClock().steady();
}

}  // namespace

struct KafkaCanary::State final : KafkaCanaryListener {
  explicit State(KafkaCanaryOptions its) : options(std::move(its)), ledger(options.lost_after) {}

  void run();
  KafkaCanarySaid said();
  void stop();
  void use_tokens(std::function<Result<Secret>()> read);
  void use_brokers(std::vector<std::string> latest);

  void on_acknowledged(std::uint64_t number) override;
  void on_failed(std::uint64_t number) override;
  void on_received(std::string_view payload, std::int32_t partition, std::int64_t offset) override;
  void on_complaint(std::string text) override;
  void on_login_failed() override;
  void on_denied() override;

  const KafkaCanaryOptions options;

 private:
  std::unique_ptr<KafkaCanaryClient> open();
  bool have_brokers_moved();
  Result<void> renew_token();
  void back_off();
  void produce_and_consume(KafkaCanaryClient& client, std::int32_t partitions);
  void send(KafkaCanaryClient& client, std::int32_t partitions);
  void judge();
  void set_problem(const Error& error);
  bool wait_before_retry();

  // Only the canary's own thread.
  const std::string run_id = random_name();
  std::map<std::int32_t, std::int64_t> positions;
  bool idempotent = true;
  bool login_failed = false;
  bool login_rejected = false;  // until a broker answers a request
  std::string last_error, login_error;
  bool was_locked_out = false;  // since it last consumed
  Backoff logins;
  Secret token, previous_token;  // a broker's error may repeat them

  std::mutex mutex;
  std::condition_variable stopping;
  bool stopped = false;
  std::function<Result<Secret>()> read_token;
  std::vector<std::string> brokers;
  bool brokers_moved = false;  // all of them, since the client was opened
  KafkaCanaryLedger ledger;
  std::uint64_t errors = 0;
  bool is_denied = false;    // the last message was, for lack of a permission or a topic
  std::int32_t serving = 0;  // partitions
  std::string problem = "starting";
  std::string complaint;  // the last one since a message came
};

void KafkaCanary::State::run() {
  std::unique_ptr<KafkaCanaryClient> client;
  do {
    // librdkafka would repeat a failed login every two seconds.
    if (login_failed) {
      client.reset();
      back_off();
    }
    if (!logins.check(now())) continue;
    if (const auto renewed = renew_token(); !renewed) {
      set_problem(renewed.error());
      client.reset();
      continue;
    }
    if (!client || client->broken() || have_brokers_moved()) {
      client.reset();
      client = open();
      if (!client) continue;
    }
    if (const auto given = client->set_token(token); !given) {
      set_problem(given.error());
      continue;
    }
    const auto partitions = client->find_topic(kPatience);
    if (!partitions) {
      set_problem(partitions.error());
      continue;
    }
    login_rejected = false;
    const auto begun = client->begin(*partitions, positions, kPatience);
    if (!begun) {
      set_problem(begun.error());
      client.reset();  // it may have begun with some partitions
      continue;
    }
    produce_and_consume(*client, *partitions);
    idempotent = idempotent && client->may_be_idempotent();
    client.reset();
  } while (wait_before_retry());
}

std::unique_ptr<KafkaCanaryClient> KafkaCanary::State::open() {
  auto current = options;
  {
    const std::lock_guard lock(mutex);
    brokers_moved = false;
    if (!brokers.empty()) current.brokers = fmt::format("{}", fmt::join(brokers, ","));
  }
  auto client = KafkaCanaryClient::make(current, idempotent, *this);
  if (client) return std::move(*client);
  set_problem(client.error());
  return nullptr;
}

bool KafkaCanary::State::have_brokers_moved() {
  const std::lock_guard lock(mutex);
  return brokers_moved;
}

void KafkaCanary::State::use_brokers(std::vector<std::string> latest) {
  if (latest.empty()) return;
  const std::lock_guard lock(mutex);
  brokers_moved = brokers_moved || std::ranges::find_first_of(latest, brokers) == latest.end();
  brokers = std::move(latest);
}

Result<void> KafkaCanary::State::renew_token() {
  std::unique_lock lock(mutex);
  const auto read = read_token;
  lock.unlock();
  if (!read) return {};
  auto latest = read();
  if (!latest) return std::unexpected(latest.error());
  if (*latest != token) previous_token = std::exchange(token, std::move(*latest));
  return {};
}

void KafkaCanary::State::back_off() {
  login_failed = false;
  was_locked_out = true;
  // After a rejected certificate, no login was attempted.
  const bool is_certificate = login_error.contains("certificate") || login_error.contains("unknown ca");
  const Error error(ErrorKind::rejected, is_certificate ? login_error : "the login failed");
  logins.failed(error, now());
  set_problem(error);
}

void KafkaCanary::State::produce_and_consume(KafkaCanaryClient& client, std::int32_t partitions) {
  {
    const std::lock_guard lock(mutex);
    serving = partitions;
    ledger.forget_unacknowledged();
    if (std::exchange(was_locked_out, false)) ledger.restart_waiting(now());
    problem.clear();
  }
  const Nanoseconds interval = std::max(options.interval, kShortestInterval);
  SteadyTime next = now();
  SteadyTime next_token = now() + kTokenCheck;
  // The producer's session can outlast the consumer's. Messages that it sent then would count as lost.
  while (!client.broken() && !login_failed) {
    {
      const std::lock_guard lock(mutex);
      if (stopped || brokers_moved) break;
    }
    if (now() >= next_token) {
      next_token = now() + kTokenCheck;
      auto renewed = renew_token();
      if (renewed) renewed = client.set_token(token);
      if (!renewed) {
        set_problem(renewed.error());
        was_locked_out = true;
        break;
      }
    }
    if (now() >= next) {
      send(client, partitions);
      next += interval;
      if (next < now()) next = now();  // what was missed stays missed
    }
    client.serve(std::clamp(next - now(), Nanoseconds(std::chrono::milliseconds(1)), kServe));
    judge();
  }
  const std::lock_guard lock(mutex);
  serving = 0;
}

void KafkaCanary::State::send(KafkaCanaryClient& client, std::int32_t partitions) {
  std::uint64_t number = 0;
  {
    const std::lock_guard lock(mutex);
    number = ledger.send(now(), partitions);
  }
  const auto partition = static_cast<std::int32_t>(number % static_cast<std::uint64_t>(partitions));
  const auto produced = client.produce(partition, fmt::format("{} {}", run_id, number), number);
  if (produced) return;
  on_failed(number);
  on_complaint(produced.error().message());
}

void KafkaCanary::State::judge() {
  const std::lock_guard lock(mutex);
  ledger.judge(now());
}

void KafkaCanary::State::on_acknowledged(std::uint64_t number) {
  const std::lock_guard lock(mutex);
  ledger.acknowledge(number, now());
  is_denied = false;
}

void KafkaCanary::State::on_denied() {
  const std::lock_guard lock(mutex);
  is_denied = true;
  ledger.forget_unacknowledged();
}

void KafkaCanary::State::on_failed(std::uint64_t number) {
  const std::lock_guard lock(mutex);
  ledger.fail(number);
}

void KafkaCanary::State::on_received(std::string_view payload, std::int32_t partition, std::int64_t offset) {
  const SteadyTime received = now();
  positions[partition] = offset + 1;
  const auto fields = split(payload, ' ');
  if (fields.size() != 2 || fields[0] != run_id) return;
  const auto number = parse_uint64(fields[1]);
  if (!number) return;
  logins.succeeded();
  const std::lock_guard lock(mutex);
  ledger.receive(*number, partition, received);
  problem.clear();
  complaint.clear();
}

void KafkaCanary::State::on_complaint(std::string text) {
  text = mask_secrets(text, std::vector{options.security.password, token, previous_token}, text.size());
  const std::string flaw = kafka_canary_login_flaw(options.security);
  if (text.contains("Authentication failure") && !flaw.empty()) text += "; " + flaw;
  const std::lock_guard lock(mutex);
  ++errors;
  last_error = std::move(text);
  // The errors that follow a failed login, also those of the next attempt, only say that connections are
  // down.
  if (login_rejected) return;
  // Newer versions of librdkafka follow each connection error with this summary, which lacks the reason.
  if (complaint.empty() || !last_error.contains("brokers are down")) complaint = last_error;
}

void KafkaCanary::State::on_login_failed() {
  login_failed = login_rejected = true;
  login_error = last_error;
  const std::lock_guard lock(mutex);
  complaint = last_error;
}

void KafkaCanary::State::set_problem(const Error& error) {
  const std::lock_guard lock(mutex);
  problem = error.message();
}

/// Whether to go on.
bool KafkaCanary::State::wait_before_retry() {
  std::unique_lock lock(mutex);
  return !stopping.wait_for(lock, kBeforeRetry, [this] { return stopped; });
}

void KafkaCanary::State::stop() {
  const std::lock_guard lock(mutex);
  stopped = true;
  stopping.notify_all();
}

void KafkaCanary::State::use_tokens(std::function<Result<Secret>()> read) {
  const std::lock_guard lock(mutex);
  read_token = std::move(read);
}

KafkaCanarySaid KafkaCanary::State::said() {
  const std::lock_guard lock(mutex);
  const SteadyTime at = now();
  std::string words = problem;
  if (!complaint.empty()) words += (words.empty() ? "" : ": ") + complaint;
  return {.counts = ledger.counts(),
          .errors = errors,
          .waiting = ledger.waiting(),
          .latency = ledger.latency(at),
          .latency_max = ledger.longest_latency(at),
          .partitions = static_cast<std::uint32_t>(serving),
          .problem = std::move(words),
          .unacknowledged_since = is_denied ? std::nullopt : ledger.unacknowledged_since(),
          .last_acknowledged = is_denied ? std::nullopt : ledger.last_acknowledged()};
}

KafkaCanary::KafkaCanary(KafkaCanaryOptions options) : state_(std::make_shared<State>(std::move(options))) {}

KafkaCanary::~KafkaCanary() {
  stop();
}

void KafkaCanary::use_tokens(std::function<Result<Secret>()> read) {
  state_->use_tokens(std::move(read));
}

void KafkaCanary::use_brokers(std::vector<std::string> brokers) {
  state_->use_brokers(std::move(brokers));
}

void KafkaCanary::start() {
  // It owns what it works on: the canary can go while librdkafka takes its time.
  threads().start([state = state_] { state->run(); });
}

void KafkaCanary::stop() {
  state_->stop();
}

KafkaCanarySaid KafkaCanary::said() const {
  return state_->said();
}

bool wait_for_kafka_canaries(Nanoseconds patience) {
  return threads().ended(patience);
}

}  // namespace qw::probes
