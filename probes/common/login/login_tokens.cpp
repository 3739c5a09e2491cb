#include "probes/common/login/login_tokens.hpp"

#include <fmt/format.h>

#include <chrono>
#include <mutex>
#include <stdexcept>
#include <utility>

#include "daemon/core/async/condition_variable.hpp"
#include "daemon/core/base/log.hpp"

namespace qw::probes {
namespace {

constexpr Nanoseconds kCredentialsTimeout = std::chrono::seconds(10);

/// An exception that leaves the event loop is reported as a bug and stops the daemon.
void rethrow_renewal_bug(std::string_view task, const std::string& what) {
  throw std::logic_error(fmt::format("{}: {}", task, what));
}

}  // namespace

/// What other threads read. The loop takes the mutex only to change the cache.
struct LoginTokens::Shared {
  Shared(std::string its_what, Sign its_sign) : what(std::move(its_what)), sign(std::move(its_sign)) {}

  Result<Secret> token(const net::HostPort& member, SteadyTime now, WallTime wall) const {
    if (const auto* const credentials = cache.usable(now)) return sign(*credentials, member, wall);
    // The step and the code of the cause are not passed on, because they describe another server.
    const auto cause = cache.error() ? cache.error()->message() : "the request is still in progress";
    return fail_at(ErrorStep::login,
                   Error(ErrorKind::credentials, fmt::format("cannot obtain {}: {}", what, cause)));
  }

  const std::string what;
  const Sign sign;
  std::mutex mutex;
  CredentialCache cache;
};

/// What the background task owns. It outlives LoginTokens until the cancellation arrives.
struct LoginTokens::Renewal {
  Renewal(const ProbeContext& context, Fetch its_fetch, std::shared_ptr<Shared> its_shared)
      : clock(context.clock),
        target(context.target),
        fetch(std::move(its_fetch)),
        shared(std::move(its_shared)) {}

  void store(Result<Credentials> credentials, SteadyTime requested) {
    if (credentials && credentials->lifetime && *credentials->lifetime <= Nanoseconds{})
      credentials = fail(ErrorKind::credentials, "expired on arrival: check this host's clock");
    const bool was_failing = shared->cache.error().has_value();
    if (credentials && was_failing) {
      log::info("credential renewal succeeds again", {{"system", target.system}, {"target", target.name}});
    } else if (!credentials && !was_failing) {
      log::warning(
          "credential renewal failed",
          {{"system", target.system}, {"target", target.name}, {"reason", credentials.error().message()}});
    }
    const std::lock_guard lock(shared->mutex);
    credentials ? shared->cache.succeeded(std::move(*credentials), requested)
                : shared->cache.failed(credentials.error(), clock.steady());
  }

  const Clock& clock;
  TargetId target;
  Fetch fetch;
  std::shared_ptr<Shared> shared;
  async::ConditionVariable changed;
  bool stopped = false;
};

LoginTokens::LoginTokens(const ProbeContext& context, std::string what, Fetch fetch, Sign sign)
    : executor_(context.net.executor()),
      renewal_(std::make_shared<Renewal>(context, std::move(fetch),
                                         std::make_shared<Shared>(std::move(what), std::move(sign)))) {}

LoginTokens::~LoginTokens() {
  renewal_->stopped = true;
  if (tasks_) tasks_->cancel();
}

Task<void> LoginTokens::keep_renewing(std::shared_ptr<Renewal> renewal) {
  while (!renewal->stopped) {
    const SteadyTime now = renewal->clock.steady(), due = renewal->shared->cache.renew_at();
    if (now < due) {
      co_await renewal->changed.wait_until(due);
      continue;
    }
    auto credentials = co_await renewal->fetch(now + kCredentialsTimeout);
    if (renewal->stopped) co_return;
    renewal->store(std::move(credentials), now);
    renewal->changed.notify_all();
  }
}

Task<Result<Secret>> LoginTokens::get(net::HostPort member, SteadyTime deadline) {
  if (!tasks_) {
    tasks_.emplace(executor_, rethrow_renewal_bug);
    tasks_->spawn("credential renewal", keep_renewing(renewal_));
  }
  const Clock& clock = renewal_->clock;
  const Shared& shared = *renewal_->shared;
  while (shared.cache.usable(clock.steady()) == nullptr && !shared.cache.error() &&
         clock.steady() < deadline) {
    const bool awake = co_await renewal_->changed.wait_until(deadline);
    if (!awake) co_return fail(ErrorKind::canceled, "canceled");
  }
  co_return shared.token(member, clock.steady(), clock.wall());
}

void LoginTokens::rejected() {
  const std::lock_guard lock(renewal_->shared->mutex);
  renewal_->shared->cache.rejected();
  renewal_->changed.notify_all();
}

std::function<Result<Secret>()> LoginTokens::reader() const {
  return [shared = renewal_->shared] {
    const SystemClock clock;
    const std::lock_guard lock(shared->mutex);
    // A signed token then changes once a minute, however often it is read.
    return shared->token({}, clock.steady(), std::chrono::floor<std::chrono::minutes>(clock.wall()));
  };
}

}  // namespace qw::probes
