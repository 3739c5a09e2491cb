#pragma once
#include "tests/unit/systems/kafka/kafka_fixture.hpp"

namespace qw::probes {

class KafkaControllersTest : public KafkaFixture {
 protected:
  /// Controllers 101, 102 and 103, of which the first one leads in epoch 5.
  void SetUp() override {
    for (const int id : {101, 102, 103}) {
      controllers_.push_back(std::make_unique<Scripted>(io_, cluster_, id));
      controllers_.back()->quorum = {101, 5, false, {{101, 900}, {102, 890}, {103, 100}}};
    }
    for (auto& controller : controllers_) {
      for (auto& other : controllers_) controller->controllers.push_back(other.get());
    }
  }
  void TearDown() override {
    for (auto& controller : controllers_) run(stopped(*controller));
    KafkaFixture::TearDown();
  }
  void watch_controllers() {
    std::string list;
    for (const auto& controller : controllers_) list += (list.empty() ? "" : ", ") + controller->address();
    watch("controllers: [" + list + "], quorum_fetch_timeout: 1s");
  }
  Scripted& controller(std::size_t i) { return *controllers_[i]; }
  const LeadershipClaim* claim_of(const Facts& facts, std::size_t i) {
    return find_in(facts.claims, &LeadershipClaim::member, controller(i).address());
  }

 private:
  static Task<bool> stopped(Scripted& controller) {
    co_await controller.stop();
    co_return true;
  }
  std::vector<std::unique_ptr<Scripted>> controllers_;
};

}  // namespace qw::probes
