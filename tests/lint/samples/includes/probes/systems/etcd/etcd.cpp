#include "probes/systems/etcd/etcd_facts.hpp"
#include "probes/systems/redis/redis_names.hpp"  // BAD
#include "probes/systems/redis/wire/redis_reply.hpp"  // BAD
#include "probes/probe.hpp"
#include "probes/systems/etcd/wire/etcd_reply.hpp"
#include "daemon/core/net/http_client.hpp"
#include "config/fields.hpp"
#include "config/tls.hpp"
#include "config/config.hpp"  // BAD
#include "daemon/core/series/store.hpp"  // BAD
#include <boost/json.hpp>  // BAD
#include <hiredis/hiredis.h>  // BAD
