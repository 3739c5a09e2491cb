#include "daemon/web/api/api_causes.hpp"

#include <fmt/format.h>

#include "daemon/core/base/rfc3339.hpp"
#include "daemon/web/api/query_json.hpp"

namespace qw::exporting {
namespace {

std::string quoted_json(std::string_view text) {
  std::string out;
  append_json(out, text);
  return out;
}

template <class Item, class Print>
std::string array_json(const std::vector<Item>& items, Print print) {
  std::string out;
  for (const auto& item : items) out += (out.empty() ? "" : ",") + print(item);
  return "[" + out + "]";
}

std::string affected_json(const causes::Affected& affected) {
  return fmt::format(R"({{"system":{},"target":{},"members":{},"dependents":{}}})",
                     quoted_json(affected.target.system), quoted_json(affected.target.name),
                     array_json(affected.members, quoted_json), array_json(affected.dependents, quoted_json));
}

std::string cause_json(const causes::Cause& cause) {
  return fmt::format(
      R"({{"cause":"{}","host":{},"member":{},"since":"{}","summary":{},"evidence":{},"affected":{},"peer":{},"suspects":{},"incident":{},"episodes":{}}})",
      name(cause.kind), quoted_json(cause.host), quoted_json(cause.member), print_timestamp(cause.since),
      quoted_json(cause.summary), array_json(cause.evidence, quoted_json),
      array_json(cause.affected, affected_json), quoted_json(cause.peer),
      array_json(cause.suspects, quoted_json), quoted_json(cause.incident), cause.episodes);
}

}  // namespace

std::string causes_json(const causes::Causes& all) {
  return success_json(R"({"causes":)" + array_json(all, cause_json) + "}") + '\n';
}

}  // namespace qw::exporting
