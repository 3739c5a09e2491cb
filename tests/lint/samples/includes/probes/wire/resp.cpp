#include <hiredis/hiredis.h>
#include <boost/json.hpp>
#include "daemon/core/base/error.hpp"
#include "daemon/core/net/stream.hpp"  // BAD
