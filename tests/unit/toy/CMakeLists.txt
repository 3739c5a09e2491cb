set(toy ${CMAKE_CURRENT_BINARY_DIR})
add_custom_command(
  OUTPUT ${toy}/toy.cpp ${toy}/toy_test.cpp
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/extract.py ${PROJECT_SOURCE_DIR}/probes/README.md ${toy}
  DEPENDS extract.py ${PROJECT_SOURCE_DIR}/probes/README.md
  VERBATIM)
# Its own registry is linked before the library's, which then stays out.
file(CONFIGURE OUTPUT ${toy}/toy_registry.cpp CONTENT "#define QW_PROBE_KINDS ${QW_PROBE_KINDS},kToy\n#include \"probes/registry.cpp\"\n")
add_executable(quorumwatch_toy ${PROJECT_SOURCE_DIR}/daemon/main.cpp ${toy}/toy.cpp ${toy}/toy_registry.cpp)
target_link_libraries(quorumwatch_toy PRIVATE qw_loop)
add_executable(unit_toy ${toy}/toy.cpp ${toy}/toy_test.cpp)
target_link_libraries(unit_toy PRIVATE qw_loop GTest::gmock GTest::gtest GTest::gtest_main)
qw_test_code(quorumwatch_toy)
qw_test_code(unit_toy)
add_test(NAME unit.toy COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/toy_system.py
         $<TARGET_FILE:quorumwatch_toy> $<TARGET_FILE:unit_toy>)
set_tests_properties(unit.toy PROPERTIES LABELS unit TIMEOUT 300 WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
qw_test_needs(unit.toy quorumwatch_toy unit_toy)
