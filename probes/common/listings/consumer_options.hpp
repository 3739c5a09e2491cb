#pragma once
#include "config/fields.hpp"
#include "daemon/core/base/name_filter.hpp"
#include "daemon/core/model/consumer_facts.hpp"

namespace qw::probes {

/// Declares the mapping `key` with `include` and `exclude`, and reads it.
NameFilter read_name_filter(config::Fields& fields, std::string_view key, std::string_view doc);

/// The keys of every system with queues.
struct QueueOptions {
  ConsumerDetail detail;
  NameFilter worked;           ///< matches all names except those of `parked`
  bool parked_is_set = false;  ///< false: `parked` has its default, which is a guess
};
/// `parked` is the default of that key.
QueueOptions read_queue_options(config::Fields& fields, std::vector<std::string> parked = {});

}  // namespace qw::probes
