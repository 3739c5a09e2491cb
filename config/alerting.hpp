#pragma once
#include <map>
#include <string>
#include <vector>

#include "config/fields.hpp"
#include "config/rules.hpp"
#include "config/tls.hpp"
#include "daemon/core/base/pattern.hpp"
#include "daemon/core/model/labels.hpp"

namespace qw::config {

/// Where something is asked over HTTP, and as whom; the same keys wherever there is a `url`.
struct HttpOptions {
  std::string url;
  Nanoseconds timeout = std::chrono::seconds(5);
  TlsOptions tls;
  std::string username;
  SecretFile password;
  SecretFile bearer_token;
  std::map<std::string, std::string> headers;
  std::string where;  ///< Fields::where() of `url`
};

/// One step of Prometheus' alert relabelling.
struct RelabelOptions {
  std::string action = "replace";
  std::vector<std::string> source_labels;
  std::string separator = ";";
  std::string regex = "(.*)";
  std::string target_label;
  std::string replacement = "$1";
  std::optional<std::uint64_t> modulus;
};

/// The keys `alertmanagers` and `alerting` of the file.
struct AlertingOptions {
  std::vector<HttpOptions> alertmanagers;
  std::string mode = "primary";
  HttpOptions prometheus;  ///< of mode shadow
  std::map<std::string, std::string> external_labels;
  std::string group_label = "fault";  ///< the name of the label that names an alert's fault
  std::vector<RelabelOptions> relabel;
  Nanoseconds resend_interval = std::chrono::seconds(30);
  bool watchdog = true;
  bool watchdog_needs_route = true;  ///< unless the key `watchdog` is set
};

/// `alerting.external_labels` with the default of `daemon`, and without the labels that are empty.
Labels external_labels_of(const AlertingOptions& alerting, const RulesOptions& rules);

/// Declares both root keys.
void alerting_fields(Fields& fields, AlertingOptions& options);

}  // namespace qw::config
