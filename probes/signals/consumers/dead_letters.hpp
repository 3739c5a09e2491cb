#pragma once
#include <string_view>

#include "probes/signals/consumers/consumer_progress.hpp"

namespace qw::signals {

/// Whether `purpose: dead_letters` applies. `group` is empty for the topic itself.
bool is_for_dead_letters(const ConsumerDetail& detail, std::string_view group, std::string_view topic);

/// Dead letters need no consumer, so the backlog of a group without members is neither late nor lost. Call
/// after evaluate_consumer().
void park_dead_letters(const Group& group, Consumer& consumer, const ConsumerDetail& detail);

}  // namespace qw::signals
