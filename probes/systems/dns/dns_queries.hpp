#pragma once
#include <string>
#include <vector>

#include "probes/probe.hpp"

namespace qw::probes {

struct NameServer {
  net::HostPort address;
  bool authoritative = false;
};

/// The answer of each server for `name`, in the order of `servers`. With `compare`, authoritative servers are
/// queried again if the answers differ, to reveal weighted records and the SOA serials.
Task<std::vector<Result<NameAnswer>>> query_name(const ProbeContext& context,
                                                 const std::vector<NameServer>& servers, std::string name,
                                                 bool compare, SteadyTime deadline);

NameRecord address_record(const asio::ip::address& address);

}  // namespace qw::probes
