bool by_text(const Error& error, const Round& round) {
  if (error.message().contains("HTTP status 404")) return true;  // BAD
  if (error.message().starts_with("tls: ")) return true;  // BAD
  if (replies[i].error().message().ends_with("(0x2100)")) return true;  // BAD
  if (last->message().find("denied") != npos) return true;  // BAD
  if (error.message().rfind("a", 0) == 0) return true;  // BAD
  if (error.message().compare(other) == 0) return true;  // BAD
  if (error.message() != net::kClosedByPeer) return true;  // BAD
  if (net::kClosedByPeer == count.error().message()) return true;  // BAD
  if (std::string_view(error.message()).contains("a")) return true;  // BAD
  if (round.reason.contains("timed out")) return true;  // BAD
  if (last_round->reason == "stopped") return true;  // BAD
  return error.message()  // BAD
      .contains("a");
}

bool by_copy(const Error& error, const Status& status) {
  const auto& text = error.message();
  const std::string refusal(status.error->message());
  const std::string_view optional = status.error ? status.error->message() : "";
  std::string later;
  if (status.error) {
    later = status.error->message();
  }
  if (text.contains("expired")) return true;  // BAD
  if ("denied" == refusal) return true;  // BAD
  if (optional.starts_with("a")) return true;  // BAD
  if (later.ends_with("a")) return true;  // BAD
  return status.text.contains("another variable") || text.empty();
}

bool same_name_in_another_function(std::string_view text) { return text.contains("ERR"); }

Error rebuilt(const Error& error) {
  if (a) return Error(error.kind(), "text");  // BAD
  if (b) return fail(reply.error().kind(), "text").error();  // BAD
  if (c) return {last_->kind(), "text"};  // BAD
  const Error copy(error.kind(), "text");  // BAD
  return Error(  // BAD
      error.kind(), "text");
}

Error good(const Error& error, const Round& round) {
  // error.message().contains("a comment")
  log::error("error.message() == a literal", {{"reason", error.message()}});
  if (error.code() == codes::http(404) || error.kind() == ErrorKind::timeout) return error;
  if (round.reason.empty() || warning.reason == GapReason::none) return Error(ErrorKind::config, error.message());
  count(error.kind(), 1);
  return error.reworded(error.message() + ": set 'tls'");
}

void markers(const Error& error) {
  std::string_view reason = error.message();
  if (reason.starts_with(name)) reason.remove_prefix(name.size());  // errors-lint: allow: only for display
  // errors-lint: allow: only for display
  if (reason.starts_with(name)) reason.remove_prefix(name.size());
  if (reason.starts_with(name)) return;  // BAD
  show(reason);  // errors-lint: allow: nothing to allow  // BAD
  if (reason.starts_with(name)) return;  // errors-lint:  // BAD
}
