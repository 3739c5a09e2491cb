#include "probes/systems/postgres/postgres_unsupported.hpp"

#include <utility>

#include "probes/systems/postgres/postgres_statements.hpp"

namespace qw::probes {

bool is_unsupported_by_postgres(const Error& error) {
  return error.code() == "0A000";
}

bool is_denied_by_postgres(const Error& error) {
  return error.code() == "42501";
}

std::vector<std::string> PostgresUnsupported::filter(std::vector<std::string> statements) const {
  for (const auto& [position, error] : errors_) {
    if (position < statements.size()) statements[position] = "SELECT";
  }
  return statements;
}

void PostgresUnsupported::update(PostgresExchange& exchange) {
  const bool is_new = std::exchange(process_, exchange.greeted_by) != exchange.greeted_by;
  std::map<std::size_t, Error> found;
  for (std::size_t position = postgres::log; position < exchange.answers.size(); ++position) {
    auto& table = exchange.answers[position].table;
    if (const auto known = errors_.find(position); known != errors_.end()) {
      table = std::unexpected(known->second);
    } else if (!table && is_unsupported_by_postgres(table.error())) {
      found.emplace(position, table.error());
    }
  }
  // The server may have been upgraded.
  if (is_new) errors_.clear();
  errors_.merge(found);
}

}  // namespace qw::probes
