qw_precompile(system_headers OURS daemon/model/round.hpp)
qw_precompile(loop_headers LINK qw_small  # // BAD
  OURS daemon/model/round.hpp daemon/rules/rule_engine.hpp)
qw_precompile(test_headers OURS daemon/model/facts.hpp)  # // BAD
