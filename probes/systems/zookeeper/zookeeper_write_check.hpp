#pragma once
#include <memory>
#include <string>

#include "probes/common/connections/connector.hpp"
#include "probes/common/service/check_result.hpp"
#include "probes/systems/zookeeper/wire/zookeeper_session.hpp"

namespace qw::probes {

/// The write check's session with one server.
class ZookeeperWriter {
 public:
  ZookeeperWriter(Connector connector, std::string path)
      : connector_(std::move(connector)), path_(std::move(path)) {}
  static Task<CheckResult> write(std::shared_ptr<ZookeeperWriter> self, SteadyTime deadline);

 private:
  Task<Result<wire::zookeeper::Code>> write_node(SteadyTime deadline);
  Task<Result<std::string>> exchange(std::string request, SteadyTime deadline);

  Connector connector_;
  std::string path_;
  std::unique_ptr<net::Stream> stream_;
};

}  // namespace qw::probes
