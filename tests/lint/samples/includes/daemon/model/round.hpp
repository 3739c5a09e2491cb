#include "daemon/model/metric_names.hpp"
