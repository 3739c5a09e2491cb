# Our PromQL beside Prometheus': its own test scripts, and a differential fuzzer against the real server (README.md).
set(sources fix_times.cpp memory_source.cpp script.cpp script_runner.cpp script_values.cpp)
list(TRANSFORM sources PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
qw_unity(qw_promql_scripts sources ${QW_PURE_UNIT_FILES})
add_library(qw_promql_scripts STATIC ${sources})
target_link_libraries(qw_promql_scripts PUBLIC qw_pure)
add_executable(promql_scripts promql_scripts.cpp)
target_link_libraries(promql_scripts PRIVATE qw_promql_scripts)
qw_test_code(promql_scripts)
set_target_properties(promql_scripts PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})

# Without QW_PROMETHEUS_DATA the tests are skipped. The floor keeps a count from shrinking unseen.
add_test(NAME unit.alerting.promql.scripts_3 COMMAND sh -c [["$0" --at-least=752 "$QW_PROMETHEUS_DATA/v3.5.5"]] $<TARGET_FILE:promql_scripts>)
add_test(NAME unit.alerting.promql.scripts_2 COMMAND sh -c [["$0" --closed --at-least=566 "$QW_PROMETHEUS_DATA/v2.42.0"]] $<TARGET_FILE:promql_scripts>)
set_tests_properties(unit.alerting.promql.scripts_3 unit.alerting.promql.scripts_2 PROPERTIES LABELS unit SKIP_RETURN_CODE 77)
qw_test_needs(unit.alerting.promql.scripts_3 promql_scripts)
qw_test_needs(unit.alerting.promql.scripts_2 promql_scripts)

add_executable(promql_answers promql_answers.cpp)
target_link_libraries(promql_answers PRIVATE qw_promql_scripts)
qw_test_code(promql_answers)
