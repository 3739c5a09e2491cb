#include <algorithm>
#include <cstdint>

#include "daemon/core/model/observation_text.hpp"
#include "tests/simulator/model/cluster.hpp"

namespace qw::sim {
namespace {

/// A `nodes` target with STAMP and a fixed rate of packets. Each host's reflector runs while it has power.
class MeshCluster : public Cluster {
 public:
  using Cluster::Cluster;

  Sight sight_of(Index daemon) const override {
    Sight out{.decidable = {}, .is_complete = true};
    for (Index member = 0; member < size(); ++member) {
      if (host(member) == own_host(daemon)) continue;
      const bool responds = responds_to(daemon, member);
      out.has_response |= responds;
      out.is_complete &= responds;
      if (responds) add_path_harms(own_host(daemon), host(member), out.decidable);
    }
    out.misses_member = out.has_timeout = out.is_obstructed = !out.is_complete;
    reveal_members(daemon, out);
    return out;
  }

  void respond(Poll& poll) const override {
    constexpr std::uint32_t kPackets = 20;
    const auto own = own_host(poll.daemon);
    for (Index member = 0; member < size(); ++member) {
      if (host(member) == own) continue;
      const auto name = Environment::address_of(host(member));
      for (const auto& extra : poll.trains) {
        if (extra.member == name) send_train(poll, member, extra.packets);
      }
      if (!poll.trains.empty()) continue;
      if (send_train(poll, member, kPackets)) {
        fetch_observations(poll, member);
      } else {
        poll.facts.unanswered.push_back(
            {.member = name,
             .asked = poll.times,
             .error = Error(ErrorKind::timeout, "stamp: no response").at(ErrorStep::request)});
      }
    }
    if (poll.trains.empty() && !poll.facts.clocks.empty() && std::ranges::count(plan().hosts, own) > 0)
      read_clock(poll, own, Environment::address_of(own), "own", Nanoseconds(1), Nanoseconds{});
  }

 private:
  static constexpr int kHeavyLoss = 30;   // percent
  static constexpr int kSlowDelay = 100;  // ms

  Harms advance() override {
    Harms out;
    for (const auto from : env().scenario().daemons) {
      for (const auto to : plan().hosts) {
        if (from != to) add_path_harms(from, to, out);
      }
    }
    return out;
  }

  void add_path_harms(Index from, Index to, Harms& into) const {
    const auto path = env().path(from, to);
    into.set(Harm::packet_loss, path.loss > 0);
    into.set(Harm::heavy_packet_loss, path.loss >= kHeavyLoss);
    into.set(Harm::slow_path, path.delay >= kSlowDelay);
  }

  /// A random number that depends only on the packet (the finalizer of SplitMix64).
  static std::uint64_t chance_of(SteadyTime sent, Index from, Index to) {
    auto bits = static_cast<std::uint64_t>(sent.time_since_epoch().count()) + (from * 64) + (to * 4096);
    bits = (bits ^ (bits >> 30U)) * 0xbf58476d1ce4e5b9U;
    bits = (bits ^ (bits >> 27U)) * 0x94d049bb133111ebU;
    return bits ^ (bits >> 31U);
  }
  bool is_lost(const Poll& poll, Index member, SteadyTime sent) const {
    const auto own = own_host(poll.daemon);
    return !responds_to(poll.daemon, member) ||
           static_cast<int>(chance_of(sent, own, host(member)) % 100) < env().path(own, host(member)).loss;
  }

  /// Returns whether any packet was answered.
  bool send_train(Poll& poll, Index member, std::uint32_t packets) const {
    using std::chrono::microseconds;
    const bool is_extra = !poll.trains.empty();
    const auto own = own_host(poll.daemon);
    const Nanoseconds spacing = microseconds(is_extra ? 200 : 5000);
    const Nanoseconds round_trip = microseconds(300 + (1000 * env().path(own, host(member)).delay));
    PacketTrain train;
    train.member = Environment::address_of(host(member));
    train.method = "stamp";
    train.sent = packets;
    train.extra = is_extra;
    train.last_sent = poll.times.sent + (spacing * (packets - 1));
    train.asked = {poll.times.sent, train.last_sent + round_trip};

    std::uint64_t lost_forward = 0;
    for (auto sent = poll.times.sent; sent <= train.last_sent; sent += spacing) {
      if (is_lost(poll, member, sent)) {
        train.lost_at.push_back(sent);
        lost_forward += (chance_of(sent, own, host(member)) / 100) % 2;
        continue;
      }
      ++train.received;
      poll.facts.round_trips.push_back({.member = train.member,
                                        .method = train.method,
                                        .asked = {sent, sent + round_trip},
                                        .value = round_trip,
                                        .error = microseconds(20),
                                        .held = microseconds(30),
                                        .send_lag = Nanoseconds{}});
    }
    const bool responds = train.received > 0;
    if (responds) {
      train.lost_forward = lost_forward;
      train.lost_backward = train.lost_at.size() - lost_forward;
      poll.facts.responded.push_back({.member = train.member});
      read_clock(poll, host(member), train.member, train.method, Nanoseconds(1), round_trip);
    }
    poll.times.received = std::max(poll.times.received, train.asked.received);
    poll.facts.trains.push_back(std::move(train));
    return responds;
  }

  void fetch_observations(Poll& poll, Index member) const {
    if (plan().unshared || !poll.observations_of || is_lost(poll, member, poll.times.sent - Nanoseconds(1)))
      return;
    const auto text = poll.observations_of(host(member));
    if (!text) return;
    auto shared = parse_observations(*text, Environment::address_of(host(member)), poll.times).value();
    std::ranges::move(shared, std::back_inserter(poll.facts.observations));
  }
};

}  // namespace

std::unique_ptr<Cluster> make_mesh_cluster(const Environment& environment, Index number) {
  return std::make_unique<MeshCluster>(environment, number);
}

}  // namespace qw::sim
