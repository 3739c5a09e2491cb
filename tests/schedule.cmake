# How tests/run schedules the tests that run side by side. Read twice: by CMake for the scripts, and by ctest for the tests
# that it discovers in programs.
if(PROJECT_NAME)
  get_property(names GLOBAL PROPERTY QW_TEST_NAMES)
  list(TRANSFORM names REPLACE ".+" "\${\\0_TESTS}")
  file(WRITE ${CMAKE_CURRENT_BINARY_DIR}/discovered.cmake "set(tests ${names})\n")
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/discovered.cmake ${CMAKE_CURRENT_LIST_FILE})
  get_property(tests DIRECTORY PROPERTY TESTS)
endif()

function(schedule pattern)
  list(FILTER tests INCLUDE REGEX "${pattern}")
  if(tests)
    set_tests_properties(${tests} PROPERTIES ${ARGN})
  endif()
endfunction()

# Only `tests/run deep` needs this data. The tokens' own tests compare the signer with AWS's libraries.
schedule("^unit\\.probes\\.Sigv4\\.MatchesTheAwsTestSuite$" LABELS vectors)
# Unoptimised, each of these takes over 15 s, and minutes under the sanitizers. The extended tests run them optimised.
schedule("^unit\\..*\\.(PassesTheShippedFiles|TargetsAreSpreadEvenly|TenMillionStreams|WhereverTheFileWasCut)" LABELS slow TIMEOUT 900 COST 100)
# Fewer cases would change what these assert, so they also run only optimised.
schedule("^unit\\.alerting\\.causes\\.(GeneratedFaults\\.|MeshOfDaemons\\..*/500)|^unit\\.history\\.journal\\..*(OfALongTrouble|NeverTakeMoreThanTheirBound)"
  LABELS slow COST 100)
schedule("^unit\\.signals\\.LossTruth\\.LossInBursts" LABELS slow COST 100)
# These mostly wait, so they start first.
schedule("^unit\\..*\\.(InShadowModeWhatPrometheusRaises|TheReportFollowsTheValue|DoNotResolveTheAlertsOfADeadTarget|NobodyWaitsForAServer)" COST 100)

# These measure time, and run after all other tests.
schedule("^integration\\.[a-z]+\\.[A-Za-z/]+Timed\\.|^e2e\\.(alert_state|at_rest|hostile_targets|placement|report)$" LABELS timed)
schedule("^bench\\." LABELS timed RUN_SERIAL ON)

# These would double the time that the full tier spends on real servers. The full tier keeps a test of each system, of both demos, of the
# runbooks and of the package. `tests/run deep extended` and `tests/run full NAME` run them.
schedule("^e2e\\.(dashboards|demo|incident|maintenance|replaced_pods|runbooks_hardened|runbooks_secured|usual_mistakes)$" LABELS extended)
schedule("^packaging\\.(apiserver|booted|dependencies|nodes|tarball)$|^integration\\..*\\.(events|managed)$" LABELS extended)
schedule("^simulator\\.(second|week)$|^integration\\.(mysql\\.drills|service\\.firewall|application\\.lag_recipes|haproxy\\.failover_path)$" LABELS extended)

# PROCESSORS is a test's share of the three slots per core; COST starts the long tests first.
schedule("^integration\\.[a-z_.]+$|^packaging\\.|^e2e\\.|^replay\\.|^smoke$" COST 50)
schedule("^integration\\..*(Kafka|Zookeeper)|^e2e\\.(accounts|runbooks_hardened|runbooks_secured)$|^integration\\..*\\.(cassandra|events|managed|queues)$"
  PROCESSORS 3 COST 100)
# The 40 hand-overs of `tests/run deep` take about ten minutes.
schedule("^integration\\.consul\\.ConsulServers\\.CountEachElectionOnce" TIMEOUT 1500)
# Chromium and Prometheus keep a core busy.
schedule("^e2e\\.dashboards\\.drawing$" PROCESSORS 3 COST 100)
# A control plane and two nodes.
schedule("^packaging\\.nodes$" PROCESSORS 2)
# They first bootstrap a Debian tree.
schedule("^packaging\\.(booted|dependencies|service)$" TIMEOUT 1800)
# The other tests of the package wait for this one.
schedule("^packaging\\.(package|service)$" COST 200)
# A demo keeps more than a core busy.
schedule("^e2e\\.(dashboards|demo|incident|runbooks)$" PROCESSORS 5 COST 300 RESOURCE_LOCK demo)
