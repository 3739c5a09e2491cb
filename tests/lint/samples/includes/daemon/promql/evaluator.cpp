#include "daemon/model/round.hpp"
#include "daemon/model/facts.hpp"  // BAD
