#include "probes/common/connections/tls_preference.hpp"

#include <fmt/format.h>

#include <utility>

#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/log.hpp"

namespace qw::probes {
namespace {

/// One timeout may be packet loss. Repeated ones occur on a path that drops the large packets of a handshake.
constexpr unsigned kStallsBeforePlainText = 2;

}  // namespace

TlsPreference::TlsPreference(const Clock& clock, std::string member, Backoff::Policy retries)
    : clock_(clock), member_(std::move(member)), tls_retries_(retries) {}

Task<Result<void>> TlsPreference::connect(Attempt attempt) {
  std::optional<Outcome> plain_text;
  if (!is_tls_due()) {
    plain_text = co_await attempt(false);
    note_plain_text(*plain_text);
    if (!plain_text->depends_on_tls || !is_tls_due()) co_return with_tls_failure(*plain_text);
  }

  const auto tls = co_await attempt(true);
  note_tls(tls);
  // A timeout leaves no time for another attempt.
  if (!tls.depends_on_tls || tls.result.error().kind() == ErrorKind::timeout) co_return tls.result;

  if (!plain_text) {
    plain_text = co_await attempt(false);
    note_plain_text(*plain_text);
  }
  co_return with_tls_failure(*plain_text);
}

bool TlsPreference::is_tls_due() const {
  const auto now = clock_.steady();
  return now >= plain_text_until_ && tls_retries_.check(now).has_value();
}

void TlsPreference::note_tls(const Outcome& outcome) {
  if (outcome.result) {
    tls_retries_.succeeded();
    tls_failure_.reset();
    stalls_ = 0;
    has_logged_ = false;
  }
  if (!outcome.depends_on_tls) return;

  const auto& error = outcome.result.error();
  tls_failure_ = error;
  tls_retries_.failed(error, clock_.steady());
  if (error.kind() == ErrorKind::timeout && ++stalls_ >= kStallsBeforePlainText)
    plain_text_until_ = clock_.steady() + kPlainTextPeriod;
}

void TlsPreference::note_plain_text(const Outcome& outcome) {
  if (!outcome.result) {
    // A server that was down may return with other settings.
    if (outcome.depends_on_tls || outcome.result.error().kind() != ErrorKind::rejected)
      plain_text_until_ = SteadyTime::min();
    return;
  }

  // A successful login resets MySQL's count of failed handshakes.
  tls_retries_.succeeded();
  if (const auto now = clock_.steady(); now >= plain_text_until_) plain_text_until_ = now + kPlainTextPeriod;
  if (tls_failure_ && !std::exchange(has_logged_, true)) {
    log::info("connecting without TLS, because the attempt with TLS failed",
              {{"member", member_}, {"reason", tls_failure_->message()}});
  }
}

Result<void> TlsPreference::with_tls_failure(const Outcome& plain_text) const {
  if (!plain_text.depends_on_tls || !tls_failure_) return plain_text.result;
  const auto& error = plain_text.result.error();
  return std::unexpected(
      error.reworded(fmt::format("with TLS: {}; without TLS: {}", tls_failure_->message(), error.message())));
}

Error stalled_handshake(bool is_optional) {
  return Error(
             ErrorKind::timeout,
             fmt::format("the server accepted TLS, but the handshake timed out: check the MTU of the path{}",
                         is_optional ? ", or set 'tls: false' to connect without encryption" : ""),
             codes::kTlsStalled)
      .at(ErrorStep::tls);
}

}  // namespace qw::probes
