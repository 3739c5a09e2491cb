#pragma once
#include "daemon/core/net/http_client.hpp"
#include "probes/common/locks/locks.hpp"

namespace qw::probes {

/// Locks and elections of etcd: each candidate puts a key with its lease under NAME/, and the oldest holds.
class EtcdLocks final : public LockStore {
 public:
  /// Sends a body to a path of the keeper. Any status but 200 is an error.
  using Post = std::function<Task<Result<net::HttpReply>>(std::string, std::string, SteadyTime)>;
  EtcdLocks(std::string keeper, Post post) : keeper_(std::move(keeper)), post_(std::move(post)) {}

  Task<Result<Grant>> read(std::string name, SteadyTime deadline) override;
  Task<Result<void>> take_and_release(std::string name, SteadyTime deadline) override;

 private:
  Task<Result<Grant>> read_range(std::string range, SteadyTime deadline);

  std::string keeper_;
  Post post_;
};

}  // namespace qw::probes
