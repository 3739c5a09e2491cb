#include "daemon/core/model/facts.hpp"
#include "daemon/core/async/task.hpp"  // BAD
#include <boost/asio/steady_timer.hpp>  // BAD
