#include "daemon/alerting/evaluation/rule_service.hpp"
#include "daemon/web/server/form.hpp"  // BAD
#include "daemon/app/routes.hpp"  // BAD
