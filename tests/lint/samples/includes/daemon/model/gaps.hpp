#include "daemon/model/round.hpp"
#include "daemon/model/warnings.hpp"
