#include "probes/systems/kafka/kafka_variables.hpp"

#include <fmt/format.h>

#include <string_view>
#include <utility>

namespace qw::probes {
namespace {

/// Kafka's tools take TLS options and logins only from a file. Only its owner can read a file from mktemp.
void add_kafka_properties(RunbookVariables& variables) {
  const bool sasl = variables.has_key("sasl");
  const auto append = [&variables](std::string_view line) {
    variables.add_code(fmt::format(R"(printf '%s\n' {} >>"$KAFKA_CONFIG")", shell_quote(line)));
  };
  variables.add_code("KAFKA_CONFIG=$(mktemp)", "KAFKA_CONFIG");
  append(fmt::format("security.protocol={}{}", sasl ? "SASL_" : "",
                     variables.has_key("tls") ? "SSL" : "PLAINTEXT"));
  if (sasl) append(fmt::format("sasl.mechanism={}", variables.value("sasl.mechanism")));
  if (variables.has_key("tls.ca_file")) {
    append("ssl.truststore.type=PEM");
    append("ssl.truststore.location=" + variables.path("tls.ca_file"));
  }
  if (variables.has_key("tls.server_name") || variables.skips_verification())
    append("ssl.endpoint.identification.algorithm=");
  if (!variables.has_key("tls.cert_file")) return;
  append("ssl.keystore.type=PEM");
  for (const auto& [property, key] :
       {std::pair("certificate.chain", "tls.cert_file"), std::pair("key", "tls.key_file")}) {
    variables.add_code(
        fmt::format(R"sh(printf 'ssl.keystore.{}=%s\n' "$(tr '\n' ' ' <{})" >>"$KAFKA_CONFIG")sh", property,
                    shell_quote(variables.path(key))));
  }
}

void add_kafka_login(RunbookVariables& variables) {
  if (!variables.has_key("sasl.password_file")) return;
  variables.add_user("KAFKA_USER", "sasl.username");
  variables.add_secret("KAFKA_PASSWORD", "sasl.password_file");
  // A value is unescaped twice: as a property, and as a JAAS string.
  variables.add_login_code(R"(qw_jaas() { printf %s "$1" | sed 's/\\/\\\\\\\\/g; s/"/\\\\"/g'; })");
  variables.add_login_code(fmt::format(
      R"(printf 'sasl.jaas.config=org.apache.kafka.common.security.{}LoginModule required username="%s" password="%s";\n' )"
      R"sh("$(qw_jaas "$KAFKA_USER")" "$(qw_jaas "$KAFKA_PASSWORD")" >>"$KAFKA_CONFIG")sh",
      variables.value("sasl.mechanism") == "PLAIN" ? "plain.Plain" : "scram.Scram"));
}

}  // namespace

void add_kafka_variables(RunbookVariables& variables) {
  variables.add("KAFKA_GROUP", variables.label("consumer_group"));
  variables.add("KAFKA_TOPIC", variables.label("topic"));
  variables.add("KAFKA_CANARY_TOPIC", variables.value("canary.topic", "quorumwatch-canary"));
  const auto brokers = RunbookVariables::join(variables.addresses("bootstrap", 9092), ",");
  if (!variables.uses("KAFKA") || brokers.empty()) return;
  const auto servers = "--bootstrap-server " + brokers;
  if (!variables.has_key("tls") && !variables.has_key("sasl"))
    return variables.add_for_tool("KAFKA", servers);
  add_kafka_properties(variables);
  add_kafka_login(variables);
  variables.add_code(
      fmt::format(R"(export KAFKA={}"$KAFKA_CONFIG")", shell_quote(servers + " --command-config ")), "KAFKA");
}

}  // namespace qw::probes
