#include "daemon/alerting/rules/rule_engine.hpp"
#include "daemon/web/pages/page.hpp"  // BAD
#include "daemon/history/journal/event.hpp"  // BAD
#include <prometheus/registry.h>  // BAD
