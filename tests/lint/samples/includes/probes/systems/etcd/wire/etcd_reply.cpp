#include <boost/json.hpp>
#include "probes/wire/json_reader.hpp"
#include "probes/systems/etcd/etcd_facts.hpp"  // BAD
#include <boost/asio/steady_timer.hpp>  // BAD
