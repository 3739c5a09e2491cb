qw_precompile(system_headers OURS daemon/core/model/round.hpp)
qw_precompile(loop_headers LINK qw_small  # // BAD
  OURS daemon/core/model/round.hpp daemon/alerting/rules/rule_engine.hpp)
qw_precompile(test_headers OURS daemon/core/model/facts.hpp)  # // BAD
