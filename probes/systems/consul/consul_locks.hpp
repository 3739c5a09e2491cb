#pragma once
#include "probes/common/connections/http_member.hpp"
#include "probes/common/locks/locks.hpp"
#include "probes/systems/consul/wire/consul_reply.hpp"

namespace qw::probes {

/// Locks of Consul: keys that a session has acquired, and semaphores.
class ConsulLocks final : public LockStore {
 public:
  /// The session that held a key in the last poll. Its lock delay can be read only while it exists.
  struct Holder {
    std::string id;
    std::optional<wire::ConsulSession> session;
  };
  using Holders = std::map<std::string, Holder>;
  ConsulLocks(HttpMember& keeper, Holders& holders, std::vector<Warning>& warnings)
      : keeper_(keeper), holders_(holders), warnings_(warnings) {}

  Task<Result<Grant>> read(std::string name, SteadyTime deadline) override;
  Task<Result<void>> take_and_release(std::string name, SteadyTime deadline) override;

 private:
  struct KeyReply {
    wire::ConsulKey key;
    bool exists = false;
    RequestTimes times;
  };
  Task<Result<KeyReply>> read_key(std::string name, SteadyTime deadline);
  Task<Result<Grant>> read_semaphore(std::string name, KeyReply semaphore, SteadyTime deadline);
  Task<Result<std::optional<wire::ConsulSession>>> read_session(std::string id, SteadyTime deadline);
  Task<Result<std::string>> put(std::string path, std::string body, SteadyTime deadline);

  HttpMember& keeper_;
  Holders& holders_;
  std::vector<Warning>& warnings_;
};

}  // namespace qw::probes
