#pragma once
#include <cstdint>
#include <string>

#include "probes/common/connections/access.hpp"
#include "probes/systems/mongodb/mongodb_connection.hpp"

namespace qw::probes {

inline constexpr std::uint16_t kMongoPort = 27017;

struct MongoOptions {
  Access access;
  MongoAccount account;
  std::string clock_profile = "default";
  bool write_check = false;
};

MongoOptions read_mongo_options(config::Fields& fields);

}  // namespace qw::probes
