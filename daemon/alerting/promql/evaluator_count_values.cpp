#include <algorithm>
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
  LabelNames value_name({label});
  const bool keeps_value = !node.without || !std::ranges::binary_search(names.names(), label);
  auto& rows = evaluation.rows();
  Table out;
  out.steps = input.steps;
  HashIndex groups(16);
  for (std::size_t row = 0; row < input.rows.size(); ++row) {
    auto timely = evaluation.in_time(input.steps);
    if (!timely) return std::unexpected(timely.error());
    const auto cells = input.cells_of(row);
    const Row& labels = input.rows[row];
    const Row shared = node.without ? rows.drop(labels, names) : rows.keep(labels, names);
    const auto shared_hash = RowSpace::hash_of_rest(shared, value_name);
    for (std::size_t i = 0; i < cells.size(); ++i) {
      if (is_absent(cells[i])) continue;
      // Labels are built once for each group, not for each sample.
      const auto value = keeps_value ? print_decimal(cells[i]) : "";
      const auto number = groups.add(shared_hash + (keeps_value ? hash_pair(label, value) : 0));
      if (number == out.rows.size()) {
        out.add(keeps_value ? rows.set(shared, label, value) : shared, kAbsent);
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
