#include <boost/asio/io_context.hpp>
#include <boost/json.hpp>  // BAD
#include <openssl/ssl.h>  // BAD
#include "daemon/web/server/site.hpp"
#include "probes/target.hpp"
#include "config/config.hpp"
#include "daemon/app/commands/flags.hpp"  // BAD
