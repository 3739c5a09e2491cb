# shellcheck shell=bash
# The parts of `tests/run deep`. tests/run sources this file, and builds the release preset before the first part.

parts=(suite extended tidy optimised promql senders versions recipes conformance harmless stops mistakes long packages kubernetes platforms tsan asan fuzz)

select_parts() {
  local part
  for part; do
    declare -F "deep_$part" >/dev/null || { echo "tests/run deep: unknown part '$part'; choose from: ${parts[*]}" >&2; return 1; }
  done
  [ $# -eq 0 ] || parts=("$@")
}

deep() {
  local part
  export QW_HANDOVERS=40 QW_ALERTMANAGER_AWAY=75
  # A member that 40 hand-overs cut off repeatedly keeps the warning QuorumwatchReadsFailing pending for up to 2 minutes.
  export QW_PATIENCE=${QW_PATIENCE:-150}
  for part in "${parts[@]}"; do "deep_$part"; done
}

deep_suite() {
  local -x QW_DEEP=1
  default_tier
  check "Patroni, for the repair drills" tests/packages recipes
  full_tier
}

deep_extended() { QW_DEEP=1 extended; }

deep_tidy() { might "lint: clang-tidy on all new files" tidy --all; }

deep_optimised() {
  check "build release, the rest" build release all
  tests "unit optimised, all" build/release -L unit -LE vectors -j "$jobs"
  tests "AWS test vectors" build/release -L vectors
  tests "CPU limits" build/release -L deep
}

deep_promql() {
  local binary
  check "promql beside Prometheus 2.42" tests/integration/prometheus/differential --queries 20000
  binary=$(tests/support/lab/build-prometheus) || { absent 77 "Prometheus 3, which could not be built"; return; }
  check "promql beside Prometheus 3" tests/integration/prometheus/differential --queries 20000 --server "$binary"
}

deep_senders() {
  local binary
  binary=$(tests/support/lab/build-prometheus) || absent 77 "Prometheus 3, which could not be built"
  check "both senders with Prometheus at 30 s" tests/deep/senders prometheus ${binary:+"$binary"}
}

# with_server NAME TESTS VARIABLE COMMAND...: runs the tests that match TESTS, with VARIABLE set to the output of COMMAND, which fetches the server.
# Tests that match $except are left out.
with_server() {
  local name=$1 pattern=$2 variable=$3 value
  shift 3
  value=$("$@") || { absent $? "$name"; return; }
  local -x "$variable=$value"
  tests "real servers, $name" build/release -L integration -R "$pattern" ${except:+-E "$except"} -j "$jobs"
}

# The jars are fetched before the tests, whose timeouts do not allow for a download.
kafka_version() { tests/support/lab/kafka-jars "$1" >&2 && echo "$1"; }

# The versions under "Tested with" on the systems' pages that the suite does not start.
deep_versions() {
  local redis='^integration\.redis\.'
  with_server "etcd 3.6" '[Ee]tcd' QW_ETCD_BINARY tests/support/lab/build-go etcd36
  with_server "etcd 3.7" '[Ee]tcd' QW_ETCD_BINARY tests/support/lab/build-go etcd37
  might "etcd with the listeners of k3s" tests/deep/k3s_etcd
  with_server "Consul 1.14" Consul QW_CONSUL_BINARY tests/support/lab/build-go consul
  with_server "Kafka 4.3" Kafka QW_KAFKA_VERSION kafka_version 4.3.1
  might "Kafka in other modes" tests/deep/kafka_modes
  # These tests reconfigure a running standby, which PostgreSQL 12 does not support.
  except='AStandbyOfAStandby|AStandbyThatLivesFromAnArchive|AStandbyClusterByItself' with_server "PostgreSQL 12" Postgres QW_POSTGRES_BINARIES tests/support/lab/postgres-binaries 12
  with_server "PostgreSQL 18" Postgres QW_POSTGRES_BINARIES tests/support/lab/postgres-binaries 18
  with_server "Redis 8.8" "$redis" QW_REDIS_BINARY tests/support/lab/conda-program redis-server 8.8.0
  with_server "Valkey 9.1" "$redis" QW_REDIS_BINARY tests/support/lab/conda-program valkey-server 9.1.0
  with_server "NATS 2.15" '^integration\.queues\.' QW_NATS_BINARY tests/support/lab/build-go nats215
  with_server "RabbitMQ 4.2" '^integration\.queues\.' QW_RABBITMQ_VERSION echo 4.2.5
  with_server "MongoDB 4.2" '^integration\.mongodb\.' QW_MONGODB_VERSION echo 4.2.15
  with_server "MongoDB 5.0" '^integration\.mongodb\.' QW_MONGODB_VERSION echo 5.0.3
  might "power cuts with default timeouts" tests/deep/power_cuts
  harmless_with "etcd 3.6" etcd QW_ETCD_BINARY tests/support/lab/build-go etcd36
  harmless_with "PostgreSQL 18" postgres QW_POSTGRES_BINARIES tests/support/lab/postgres-binaries 18
  harmless_with "MySQL 8.4" mysql QW_MYSQL_VERSION echo 8.4.2
}

deep_recipes() {
  check "packages for the recipes" tests/packages recipes
  might "the recipes on real servers" tests/deep/recipes
}

deep_conformance() { QW_HANG_SECONDS=600 might "conformance" tests/integration/conformance/run ${QW_RECORD:+--record}; }

# harmless_with NAME COLUMN VARIABLE COMMAND...: as with_server, for a column of the harmlessness suite.
harmless_with() {
  local name=$1 column=$2 variable=$3 value
  shift 3
  value=$("$@") || { absent $? "$name"; return; }
  might "harmless write checks, $name" env "$variable=$value" tests/integration/conformance/harmless "$column"
}

deep_harmless() {
  might "harmless write checks" tests/integration/conformance/harmless
  might "SQL write checks" tests/deep/sql_write_checks
  might "silent faults" tests/deep/silent_faults
  might "write checks of brokers" tests/deep/broker_write_checks
}

deep_stops() {
  check "Patroni and Ansible" tests/packages recipes
  might "ok-to-stop rules of the databases" tests/deep/database_stops
  might "ok-to-stop rules of the majority systems" tests/deep/quorum_stops
  might "ok-to-stop with the examples of the manual" tests/deep/example_stops
  might "ok-to-stop on random installations" tests/deep/random_stops
  might "the rolling reboot of the manual" tests/deep/rolling_reboot
}

deep_mistakes() { check "deliberate mistakes in the paging path" tests/deep/mistakes; }

deep_long() {
  might "one fault, one page" tests/deep/multi_host
  check "Patroni, for the random faults" tests/packages recipes
  might "random faults" tests/deep/campaign
  might "existing Alertmanagers" tests/deep/existing_alertmanagers
  might "five faults, five incidents" tests/deep/five_incidents
  check "build the comparison of the views" build release unit_app
  check "the views of every recording" tests/deep/views
  might "shared targets" tests/deep/shared_targets
  might "node daemons" tests/deep/node_daemons
  might "a fleet of ten daemons" tests/bench/fleet
  might "rare faults" tests/deep/rare_faults
  might "faults of brokers" tests/deep/broker_faults
  might "times between members" tests/deep/member_rtt
  might "a quiet mesh" tests/deep/quiet_mesh
  might "lag without a leader" tests/deep/replica_lag
  might "reasons and look-alikes" tests/deep/evidence
  might "healthy set-ups" tests/deep/healthy
  QW_PATIENCE=240 might "a busy hour" tests/deep/busy_hour
  might "a Celery application" tests/deep/celery
  check "short of memory" tests/deep/short_of_memory
  check "the large demo" tests/deep/large_demo
  might "an hour of trouble" tests/deep/trouble
}

deep_packages() {
  check "Debian package, compiled twice" tests/packaging/package --deep build/release
  might "all dependencies in a booted system" tests/packaging/dependencies build/release --all
  might "package formats" tests/deep/formats build/release
  might "upgrade from the previous release" tests/deep/upgrade build/release
  might "container image" tests/deep/image
  might "Dockerfile" tests/deep/image --from-source=dev
}

deep_kubernetes() { might "the chart on real nodes" tests/deep/kubernetes; }

deep_platforms() {
  might "Debian 13" tests/deep/platforms/debian13
  might "conda-forge" tests/deep/platforms/conda
  might "arm64 under QEMU" tests/deep/platforms/arm64
}

# The tests that are written in C++ and contain the probes.
programs_only='^integration\.[a-z]+\.[A-Z]'

deep_tsan() {
  local before=$failed
  check "build tsan" build_tests tsan unit integration
  [ "$failed" -eq "$before" ] || return
  # librdkafka cannot run under TSan, and a skipped test is a failure in CI.
  tests "unit tsan" build/tsan -L unit -LE vectors -E '^unit\.systems\.kafka\.KafkaCanary(InACluster|Alone|OfATarget\.IsSilent)' -j "$jobs"
  tests "systems tsan" build/tsan -L integration -R "$programs_only" -j "$jobs"
}

deep_asan() {
  local before=$failed
  check "build asan for systems" build_tests asan unit integration
  [ "$failed" -eq "$before" ] || return
  tests "slow unit tests, asan" build/asan -L slow -j "$jobs"
  QW_CHAOS_ROUNDS=1000 tests "systems asan" build/asan -L integration -R "$programs_only" -j "$jobs"
}

deep_fuzz() {
  local before=$failed
  check "build fuzz" build fuzz fuzz_programs
  [ "$failed" -ne "$before" ] || fuzz
}

# fuzz_one NAME: 60 s of one fuzz target on a copy of its corpus; what it finds stays in build/fuzz/found/.
fuzz_one() {
  local name=$1 work=build/fuzz/work/$1
  mkdir -p "$work" build/fuzz/found
  "build/fuzz/tests/fuzz/${name}_fuzz" -max_total_time=60 -timeout=10 -rss_limit_mb=2048 -print_final_stats=1 \
    -artifact_prefix="build/fuzz/found/$name-" "$work" "tests/fuzz/corpus/$name" >"build/fuzz/$name.log" 2>&1 ||
    { tail -n 40 "build/fuzz/$name.log"; return 1; }
  grep -h 'number_of_executed_units' "build/fuzz/$name.log" | sed "s|^|$name: |"
}
export -f fuzz_one

fuzz_all() {
  local name
  for name in tests/fuzz/*_fuzz.cpp; do basename "$name" _fuzz.cpp; done |
    xargs -P 2 -I{} bash -c 'fuzz_one {} && touch build/fuzz/{}.clean'
}

fuzz() {
  local name
  rm -f build/fuzz/*.clean
  stage "fuzzing, 60 s each" fuzz_all
  for name in tests/fuzz/*_fuzz.cpp; do
    name=$(basename "$name" _fuzz.cpp)
    if [ -e "build/fuzz/$name.clean" ]; then
      passed=$((passed + 1))
    else
      failed=$((failed + 1)) failures+=("fuzz $name")
    fi
  done
}
