# NAME_bench.cpp is a Google Benchmark program; results are ratios to a control in the same run (docs/performance.md).
file(GLOB bench_sources CONFIGURE_DEPENDS *_bench.cpp)
foreach(source ${bench_sources})
  get_filename_component(name ${source} NAME_WE)
  add_executable(${name} ${source})
  target_link_libraries(${name} PRIVATE qw_loop benchmark::benchmark)
endforeach()
target_sources(exposition_bench PRIVATE ../unit/web/metrics/collectable.cpp)
# The Kafka round is measured against the scripted brokers of the unit tests.
add_library(qw_scripted_kafka STATIC ../unit/systems/kafka/scripted_kafka.cpp ../unit/systems/kafka/scripted_kafka_answers.cpp)
target_link_libraries(qw_scripted_kafka PUBLIC qw_loop GTest::gtest)
target_link_libraries(kafka_round_bench PRIVATE qw_scripted_kafka)
add_executable(storm_kafka storm_kafka.cpp)
target_link_libraries(storm_kafka PRIVATE qw_scripted_kafka)
target_link_libraries(promql_bench PRIVATE qw_promql_scripts)
# What tests/bench/rtt_error holds against the delay line's own record.
add_executable(rtt_samples rtt_samples.cpp)
target_link_libraries(rtt_samples PRIVATE qw_loop)
