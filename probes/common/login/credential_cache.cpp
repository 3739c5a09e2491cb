#include "probes/common/login/credential_cache.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "daemon/core/base/backoff.hpp"

namespace qw::probes {
namespace {

constexpr Nanoseconds kShortestRenewalPause = std::chrono::seconds(1);
constexpr Nanoseconds kLongestRetryPause = std::chrono::minutes(1);
/// Another process may rotate the keys in a file.
constexpr Nanoseconds kRereadStaticKeys = std::chrono::minutes(1);
constexpr Nanoseconds kLongestLifetime = std::chrono::hours(24);
/// Identity providers limit how many tokens they issue, and a new token does not fix a missing permission.
constexpr Nanoseconds kRenewRejectedAfter = std::chrono::minutes(5);

}  // namespace

void CredentialCache::succeeded(Credentials credentials, SteadyTime requested) {
  auto& lifetime = credentials.lifetime;
  if (lifetime) lifetime = std::min(*lifetime, kLongestLifetime);
  // Renewing at half the lifetime leaves the other half for retries.
  renew_at_ = requested + (lifetime ? std::max(*lifetime / 2, kShortestRenewalPause) : kRereadStaticKeys);
  obtained_ = requested;
  credentials_ = std::move(credentials);
  error_.reset();
  pause_ = {};
}

void CredentialCache::failed(Error error, SteadyTime now) {
  pause_ = doubled(pause_, kShortestRenewalPause, kLongestRetryPause);
  renew_at_ = now + pause_;
  error_ = std::move(error);
}

void CredentialCache::rejected() {
  if (!error_) renew_at_ = std::min(renew_at_, obtained_ + kRenewRejectedAfter);
}

const Credentials* CredentialCache::usable(SteadyTime now) const {
  if (!credentials_) return nullptr;
  const auto& lifetime = credentials_->lifetime;
  return !lifetime || now < obtained_ + *lifetime / 10 * 9 ? &*credentials_ : nullptr;
}

}  // namespace qw::probes
