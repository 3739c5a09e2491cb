#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/gaps.hpp"
