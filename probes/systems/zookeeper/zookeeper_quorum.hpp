#pragma once
#include <map>
#include <string>

#include "daemon/core/model/facts.hpp"
#include "probes/systems/zookeeper/wire/zookeeper_words.hpp"

namespace qw::probes {

/// The voters of an ensemble. Only `conf` shows groups, weights, and followers that have lost their vote.
class ZookeeperQuorum {
 public:
  /// Whether the member's `conf` has been read since that time.
  bool is_read(const std::string& member, SteadyTime since) const {
    return members_.contains(member) && members_.at(member).read >= since;
  }
  void observe(const std::string& member, std::string_view conf, SteadyTime read) {
    members_[member] = {wire::parse_zookeeper_ensemble(conf), read};
  }
  void add_requirements(const std::string& leader, Facts& into) const;
  /// Whether the leader's configuration omits the member. A removed server keeps running as a follower.
  bool is_removed(const std::string& member, const std::string& leader) const;
  /// Reports the voters that are not among the target's `listed` members, and returns their number.
  std::size_t report_unlisted(const std::string& leader, std::size_t listed, Facts& into) const;

 private:
  struct Member {
    wire::ZookeeperEnsemble ensemble;
    SteadyTime read;
  };
  std::map<std::string, Member> members_;
};

}  // namespace qw::probes
