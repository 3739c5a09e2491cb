#include "daemon/app/commands/explain.hpp"

#include <ostream>

#include "daemon/alerting/templates/template_builtins.hpp"
#include "daemon/app/commands/daemon_client.hpp"

namespace qw {

int explain_command(const Flags& flags, std::ostream& out, std::ostream& err) {
  auto path = "/api/v1/explain?alert=" + rules::query_escape(flags.alert);
  if (!flags.target.empty()) path += "&target=" + rules::query_escape(flags.target);
  if (!flags.consumer.empty()) path += "&consumer=" + rules::query_escape(flags.consumer);
  const auto response = query_daemon(flags, path, err);
  if (!response) return response.error();
  out << response->body;
  return 0;
}

}  // namespace qw
