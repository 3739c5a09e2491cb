#pragma once
#include <expected>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "config/pod_source.hpp"
#include "daemon/core/base/secret.hpp"
#include "daemon/core/net/http_client.hpp"
#include "daemon/core/net/stream.hpp"
#include "daemon/core/net/url.hpp"
#include "daemon/targets/discovery/failure.hpp"
#include "daemon/targets/discovery/tools.hpp"
#include "probes/wire/kubernetes_pods.hpp"

/// Requests to the Kubernetes API.
namespace qw::members {

struct ApiFailure {
  Failure failure;
  bool expired = false;       ///< HTTP 410: the resource version is too old, so the Pods must be listed again
  Nanoseconds retry_after{};  ///< the pause that the server requested
};
template <class T>
using ApiResult = std::expected<T, ApiFailure>;

/// The address of the API server and the credentials as they are now.
struct ApiLogin {
  net::Url url;
  std::shared_ptr<net::TlsContext> tls;
  Secret token;
};
/// Reads files, so it must not run on the loop.
ApiResult<ApiLogin> read_api_login(const config::PodSource& source);
/// The same on a worker. The arguments must outlive the task.
Task<ApiResult<ApiLogin>> log_in(const Tools& tools, const config::PodSource& source);

/// One connection to the API server. The arguments must outlive it.
class ApiClient {
 public:
  /// `permission` is what the account needs, for the error after HTTP 403.
  ApiClient(const asio::any_io_executor& executor, const Tools& tools, const config::PodSource& source,
            const ApiLogin& login, std::string_view permission);

  /// The body of a response with status 200.
  Task<ApiResult<std::string>> get(std::string path, std::string_view accept, SteadyTime deadline);
  ApiFailure failure(const Error& error) const;

 private:
  const config::PodSource& source_;
  const ApiLogin& login_;
  std::string_view permission_;
  net::Net net_;
  net::HttpClient http_;
};

struct PodList {
  std::vector<wire::KubernetesPod> pods;
  std::string resource_version;
};
/// All pages or nothing. The arguments must outlive the task.
Task<ApiResult<PodList>> list_pods(const Tools& tools, const config::PodSource& source, const ApiLogin& login,
                                   SteadyTime deadline);

struct WatchHandlers {
  std::function<void()> accepted;  ///< the server has answered with 200
  std::function<ApiResult<void>(const wire::PodEvent&)> event;
};
/// Returns when the server ends the watch, after a few minutes. The arguments must outlive the task.
Task<ApiResult<void>> watch_pods(const Tools& tools, const config::PodSource& source, const ApiLogin& login,
                                 std::string resource_version, const WatchHandlers& handlers);

ApiFailure too_many_pods(const config::PodSource& source);

}  // namespace qw::members
