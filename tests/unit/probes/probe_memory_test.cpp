#include "probes/probe_memory.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace qw::probes {
namespace {

struct KeptEpoch {
  int value = 0;
};
struct KeptTerm {
  int value = 0;
};

TEST(ProbeMemory, TheStateOfAMemberLastsAsLongAsAProbeHasThatMember) {
  const auto memory = ProbeMemory::for_new_target();
  auto probe = memory.keep_each<KeptEpoch>(std::vector<std::string>{"a", "b"});
  probe.at("a")->value = 1;
  probe.at("b")->value = 2;
  probe = memory.keep_each<KeptEpoch>(std::vector<std::string>{"a"});
  memory.prune();
  probe = memory.keep_each<KeptEpoch>(std::vector<std::string>{"a", "b"});
  EXPECT_EQ(probe.at("a")->value, 1);
  EXPECT_EQ(probe.at("b")->value, 0);
}

TEST(ProbeMemory, TypesAndTargetsShareNothing) {
  const auto memory = ProbeMemory::for_new_target();
  const auto epoch = memory.keep<KeptEpoch>({}, 7);
  EXPECT_EQ(memory.keep<KeptEpoch>({}, 8)->value, 7);
  EXPECT_EQ(memory.keep<KeptTerm>()->value, 0);
  EXPECT_EQ(ProbeMemory::for_new_target().keep<KeptEpoch>()->value, 0);
  const ProbeMemory none;
  const auto first = none.keep<KeptEpoch>();
  EXPECT_NE(none.keep<KeptEpoch>(), first);
}

}  // namespace
}  // namespace qw::probes
