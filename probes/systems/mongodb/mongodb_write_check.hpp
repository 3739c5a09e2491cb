#pragma once
#include <memory>
#include <optional>
#include <utility>

#include "probes/common/service/check_result.hpp"
#include "probes/systems/mongodb/mongodb_connection.hpp"

namespace qw::probes {

/// The write check's connection to one primary or router.
class MongoWriter {
 public:
  MongoWriter(MongoConnection connection, MongoAccount account, const Clock& clock)
      : connection_(std::move(connection)), account_(std::move(account)), clock_(clock) {}

  static Task<CheckResult> write(std::shared_ptr<MongoWriter> self, SteadyTime deadline);

 private:
  Task<CheckResult> write_once(SteadyTime deadline);

  MongoConnection connection_;
  MongoAccount account_;
  const Clock& clock_;
  /// The server logs each denied request, so a check that is not set up is retried less often.
  std::optional<CheckResult> not_set_up_;
  SteadyTime retry_at_;
};

}  // namespace qw::probes
