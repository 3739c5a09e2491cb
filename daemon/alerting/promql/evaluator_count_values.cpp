#include <string>
#include <utility>

#include "daemon/alerting/promql/evaluation.hpp"
#include "daemon/alerting/promql/hash_index.hpp"
#include "daemon/alerting/promql/literals.hpp"

namespace qw::promql {

Result<Table> count_values(Evaluation& evaluation, const Aggregate& node, Table input) {
  const std::string& label = text_of(*node.parameter);
  auto grouping = node.grouping;
  grouping.push_back(node.without ? "__name__" : label);
  LabelNames names(std::move(grouping));
  auto& rows = evaluation.rows();
  Table out;
  out.steps = input.steps;
  HashIndex groups(16);
  for (std::size_t row = 0; row < input.rows.size(); ++row) {
    auto timely = evaluation.in_time();
    if (!timely) return std::unexpected(timely.error());
    const auto cells = input.cells_of(row);
    for (std::size_t i = 0; i < cells.size(); ++i) {
      if (is_absent(cells[i])) continue;
      const Row valued = rows.set(input.rows[row], label, print_shortest_decimal(cells[i]));
      const Row group = node.without ? rows.drop(valued, names) : rows.keep(valued, names);
      const auto number = groups.add(group.hash);
      if (number == out.rows.size()) {
        out.add(group, kAbsent);
        out.rows.back().drop_name = false;
        auto held = evaluation.hold(out);
        if (!held) return std::unexpected(held.error());
      }
      double& count = out.cells_of(number)[i];
      count = is_absent(count) ? 1 : count + 1;
    }
  }
  return out;
}

}  // namespace qw::promql
