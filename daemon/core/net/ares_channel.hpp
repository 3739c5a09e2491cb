#pragma once
#include <array>
#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/ip/address.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "daemon/core/base/error.hpp"
#include "daemon/core/base/time.hpp"
#include "daemon/core/net/srv_reply.hpp"

namespace qw::net {

/// c-ares on the loop: its sockets are waited for by Asio, its time-outs by a timer. c-ares reads resolv.conf
/// once; here the file is read again when it has changed. Knows nothing of caches or waiters.
class AresChannel {
 public:
  template <class Value>
  struct Answer {
    Answer() = default;
    Value value;
    Nanoseconds ttl{};
  };
  using Addresses = std::vector<boost::asio::ip::address>;
  using Services = std::vector<Service>;
  /// Called once a look-up, possibly before look_up() returns. Errors: unreachable ("no such host", "no such
  /// service") is the servers' word; timeout, protocol and internal say that there is none; canceled: the
  /// channel goes.
  template <class Value>
  using Done = std::function<void(Result<Answer<Value>>)>;

  struct Options {
    Options() = default;
    std::string servers;  ///< as for Resolver::Options
    Nanoseconds try_timeout = std::chrono::seconds(1);
    unsigned tries = 2;
    std::string settings = "/etc/resolv.conf";
    Nanoseconds look_again = std::chrono::seconds(2);  ///< between two looks whether `settings` has changed
  };
  /// A machine without any usable server setting fails each look-up, not the start.
  AresChannel(boost::asio::any_io_executor executor, Options options);
  ~AresChannel();
  AresChannel(const AresChannel&) = delete;
  AresChannel& operator=(const AresChannel&) = delete;

  /// With the search domains of the machine. One whose servers fail hides no name that is there as it stands.
  void look_up(const std::string& name, Done<Addresses> done);
  /// SRV records. The name is taken as it is: no search domain is tried.
  void look_up(const std::string& name, Done<Services> done);
  std::size_t in_flight() const;

 private:
  struct Impl;
  /// What becomes another when a file is written or replaced; all zero: it is not there.
  using Stamp = std::array<std::int64_t, 4>;
  static Stamp stamp_of(const std::string& file);
  void renew();

  boost::asio::any_io_executor executor_;
  Options options_;
  Stamp stamp_{};
  SteadyTime looked_;
  std::shared_ptr<Impl> impl_;
  std::vector<std::shared_ptr<Impl>> retired_;  ///< of earlier settings, with look-ups under way
};

}  // namespace qw::net
