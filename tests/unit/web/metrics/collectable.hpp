#pragma once
#include <prometheus/collectable.h>
#include <vector>
#include "daemon/core/series/store.hpp"

namespace qw::exporting {

/// The store seen through prometheus-cpp, sample by sample; the slow twin that tests hold write_page()
/// against.
class StoreCollectable final : public prometheus::Collectable {
 public:
  explicit StoreCollectable(store::SnapshotPtr snapshot) : snapshot_(std::move(snapshot)) {}
  std::vector<prometheus::MetricFamily> Collect() const override;

 private:
  store::SnapshotPtr snapshot_;
};

}  // namespace qw::exporting
