#pragma once
#include <memory>
#include <utility>

#include "probes/common/service/check_result.hpp"
#include "probes/systems/mongodb/mongodb_connection.hpp"

namespace qw::probes {

/// The write check's connection to one primary or router. It appends a no-op to the oplog, which change
/// streams do not show. Without an oplog or without that privilege, it updates one document instead.
class MongoWriter {
 public:
  MongoWriter(MongoConnection connection, MongoAccount account)
      : connection_(std::move(connection)), account_(std::move(account)) {}

  static Task<CheckResult> write(std::shared_ptr<MongoWriter> self, SteadyTime deadline);

 private:
  Task<CheckResult> write_once(SteadyTime deadline);

  MongoConnection connection_;
  MongoAccount account_;
  bool appends_note_ = true;
};

}  // namespace qw::probes
