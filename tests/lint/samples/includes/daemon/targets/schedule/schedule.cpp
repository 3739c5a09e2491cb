#include <boost/asio/steady_timer.hpp>
#include "probes/target.hpp"
#include "daemon/core/series/store.hpp"
#include "daemon/core/net/stream.hpp"  // BAD
