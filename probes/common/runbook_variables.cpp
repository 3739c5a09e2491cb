#include "probes/common/runbook_variables.hpp"

#include <fmt/format.h>

#include <cctype>

namespace qw::probes {
namespace {

/// The members of a `clocks` target start with their protocol, such as "ntp://".
std::string_view without_scheme(std::string_view address) {
  const auto scheme = address.find("://");
  return scheme == std::string_view::npos ? address : address.substr(scheme + 3);
}

}  // namespace

RunbookVariables::RunbookVariables(std::string_view page, const Labels& alert_labels, const Keys* keys)
    : page_(page), labels_(alert_labels), keys_(keys) {}

void RunbookVariables::add(std::string_view name, std::string_view value) {
  if (!value.empty() && is_used(name)) write(name, value);
}

void RunbookVariables::add_for_tool(std::string_view tool, std::string_view name, std::string_view value) {
  if (page_.contains(tool)) write(name, value);
}

std::string_view RunbookVariables::member() const {
  const auto named = label("member");
  return without_scheme(named.empty() ? label("peer") : named);
}

std::string RunbookVariables::member_host() const {
  const auto parsed = net::HostPort::parse(member(), 1);
  return parsed ? parsed->host : std::string(member());
}

std::string_view RunbookVariables::value(std::string_view key) const {
  if (!has_key(key)) return {};
  const auto& values = keys_->find(key)->second;
  return values.empty() ? std::string_view() : values.front();
}

RunbookVariables::Addresses RunbookVariables::addresses(std::string_view key,
                                                        std::uint16_t default_port) const {
  Addresses out;
  if (!has_key(key)) return out;
  for (const auto& text : keys_->find(key)->second) {
    const auto parsed = net::HostPort::parse(without_scheme(text), default_port);
    if (parsed) out.push_back(*parsed);
  }
  return out;
}

std::string RunbookVariables::join(const Addresses& all, std::string_view separator,
                                   std::string_view scheme) {
  std::string out;
  for (const auto& address : all)
    out += fmt::format("{}{}{}", out.empty() ? "" : separator, scheme, address.print());
  return out;
}

std::string RunbookVariables::join_hosts(const Addresses& all, std::string_view separator) {
  std::string out;
  for (const auto& address : all) out += fmt::format("{}{}", out.empty() ? "" : separator, address.host);
  return out;
}

/// Matches "$TARGET" and "${TARGET...", but not "$TARGETS".
bool RunbookVariables::is_used(std::string_view name) const {
  for (auto at = page_.find(name); at != std::string_view::npos; at = page_.find(name, at + 1)) {
    const auto end = at + name.size();
    const char next = end < page_.size() ? page_[end] : ' ';
    const bool whole = next != '_' && std::isalnum(static_cast<unsigned char>(next)) == 0;
    if (whole && at > 0 && (page_[at - 1] == '$' || page_[at - 1] == '{')) return true;
  }
  return false;
}

/// Single quotes keep the shell from interpreting a name that a monitored system supplied.
void RunbookVariables::write(std::string_view name, std::string_view value) {
  out_ += fmt::format("export {}='", name);
  for (const char c : value) {
    if (c == '\'') out_ += R"('\')";
    out_ += c;
  }
  out_ += "'\n";
}

}  // namespace qw::probes
