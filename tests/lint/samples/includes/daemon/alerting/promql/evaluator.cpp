#include "daemon/core/model/round.hpp"
#include "daemon/core/model/facts.hpp"  // BAD
