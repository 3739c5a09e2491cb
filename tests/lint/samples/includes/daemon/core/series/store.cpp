#include <re2/re2.h>
#include "daemon/core/model/round.hpp"
#include "probes/signals/leadership.hpp"  // BAD
#include "daemon/app/app.hpp"  // BAD
#include "store.hpp"  // BAD
#include "daemon/core/model/warnings.hpp"  // BAD
