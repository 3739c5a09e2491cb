#pragma once
#include <memory>
#include <utility>

#include "probes/common/service/check_result.hpp"
#include "probes/systems/mongodb/mongodb_connection.hpp"

namespace qw::probes {

/// The write check's connection to one primary or router.
class MongoWriter {
 public:
  MongoWriter(MongoConnection connection, MongoAccount account)
      : connection_(std::move(connection)), account_(std::move(account)) {}

  static Task<CheckResult> write(std::shared_ptr<MongoWriter> self, SteadyTime deadline);

 private:
  Task<CheckResult> write_once(SteadyTime deadline);

  MongoConnection connection_;
  MongoAccount account_;
};

}  // namespace qw::probes
