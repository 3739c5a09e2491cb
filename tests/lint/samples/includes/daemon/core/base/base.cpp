#include <spdlog/logger.h>

#include "daemon/core/base/error.hpp"
#include "daemon/core/model/facts.hpp"  // BAD
#include <boost/asio/awaitable.hpp>  // BAD
#include <yaml-cpp/yaml.h>  // BAD
#include <boost/json.hpp>
#include <boost/url/encode.hpp>
