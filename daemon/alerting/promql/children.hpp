#pragma once
#include <type_traits>
#include <vector>

#include "daemon/alerting/promql/ast.hpp"

namespace qw::promql {

/// The direct operands of `expr`, from left to right.
inline std::vector<const Expr*> children(const Expr& expr) {
  std::vector<const Expr*> out;
  std::visit(
      [&out](const auto& node) {
        using Node = std::decay_t<decltype(node)>;
        if constexpr (std::is_same_v<Node, Subquery> || std::is_same_v<Node, Paren> ||
                      std::is_same_v<Node, Unary>) {
          out.push_back(node.expr.get());
        } else if constexpr (std::is_same_v<Node, Binary>) {
          out = {node.left.get(), node.right.get()};
        } else if constexpr (std::is_same_v<Node, Aggregate>) {
          if (node.parameter) out.push_back(node.parameter.get());
          out.push_back(node.expr.get());
        } else if constexpr (std::is_same_v<Node, Call>) {
          for (const auto& argument : node.arguments) out.push_back(argument.get());
        }
      },
      expr.node);
  return out;
}

/// The expression inside all parentheses.
inline const Expr& unwrapped(const Expr& expr) {
  const Expr* inner = &expr;
  while (const auto* const paren = std::get_if<Paren>(&inner->node)) inner = paren->expr.get();
  return *inner;
}

}  // namespace qw::promql
