#include "daemon/model/facts.hpp"
#include "daemon/model/gaps.hpp"
