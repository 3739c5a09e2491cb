#pragma once
#include <functional>
#include <optional>
#include <string>

#include "daemon/core/async/task.hpp"
#include "probes/common/connections/backoff.hpp"

namespace qw::probes {

/// Chooses between TLS and plain text for a database server whose target has no `tls` key. TLS comes first.
/// If only plain text works, later connections stay with it, because servers log failed handshakes and MySQL
/// blocks a host that causes too many. All connections to one server share one object.
class TlsPreference {
 public:
  /// How long plain text is used before TLS gets another attempt, in case its failure was temporary.
  static constexpr Nanoseconds kPlainTextPeriod = std::chrono::hours(1);

  struct Outcome {
    Result<void> result;
    bool depends_on_tls = false;  ///< the attempt failed, and might succeed with the other choice
  };
  /// With `prefers_tls`, an attempt uses TLS if the server offers it.
  using Attempt = std::function<Task<Outcome>(bool prefers_tls)>;

  /// `retries` spaces out the attempts with TLS while neither choice works.
  TlsPreference(const Clock& clock, std::string member, Backoff::Policy retries);

  /// Makes at most one attempt of each kind. If the server rejects both, the error has both reasons.
  Task<Result<void>> connect(Attempt attempt);

 private:
  bool is_tls_due() const;
  void note_tls(const Outcome& outcome);
  void note_plain_text(const Outcome& outcome);
  Result<void> with_tls_failure(const Outcome& plain_text) const;

  const Clock& clock_;
  std::string member_;
  Backoff tls_retries_;
  std::optional<Error> tls_failure_;  ///< the last one, until TLS works
  unsigned stalls_ = 0;               ///< handshakes that have timed out since TLS last worked
  SteadyTime plain_text_until_ = SteadyTime::min();
  bool has_logged_ = false;
};

/// The error for a handshake that timed out after the server had agreed to TLS. `is_optional` says that the
/// target has no `tls` key.
Error stalled_handshake(bool is_optional);

}  // namespace qw::probes
