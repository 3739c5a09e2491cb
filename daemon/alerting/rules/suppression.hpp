#pragma once
#include <cstdint>
#include <functional>
#include <string_view>

#include "daemon/core/model/labels.hpp"

namespace qw::rules {

/// Why an alert causes no notification even when it fires.
enum class Suppression : std::uint8_t { none, silenced, dropped };

/// Takes the labels that the rule gave an alert. If null, no alert is suppressed.
using SuppressionOf = std::function<Suppression(const Labels&)>;

/// The note on the status page and in explanations. Empty for `none`.
constexpr std::string_view suppression_note(Suppression suppression) {
  switch (suppression) {
    case Suppression::silenced:
      return "silenced in Alertmanager";
    case Suppression::dropped:
      return "not sent: dropped by alerting.relabel";
    case Suppression::none:
      break;
  }
  return "";
}

}  // namespace qw::rules
