#pragma once
#include <string>
#include <vector>

#include "config/addresses.hpp"
#include "daemon/core/net/resolver.hpp"
#include "daemon/targets/discovery/file_list.hpp"

namespace qw::members {

/// The names of one list that DNS is asked for, from look to look. A value, as FileList is.
class NameList {
 public:
  explicit NameList(const config::AddressSources& sources);

  /// Whether it is time to ask, or has never been asked.
  bool due(SteadyTime now) const { return !names_.empty() && now >= next_; }
  /// Asks for all names at the same time, by `deadline`. A name without an answer keeps what it gave last.
  static Task<NameList> look(NameList list, net::Resolver& resolver, SteadyTime now, SteadyTime deadline);
  /// What the last look found, and the dropped addresses that are kept.
  Look found() const;
  std::size_t dropped_count() const { return dropped_.size(); }
  /// Forgets the addresses that DNS no longer lists, except the `count` that it dropped last.
  void keep_dropped(std::size_t count);

 private:
  struct Name {
    std::string text;
    std::vector<std::string> addresses;  ///< the last good ones
    std::string problem;                 ///< why there are no newer ones
  };

  std::vector<Name> names_;
  std::vector<std::string> dropped_;  ///< the latest first
  config::AddressRule rule_;
  Nanoseconds refresh_;
  SteadyTime next_ = SteadyTime::min();
};

}  // namespace qw::members
