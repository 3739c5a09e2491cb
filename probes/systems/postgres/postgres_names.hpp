#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/core/net/address.hpp"

namespace qw::probes {

/// What the configured members are called by others. A standby names its sender by the host and port that it
/// was given; a sender knows of its receivers only from which address they came.
class PostgresNames {
 public:
  explicit PostgresNames(const std::vector<net::HostPort>& members);

  /// The member was reached at this address.
  void learn(std::string_view member, std::string_view peer);
  /// The member receives from there: its replication may have a network of its own.
  void learn_receiver(std::string_view member, std::string_view address);
  /// The member that is meant; nothing when none is.
  std::optional<std::string> sender(std::string_view host, std::uint16_t port) const;
  /// Whether what comes from this address may be the member's.
  bool is_at(std::string_view member, std::string_view address) const;

 private:
  struct Known {
    std::string name;
    net::HostPort configured;
    std::string peer;
    std::string receives_at;
  };
  std::vector<Known> known_;
};

}  // namespace qw::probes
