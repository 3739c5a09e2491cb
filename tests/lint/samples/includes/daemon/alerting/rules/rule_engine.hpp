#include "daemon/core/model/round.hpp"
#include "daemon/core/model/gaps.hpp"  // BAD
#include <boost/url.hpp>  // BAD
