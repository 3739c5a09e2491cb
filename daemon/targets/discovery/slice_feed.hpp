#pragma once
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "daemon/targets/discovery/pod_api.hpp"
#include "daemon/targets/discovery/slice_list.hpp"
#include "daemon/targets/discovery/watch.hpp"

namespace qw::members {

/// Answers the SRV names of a Service that is too large for DNS, from the EndpointSlice that lists this node
/// and the next slice by name. The slices thus form a ring. Polling keeps the API server's load constant,
/// whereas a watch would send a whole slice to 200 daemons for each Pod that changes.
class SliceFeed {
 public:
  /// `service` is NAME.NAMESPACE. The resolver in `tools` must not be used after this object is destroyed.
  SliceFeed(Tools tools, const std::string& service, bool reads_all);
  SliceFeed(const SliceFeed&) = delete;
  SliceFeed& operator=(const SliceFeed&) = delete;

  /// After a failure, the known endpoints stay.
  Task<void> poll();
  /// Repeats poll() until it is cancelled.
  Task<void> run();
  Standing standing() const;

 private:
  std::optional<Result<std::vector<net::Service>>> answer(std::string_view name) const;
  Task<ApiResult<SliceList>> read();
  Task<ApiResult<SliceList>> read_own_slice(ApiClient& api);
  /// An empty `slice` selects all slices of the Service.
  Task<ApiResult<SliceList>> fetch(ApiClient& api, std::string slice, bool only_names = false);

  Tools tools_;
  std::string service_;
  bool reads_all_;
  config::PodSource source_;
  SliceList known_;
  std::optional<ApiFailure> failure_;
  std::set<std::string> slices_;
  SteadyTime next_listing_ = SteadyTime::min();
  std::string own_slice_;                ///< a guess until the search has found this node
  std::vector<std::string> candidates_;  ///< the slices that the search has yet to read
  bool has_searched_ = false;
};

}  // namespace qw::members
