#pragma once
#include <optional>

#include "daemon/alerting/causes/cause.hpp"
#include "daemon/alerting/causes/locate.hpp"

namespace qw::causes {

/// The kind, the subject and the summary of a diagnosis. Of several suspects, it states what they have in
/// common. Nothing if that would only repeat a symptom.
std::optional<Cause> name_cause(const Diagnosis& diagnosis, const Site& site);

}  // namespace qw::causes
