#pragma once
#include "daemon/app/routes.hpp"

namespace qw {

/// /api/v1/ok-to-stop. Waits for probe rounds that began after the request.
Task<net::ServerReply> ok_to_stop_reply(Responders& by, net::ServerRequest request);

/// The same check for the hosts page, from the latest probe rounds and without other daemons. `searched` is a
/// further name that the page will check, or any other text. The result may be called on one worker.
Task<status::StopPredictor> stop_predictor(Responders& by, std::string searched);

}  // namespace qw
