#include "probes/systems/postgres/postgres_streams.hpp"

#include <algorithm>
#include <functional>
#include <ranges>

namespace qw::probes {
namespace {

std::uint64_t distance(std::uint64_t a, std::uint64_t b) {
  return a > b ? a - b : b - a;
}

}  // namespace

bool is_replica(const PostgresSender& sender) {
  return !sender.logical && sender.state != "backup" && sender.replayed.has_value();
}

PostgresStreams::PostgresStreams(const std::vector<net::HostPort>& members, const ProbeMemory& memory)
    : names_(members) {
  for (const auto& member : members)
    standbys_.push_back(memory.keep<Standby>(member.print(), member.print()));
}

PostgresStreams::Standby* PostgresStreams::find_member(std::string_view name) const {
  const auto found = std::ranges::find(standbys_, name, &Standby::name);
  return found == standbys_.end() ? nullptr : found->get();
}

void PostgresStreams::learn(const PostgresSaid& server) {
  auto* const found = find_member(server.member);
  if (found == nullptr) return;
  Standby& standby = *found;
  standby.system = server.system;
  standby.leads = !server.in_recovery;
  standby.streams = server.receiver && server.receiver->status == "streaming";
  standby.fed = !server.receiver && server.fed_by_archive.value_or(false);
  standby.replayed = server.replayed;
  if (standby.leads) standby.found.reset();
  if (!server.receiver) return;
  standby.slot = server.receiver->slot;
  standby.application = server.receiver->application;
  standby.named = names_.sender(server.receiver->sender_host, server.receiver->sender_port);
}

void PostgresStreams::miss(std::string_view member) {
  if (auto* const standby = find_member(member)) standby->streams = false;
}

PostgresStreams::Standbys PostgresStreams::candidates(const PostgresSaid& sender,
                                                      const SameServer& same) const {
  const auto itself = same.representative(sender.member);
  Standbys out;
  for (const auto& kept : standbys_) {
    const Standby& standby = *kept;
    const bool other_sender = standby.named && find_member(*standby.named) != nullptr &&
                              same.representative(*standby.named) != itself;
    const bool other_system = !standby.system.empty() && standby.system != sender.system;
    const bool counted = same.representative(standby.name) == standby.name && standby.name != itself;
    if (counted && !standby.leads && !standby.fed && !other_sender && !other_system) out.push_back(&standby);
  }
  return out;
}

bool PostgresStreams::is_at(const Standby& standby, std::string_view address, const SameServer& same) const {
  return std::ranges::any_of(standbys_, [&](const auto& alias) {
    return same.representative(alias->name) == standby.name && names_.is_at(alias->name, address);
  });
}

std::vector<PostgresStream> PostgresStreams::match(const PostgresSaid& sender, const SameServer& same) {
  using Fits = std::function<bool(const PostgresSender&, const Standby&)>;
  for (const auto& standby : standbys_) {
    if (standby->found == sender.member) standby->found.reset();
  }
  auto open = candidates(sender, same);
  std::vector<PostgresSender> rows;
  std::ranges::copy_if(sender.senders, std::back_inserter(rows), is_replica);
  std::vector<PostgresStream> out;

  const auto take = [&](std::size_t row, const Standby& standby) {
    std::erase(open, &standby);
    names_.learn_receiver(standby.name, rows[row].address);
    find_member(standby.name)->found = sender.member;
    out.push_back({std::move(rows[row]), standby.name});
    rows.erase(rows.begin() + static_cast<std::ptrdiff_t>(row));
  };
  // Takes the pairs in which the row and the standby fit only each other.
  const auto take_only = [&](const Fits& fits) {
    for (std::size_t i = 0; i < rows.size();) {
      const auto fitting = [&](const Standby* standby) { return fits(rows[i], *standby); };
      const auto standby = std::ranges::find_if(open, fitting);
      const bool only =
          standby != open.end() && std::ranges::count_if(open, fitting) == 1 &&
          std::ranges::count_if(rows, [&](const auto& row) { return fits(row, **standby); }) == 1;
      if (only) {
        take(i, **standby);
      } else {
        ++i;
      }
    }
  };
  // If the match is ambiguous, each standby removes the row whose position is nearest to its own.
  const auto leave_out = [&](const Fits& fits) {
    const auto before = open;
    for (const auto* standby : before) {
      const auto away = [&](const PostgresSender& row) {
        return fits(row, *standby) ? distance(*row.replayed, standby->replayed.value_or(0)) : UINT64_MAX;
      };
      const auto nearest = std::ranges::min_element(rows, {}, away);
      if (nearest == rows.end() || !fits(*nearest, *standby)) continue;
      rows.erase(nearest);
      std::erase(open, standby);
    }
  };

  const Fits same_slot = [](const auto& row, const auto& standby) {
    return !row.slot.empty() && row.slot == standby.slot;
  };
  const Fits same_address = [&](const auto& row, const auto& standby) {
    return is_at(standby, row.address, same);
  };
  const Fits same_name_there = [&](const auto& row, const auto& standby) {
    return row.application == standby.application && same_address(row, standby);
  };
  // Behind a gateway or on a separate network, the address is of no use, so the standby must be streaming.
  const Fits same_name = [](const auto& row, const auto& standby) {
    return standby.streams && row.application == standby.application;
  };
  take_only(same_slot);
  take_only(same_name_there);
  take_only(same_address);
  leave_out(same_address);
  take_only(same_name);
  leave_out(same_name);
  for (auto& row : rows) out.push_back({std::move(row), std::nullopt});
  return out;
}

std::string PostgresStreams::sender_of(const PostgresSaid& standby) const {
  const auto& receiver = *standby.receiver;
  if (auto named = names_.sender(receiver.sender_host, receiver.sender_port)) return *named;
  const auto* const known = find_member(standby.member);
  if (known != nullptr && known->found && find_member(*known->found) != nullptr) return *known->found;
  return net::HostPort{receiver.sender_host, receiver.sender_port}.print();
}

}  // namespace qw::probes
