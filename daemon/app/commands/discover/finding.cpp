#include "daemon/app/commands/discover/finding.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "daemon/core/base/text.hpp"

namespace qw::discover {
namespace {

/// A secret must go only to addresses that the user has approved.
void comment_out_announced(Finding& finding) {
  for (auto& entry : finding.entries) {
    if (std::ranges::none_of(entry.list, &Item::is_announced)) continue;
    entry.notes.emplace_back(
        "The addresses on other hosts are commented out because they would receive this target's "
        "credentials. Check and uncomment them to monitor the whole cluster.");
    if (!std::ranges::all_of(entry.list, &Item::is_announced)) {
      for (auto& item : entry.list) item.is_example = item.is_announced;
    } else if (entry.key == "controllers") {
      entry.is_example = true;
    } else {
      finding.usable = false;
    }
  }
}

}  // namespace

Item announced(std::string address, std::string note) {
  return {.text = std::move(address), .note = std::move(note), .is_announced = true};
}

Entry tls_entry(HostFiles& files, const Process& process, const std::string& ca_file,
                const std::string& whose) {
  Entry out{.key = "tls", .is_mapping = true};
  const auto path = absolute(process.folder, ca_file);
  if (path.empty()) {
    out.notes.push_back(
        "The server uses TLS, but its configuration names no CA. Set ca_file unless this host already trusts "
        "the CA.");
  } else if (is_valid_utf8(path) && files.is_same_here(process, path)) {
    out.notes.push_back(
        fmt::format("The server uses TLS. ca_file holds the CAs that the server trusts ({}), which usually "
                    "also signed its certificate.",
                    whose));
    out.mapping.emplace_back("ca_file", path);
  } else {
    out.notes.push_back(
        fmt::format("The server uses TLS. {} is {}, which cannot be read here. Set ca_file unless this host "
                    "already trusts the CA.",
                    whose, path));
  }
  return out;
}

void add_password(const std::string& prefix, const std::string& file, const std::string& who, Finding& to) {
  to.needs_credentials = true;
  const auto note = fmt::format(
      "{} a password. Store it in a file (`quorumwatch probes {}` shows a least-privilege account).", who,
      to.system);
  to.entries.push_back(
      {.key = prefix + "username", .notes = {note}, .text = "quorumwatch", .is_example = true});
  to.entries.push_back({.key = prefix + "password_file", .text = file, .is_example = true});
}

void add_item(std::vector<Item>& to, Item item) {
  if (std::ranges::none_of(to, [&](const auto& one) { return one.text == item.text; }))
    to.push_back(std::move(item));
}

std::string could_not(const std::string& path, const Error& error) {
  return fmt::format("{} could not be read: {}", path, error.message());
}

std::string program_of(const Process& process) {
  const auto& first = process.args.front();
  return first.substr(first.rfind('/') + 1);
}

std::vector<Finding> find_all(const HostView& view, HostFiles& files, const KnownPrograms& known) {
  std::vector<Finding> out;
  const auto add = [&out](std::vector<Finding> found) { std::ranges::move(found, std::back_inserter(out)); };
  for (auto* find : {find_etcd, find_redis, find_postgres, find_kafka, find_zookeeper})
    add(find(view, files));
  add(find_by_port(view, files, known));
  add(find_clocks(view, files));
  for (auto& finding : out) {
    if (finding.needs_credentials) comment_out_announced(finding);
  }
  return out;
}

}  // namespace qw::discover
