#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "probes/probe.hpp"
#include "probes/systems/kafka/kafka_brokers.hpp"
#include "probes/systems/kafka/wire/kafka_quorum.hpp"

namespace qw::probes {

/// The controllers of a KRaft quorum, each asked itself: the one that leads describes the quorum, every other
/// one tells whom it follows, and in which epoch.
class KafkaControllers {
 public:
  /// A voter that has not fetched for `fetch_timeout` is one that the leader does not hear from.
  KafkaControllers(const KafkaAccess& access, const std::vector<net::HostPort>& members,
                   Nanoseconds fetch_timeout, const ProbeMemory& memory = {});

  bool empty() const { return controllers_.empty(); }
  bool include(const Question& question) const;
  /// Claims, positions and memberships of those in question.
  Task<Facts> ask(Question question, SteadyTime deadline);

 private:
  /// Kept across a change of members, because the controller may be unreachable by then.
  struct NodeId {
    std::optional<std::int32_t> value;
    bool votes = true;  ///< false if the last leader did not list it as a voter
  };
  struct Controller {
    Controller(std::string its_name, KafkaConnection its_connection, const ProbeMemory& memory)
        : name(std::move(its_name)), connection(std::move(its_connection)), id(memory.keep<NodeId>(name)) {}
    std::string name;  ///< as configured
    KafkaConnection connection;
    std::shared_ptr<NodeId> id;
    std::string cluster_id;  ///< as it said itself
  };
  /// What one controller said.
  struct Said;

  Task<Said> ask_one(Controller& controller, bool second_look, SteadyTime deadline);
  Task<Result<void>> query_cluster(Controller& controller, SteadyTime deadline);
  void learn(std::int32_t id, std::string_view name);
  void learn_voters(const Said& leader);
  const Controller* find(std::int32_t id) const;
  std::string name_of(std::int32_t id) const;
  void add_facts(const Said& said, Facts& into) const;
  void add_quorum(const Said& said, Facts& into) const;
  void add_listed_voters(Facts& into) const;
  std::optional<unsigned> heard_from(const wire::kafka::DescribeQuorumReply& quorum) const;
  Requirement majority(std::span<const Said> replies) const;
  void warn_of_strangers(const Said& said, Facts& into) const;

  const Clock& clock_;
  Nanoseconds fetch_timeout_;
  std::vector<std::unique_ptr<Controller>> controllers_;
  bool knows_voters_ = false;
};

}  // namespace qw::probes
