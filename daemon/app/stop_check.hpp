#pragma once
#include "daemon/app/routes.hpp"

namespace qw {

/// /api/v1/ok-to-stop. Waits for probe rounds that began after the request.
Task<net::ServerReply> ok_to_stop_reply(Responders& by, net::ServerRequest request);

}  // namespace qw
