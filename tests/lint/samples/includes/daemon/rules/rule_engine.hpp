#include "daemon/model/round.hpp"
#include "daemon/model/gaps.hpp"  // BAD
#include <boost/url.hpp>  // BAD
