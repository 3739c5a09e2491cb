#pragma once
#include <string>
#include <string_view>

namespace qw {

/// Whether a value that should be an address may contain a password: "monitor:right@db:5432",
/// "postgres://monitor:right@db/app", "host=db password=right", "monitor:right".
bool may_hold_password(std::string_view text);

/// The value, quoted and sanitized for a message, or '***' if it may contain a password. Messages appear in
/// logs, in the journal and on web pages.
std::string quote_typed(std::string_view text);

}  // namespace qw
