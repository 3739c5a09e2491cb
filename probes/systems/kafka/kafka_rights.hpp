#pragma once
#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "daemon/core/model/facts.hpp"

namespace qw::probes {

/// Tracks the ACLs that the user lacks, and reports one warning for each kind.
class KafkaRights {
 public:
  enum class Right : std::uint8_t {
    read_topic,        ///< Read on a topic
    describe_configs,  ///< DescribeConfigs on a topic
    describe_group,    ///< Describe on a group
    describe_members,  ///< Describe on each topic that a group reads
  };

  void begin_round() { ++round_; }
  /// `name` is the unsanitized name of a topic or group.
  void refused(Right right, std::string_view name);
  void granted(Right right, std::string_view name);
  /// Whether the last refusal is too recent for a retry.
  bool is_refused(Right right, std::string_view name) const;
  void add_warnings(Facts& into);

 private:
  static constexpr std::size_t kRights = 4;
  using Rounds = std::map<std::string, std::uint64_t, std::less<>>;  ///< by name, when it was last refused

  std::uint64_t round_ = 0;
  std::array<Rounds, kRights> refused_;
};

}  // namespace qw::probes
