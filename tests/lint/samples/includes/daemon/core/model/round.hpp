#include "daemon/core/model/metric_names.hpp"
