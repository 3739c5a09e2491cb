#include <fmt/format.h>

#include <utility>

#include "daemon/alerting/promql/evaluation.hpp"
#include "daemon/core/base/pattern.hpp"

namespace qw::promql {
namespace {

constexpr std::size_t kMaxLabelValueBytes = 64U << 10U;
/// RE2 needs memory for every group in every state of a match.
constexpr std::size_t kMaxCapturingGroups = 100;

Result<void> set_label(Evaluation& evaluation, Row& row, const std::string& name, const std::string& value) {
  if (value.size() > kMaxLabelValueBytes) {
    return fail(ErrorKind::too_large, fmt::format("the value of the label {} exceeds the limit of {} KiB",
                                                  quote(name), kMaxLabelValueBytes >> 10U));
  }
  row = evaluation.rows().set(row, name, value);
  if (name == "__name__") row.drop_name = false;
  return evaluation.in_time(1 + value.size());
}

Result<Table> relabelled(Evaluation& evaluation, Table table) {
  table.distinct = false;
  auto settled = evaluation.settle(table);
  if (!settled) return std::unexpected(settled.error());
  return table;
}

}  // namespace

Result<Table> label_replace(Evaluation& evaluation, const Call& call, const Grid& grid) {
  const std::string& to = text_of(*call.arguments[1]);
  const std::string& replacement = text_of(*call.arguments[2]);
  const std::string& from = text_of(*call.arguments[3]);
  const std::string& regex = text_of(*call.arguments[4]);
  const auto pattern = Pattern::compile(regex);
  if (!pattern) return fail(ErrorKind::rejected, "invalid regular expression in label_replace(): " + regex);
  if (pattern->groups() > kMaxCapturingGroups) {
    return fail(ErrorKind::too_large,
                fmt::format("the regular expression in label_replace() has more than {} capturing groups; "
                            "write (?:...) for those that the replacement does not use",
                            kMaxCapturingGroups));
  }
  if (!is_label_name_for(evaluation, to)) {
    return fail(ErrorKind::rejected, "invalid destination label name in label_replace(): " + to);
  }
  auto table = evaluation.vector(*call.arguments[0], grid);
  if (!table) return table;
  for (Row& row : table->rows) {
    const auto value = pattern->expand(get(row, from), replacement, kMaxLabelValueBytes);
    const auto done = value ? set_label(evaluation, row, to, *value) : evaluation.in_time();
    if (!done) return std::unexpected(done.error());
  }
  return relabelled(evaluation, std::move(*table));
}

Result<Table> label_join(Evaluation& evaluation, const Call& call, const Grid& grid) {
  const std::string& to = text_of(*call.arguments[1]);
  const std::string& separator = text_of(*call.arguments[2]);
  std::vector<std::string> from;
  for (std::size_t i = 3; i < call.arguments.size(); ++i) {
    from.push_back(text_of(*call.arguments[i]));
    if (!is_label_name_for(evaluation, from.back())) {
      return fail(ErrorKind::rejected, "invalid source label name in label_join(): " + from.back());
    }
  }
  if (!is_label_name_for(evaluation, to)) {
    return fail(ErrorKind::rejected, "invalid destination label name in label_join(): " + to);
  }
  auto table = evaluation.vector(*call.arguments[0], grid);
  if (!table) return table;
  for (Row& row : table->rows) {
    std::string value;
    for (std::size_t i = 0; i < from.size() && value.size() <= kMaxLabelValueBytes; ++i) {
      if (i > 0) value += separator;
      value += get(row, from[i]);
    }
    if (const auto done = set_label(evaluation, row, to, value); !done) return std::unexpected(done.error());
  }
  return relabelled(evaluation, std::move(*table));
}

}  // namespace qw::promql
