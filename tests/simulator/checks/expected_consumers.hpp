#pragma once
#include "tests/simulator/checks/expectations.hpp"

/// docs/consumers.md: a consumer pages only if it is expected to run.
namespace qw::sim {

/// The seconds from which a consumer is expected. Probes only sample its activity, so the bounds differ.
struct Expected {
  int possibly = kNever;   ///< an earlier page is wrong
  int certainly = kNever;  ///< a page is due after 15 minutes without progress
  int connected =
      kNever;  ///< it is declared or has stayed connected, so a page is due 5 minutes after its members left
};

Expected when_expected(const Run& run, Index cluster, Index consumer);

/// Whether the consumer has been without members or without progress for long enough to page at this time.
bool is_overdue(const Run& run, Index cluster, Index consumer, int at);

}  // namespace qw::sim
