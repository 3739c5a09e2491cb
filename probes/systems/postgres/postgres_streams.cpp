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

PostgresStreams::PostgresStreams(const std::vector<net::HostPort>& members) : names_(members) {
  for (const auto& member : members) {
    standbys_.emplace_back().name = member.print();
  }
}

void PostgresStreams::learn(const PostgresSaid& said) {
  const auto found = std::ranges::find(standbys_, said.member, &Standby::name);
  if (found == standbys_.end()) return;
  Standby& standby = *found;
  standby.system = said.system;
  standby.leads = !said.in_recovery;
  standby.streams = said.receiver && said.receiver->status == "streaming";
  standby.fed = !said.receiver && said.fed_by_archive.value_or(false);
  standby.replayed = said.replayed;
  if (standby.leads) standby.found.reset();
  if (!said.receiver) return;
  standby.slot = said.receiver->slot;
  standby.application = said.receiver->application;
  standby.named = names_.sender(said.receiver->sender_host, said.receiver->sender_port);
}

void PostgresStreams::miss(std::string_view member) {
  const auto found = std::ranges::find(standbys_, member, &Standby::name);
  if (found != standbys_.end()) found->streams = false;
}

PostgresStreams::Standbys PostgresStreams::candidates(const PostgresSaid& sender,
                                                      const SameServer& same) const {
  const auto itself = same.representative(sender.member);
  Standbys out;
  for (const auto& standby : standbys_) {
    const bool other_sender = standby.named && same.representative(*standby.named) != itself;
    const bool other_system = !standby.system.empty() && standby.system != sender.system;
    const bool counted = same.representative(standby.name) == standby.name && standby.name != itself;
    if (counted && !standby.leads && !standby.fed && !other_sender && !other_system) out.push_back(&standby);
  }
  return out;
}

bool PostgresStreams::is_at(const Standby& standby, std::string_view address, const SameServer& same) const {
  return std::ranges::any_of(standbys_, [&](const Standby& name) {
    return same.representative(name.name) == standby.name && names_.is_at(name.name, address);
  });
}

std::vector<PostgresStream> PostgresStreams::match(const PostgresSaid& sender, const SameServer& same) {
  using Fits = std::function<bool(const PostgresSender&, const Standby&)>;
  for (auto& standby : standbys_) {
    if (standby.found == sender.member) standby.found.reset();
  }
  auto open = candidates(sender, same);
  std::vector<PostgresSender> rows;
  std::ranges::copy_if(sender.senders, std::back_inserter(rows), is_replica);
  std::vector<PostgresStream> out;

  const auto take = [&](std::size_t row, const Standby& standby) {
    std::erase(open, &standby);
    names_.learn_receiver(standby.name, rows[row].address);
    std::ranges::find(standbys_, standby.name, &Standby::name)->found = sender.member;
    out.push_back({std::move(rows[row]), standby.name});
    rows.erase(rows.begin() + static_cast<std::ptrdiff_t>(row));
  };
  // Takes the pairs of which neither end fits anybody else.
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
  // Of several that fit several nobody knows which is which: each standby has the row that is nearest to it.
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
  // Behind a gateway or on a network of its own: only who says that it receives can be meant.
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
  const auto known = std::ranges::find(standbys_, standby.member, &Standby::name);
  if (known != standbys_.end() && known->found) return *known->found;
  return net::HostPort{receiver.sender_host, receiver.sender_port}.print();
}

void PostgresStreams::inherit(const PostgresStreams& before) {
  const auto forget_others = [this](std::optional<std::string>& sender) {
    if (sender && std::ranges::find(standbys_, *sender, &Standby::name) == standbys_.end()) sender.reset();
  };
  for (auto& standby : standbys_) {
    const auto known = std::ranges::find(before.standbys_, standby.name, &Standby::name);
    if (known == before.standbys_.end()) continue;
    standby = *known;
    forget_others(standby.named);
    forget_others(standby.found);
  }
}

}  // namespace qw::probes
