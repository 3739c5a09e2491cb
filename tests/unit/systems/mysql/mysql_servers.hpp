#pragma once
#include <gmock/gmock.h>
#include "probes/systems/mysql/mysql_groups.hpp"
#include "probes/systems/mysql/mysql_replication.hpp"
#include "tests/support/cpp/signal_rounds.hpp"

namespace qw::probes {

/// Scripted replies of servers, passed through the probe's facts and the signals.
class MysqlServers : public ::testing::Test {
 protected:
  MysqlState& add(const std::string& name, bool writable, std::string_view executed = "a:1-9",
                  const std::string& source = "") {
    auto& server =
        servers_[name] = {.values = {{{"server_uuid", name}, {"read_only", writable ? "OFF" : "ON"}}},
                          .gtids = wire::parse_mysql_gtids(executed).value()};
    auto& channels = server.channels.emplace();
    if (!source.empty()) channels.push_back({source + ".internal:3306", source, true, true});
    return server;
  }
  ReplicationChannel& channel(const std::string& name) { return servers_[name].channels.value().at(0); }
  void set(const std::string& name, const std::string& variable, int value) {
    servers_[name].values.values[variable] = std::to_string(value);
  }
  void add_without_gtids(const std::string& name, int logged, const std::string& source = "") {
    add(name, true, "", source).gtids.reset();
    set(name, "binlog_cache_use", logged);
  }
  void write(const std::string& name, std::string_view executed) {
    servers_[name].gtids = wire::parse_mysql_gtids(executed).value();
  }
  void poll(int rounds = 2) {
    // Tests add and remove servers, so each call is a change of members.
    auto members = timed_out_;
    for (const auto& [name, server] : servers_) members.push_back(name);
    replication_ = MysqlReplication(members, never_primary_, memory_);
    for (int i = 0; i < rounds; ++i) {
      std::vector<MysqlAnswer> answers;
      for (const auto& [name, server] : servers_) answers.push_back({name, seen_.asked(), server});
      Facts facts;
      replication_.add(answers, facts);
      for (const auto& name : timed_out_)
        facts.unanswered.push_back({name, seen_.asked(), Error(ErrorKind::timeout, "timed out")});
      add_mysql_groups(answers, answers.size() + unreachable_, facts);
      seen_.round(facts);
    }
  }

  std::map<std::string, MysqlState> servers_;
  std::size_t unreachable_ = 0;
  std::vector<std::string> timed_out_;
  std::vector<std::string> never_primary_;
  ProbeMemory memory_ = ProbeMemory::for_new_target();
  MysqlReplication replication_{std::vector<std::string>(), std::vector<std::string>()};
  SignalRounds seen_;
};

}  // namespace qw::probes
