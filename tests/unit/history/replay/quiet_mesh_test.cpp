// Plays a seeded lossy path through the mesh's schedule and packet accounting, the signals and the shipped
// rule.
#include <gtest/gtest.h>

#include <fstream>
#include <random>
#include <sstream>

#include "daemon/history/replay/rule_player.hpp"
#include "probes/network/nodes/adaptive_rate.hpp"
#include "probes/network/nodes/nodes_orders.hpp"
#include "probes/network/nodes/train.hpp"
#include "probes/signals/round_trip/round_trip.hpp"
#include "tests/support/cpp/sanitized.hpp"
#include "tests/support/cpp/source_dir.hpp"

namespace qw::probes {
namespace {

using namespace std::chrono_literals;

replay::RulePlayer round_trip_rules() {
  static const auto kGroups = [] {
    std::stringstream text;
    text << std::ifstream(qw::test::source_dir() + "/dashboards/alerts/round_trip.rules.yml").rdbuf();
    return rules::read_rule_file(text.str(), "round_trip.rules.yml").groups;
  }();
  rules::GroupSettings settings;
  settings.interval = 5000;
  settings.external_labels = std::make_shared<const Labels>();
  return {kGroups, settings};
}

/// One of a daemon's ten paths, with the default interval and timeout. Only requests are lost.
class QuietPath {
 public:
  explicit QuietPath(unsigned seed) : random_(seed) {
    for (int i = 0; i < 12; ++i) round();
  }

  /// From a random moment within the next interval.
  void lose(double share) {
    loss_ = share;
    onset_ = start_ + std::chrono::milliseconds(random_() % 5000);
  }

  /// Returns the packets that were sent.
  std::uint64_t round() {
    const auto deadline = start_ + 2s;
    now_ = start_;
    signals_.begin();
    auto sent =
        poll({.packets = NodesPace().packets, .limit = rate_.begin_round(10, 1)}, false, deadline - 250ms);
    for (int i = 0; i < 4 && now_ < deadline; ++i) {
      for (const auto& wanted : signals_.ask_trains())
        sent += poll({.packets = wanted.packets}, true, deadline);
    }
    publish();
    start_ += 5s;
    return sent;
  }

  /// The seconds from the start of the loss, or infinity.
  double fired_after(std::string_view alert) const {
    const auto found = std::ranges::find(alerts_.all(), alert, &replay::Fired::alert);
    return found == alerts_.all().end() ? HUGE_VAL
                                        : seconds(found->from.time_since_epoch() - onset_.time_since_epoch());
  }

 private:
  struct Lane {
    TrainBook book{1'000'000};
    std::uint32_t reflected = 0;
  };

  PacketTrain send(const TrainOrder& order) {
    auto& [book, reflected] = lanes_.at(order.lane);
    book.begin();
    // The additional packet fetches the reflector's last timestamp.
    for (std::uint32_t i = 0; i <= order.packets; ++i) {
      net::Arrival arrival{};
      auto& at = arrival.read.steady;
      at = order.departure(std::min(i, order.packets - 1));
      const auto sequence = book.plan(at);
      book.sent(sequence, arrival.read, arrival.read);
      const bool is_lost = at >= onset_ && std::bernoulli_distribution(loss_)(random_);
      if (!is_lost)
        book.answered(sequence, arrival, Reflected{.received = {}, .sent = {}, .sequence = reflected++});
      now_ = std::max(now_, at);
    }
    if (book.outstanding() > 0) now_ = std::max(now_, book.give_up_at());
    return book.end(now_);
  }

  std::uint64_t poll(const NodeShare& share, bool extra, SteadyTime deadline) {
    const NodeWay way{.member = "b", .to = {}};
    Facts facts;
    std::uint64_t sent = 0;
    for (const auto& order : make_orders({&way, 1}, {&share, 1}, 0, 4,
                                         extra ? kBurstSpacing : NodesPace().spacing, now_, deadline)) {
      auto& train = facts.trains.emplace_back(send(order));
      train.member = order.member;
      train.method = "stamp";
      train.path = order.path;
      train.extra = extra;
      sent += train.sent;
    }
    std::vector<const PacketTrain*> trains;
    for (const auto& train : facts.trains) trains.push_back(&train);
    rate_.observe(trains);
    signals_.observe(facts);
    return sent;
  }

  void publish() {
    signals_.report(now_, samples_);
    auto out = std::make_shared<Round>();
    out->target = {.system = "nodes", .name = "mesh"};
    out->number = ++rounds_;
    out->started = start_;
    out->finished = now_;
    out->success = true;
    out->samples = samples_.take();
    rules_.observe(out);
    for (const auto& event : rules_.take_events()) alerts_.observe(event);
  }

  std::mt19937_64 random_;
  double loss_ = 0;
  SteadyTime start_{1'795'000'000s}, now_, onset_;
  std::array<Lane, 4> lanes_;
  AdaptiveRate rate_;
  signals::RoundTrips signals_;
  Samples samples_{"nodes", "mesh"};
  replay::RulePlayer rules_ = round_trip_rules();
  replay::FiredBook alerts_;
  std::uint64_t rounds_ = 0;
};

/// The share of the seeds in which the alert fires within `limit` seconds.
double share_alerted(double loss, double limit) {
  const char* wanted = std::getenv("QW_SEEDS");
  const auto seeds = static_cast<unsigned>(std::clamp(wanted != nullptr ? std::atoi(wanted) : 0, 40, 400));
  std::vector<double> times;
  for (unsigned seed = 1; seed <= seeds; ++seed) {
    QuietPath path(seed);
    path.lose(loss);
    for (int i = 0; i < 120 && std::isinf(path.fired_after("QuorumwatchPacketLoss")); ++i) path.round();
    times.push_back(path.fired_after("QuorumwatchPacketLoss"));
  }
  std::ranges::sort(times);
  const auto share = static_cast<double>(std::ranges::upper_bound(times, limit) - times.begin()) / seeds;
  std::printf("loss %.2f: median %.0f s, longest %.0f s, %.1f%% in time\n", loss, times[seeds / 2],
              times.back(), 100 * share);
  EXPECT_GT(times.front(), 0);
  return share;
}

TEST(QuietMesh, ReportsFivePercentLossWithinAMinute) {
  EXPECT_GE(share_alerted(0.05, 60), 0.95) << "the rule waits for a cause";
}

TEST(QuietMesh, ReportsOnePercentLossWithinFiveMinutes) {
  EXPECT_GE(share_alerted(0.01, 300), 0.99);
}

TEST(QuietMesh, ReportsLastingHeavyLossOnlyAndBecomesQuietAgain) {
  for (const int rounds : {3, 20}) {
    QuietPath path(1);
    EXPECT_EQ(path.round(), 16U);
    path.lose(0.5);
    for (int i = 0; i < rounds; ++i) path.round();
    path.lose(0);
    for (int i = 0; i < 20; ++i) path.round();
    EXPECT_EQ(std::isfinite(path.fired_after("QuorumwatchHeavyPacketLoss")), rounds == 20);
    EXPECT_EQ(path.round(), 16U);
  }
}

TEST(QuietMesh, DoesNotReportHarmlessLoss) {
  QuietPath path(1);
  path.lose(0.001);
  for (int i = 0; i < qw::test::repeated(17'280); ++i) path.round();
  EXPECT_TRUE(std::isinf(path.fired_after("QuorumwatchPacketLoss")));
}

}  // namespace
}  // namespace qw::probes
