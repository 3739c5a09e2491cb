# Selects the language standard, and stops with one message if the compiler cannot build the project.

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
# No source uses modules, and a scan for them would preprocess every file twice.
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)

function(qw_refuse_compiler reason)
  message(FATAL_ERROR "quorumwatch needs GCC 16 or newer, or clang 22 or newer. ${CMAKE_CXX_COMPILER} is ${reason}. "
                      "Install a suitable compiler (see \"Build tools\" in docs/install.md) and select it, for example:\n"
                      "  CXX=g++-16 cmake --fresh -B ${PROJECT_BINARY_DIR}\n")
endfunction()

if(NOT (CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 16) AND
   NOT (CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 22))
  qw_refuse_compiler("${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}")
endif()

# clang uses the system's standard library, which can be much older than clang itself.
include(CheckCXXSourceCompiles)
check_cxx_source_compiles([[
#include <version>
static_assert(_GLIBCXX_RELEASE >= 14);
int main() {}
]] QW_HAS_CXX23_LIBRARY)
if(NOT QW_HAS_CXX23_LIBRARY)
  unset(QW_HAS_CXX23_LIBRARY CACHE)
  qw_refuse_compiler("new enough, but it needs libstdc++ 14 or newer, which clang's --gcc-install-dir selects")
endif()
