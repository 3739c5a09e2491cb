#pragma once
#include "daemon/base/name_filter.hpp"
#include "probes/common/consumer_options.hpp"
#include "probes/common/member_probe.hpp"
#include "probes/systems/nats/wire/nats_reply.hpp"

namespace qw::probes {

struct NatsSaid {
  std::string name;
  wire::NatsJetStream state;
  wire::NatsRafts rafts = {};  ///< none: the server is too old to tell terms
  std::string prefix = {};     ///< "edge/" where the target has several domains

  /// "ORDERS", in another account than the global one "shop/ORDERS".
  std::string topic(const std::string& account, const std::string& stream) const {
    return prefix + (account == "$G" ? stream : account + "/" + stream);
  }
  bool leads(const std::optional<wire::NatsGroup>& group) const {
    return !state.meta || !group || group->leader == name;
  }
};

/// What waits for consumers and mirrors, by the word of their leaders alone: followers tell old numbers for
/// hours.
class NatsBacklogs {
 public:
  explicit NatsBacklogs(QueueOptions options) : options_(std::move(options)) {}
  void add(std::span<const Answer<NatsSaid>> answers, Facts& into);

 private:
  struct Deliveries {
    std::string created;
    std::uint64_t all = 0, reached = 0, repeated = 0;
    SteadyTime seen;
  };
  void describe(const wire::NatsConsumer& consumer, Backlog& backlog);

  QueueOptions options_;
  std::map<std::pair<std::string, std::string>, Deliveries> deliveries_;  ///< by topic and consumer
};

}  // namespace qw::probes
