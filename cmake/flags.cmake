# Compiler flags of every target of ours; third-party headers come in as SYSTEM and are not held to them.

if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "Debug, Release, RelWithDebInfo, MinSizeRel or None" FORCE)
endif()
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
# Otherwise a library with generated sources waits until all libraries below it are built.
set(CMAKE_OPTIMIZE_DEPENDENCIES ON)
set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O2 -g1")
set(CMAKE_CXX_FLAGS_DEBUG "-O0 -g1")
option(QW_DIAGNOSTICS "Warnings, checks of format strings, and lines in the stack traces of a debug build" ON)
# Without optimisation, GCC emits clean-up code for the end of every object's lifetime, even if the object has no destructor.
set(QW_UNOPTIMISED_FLAGS "$<$<CXX_COMPILER_ID:GNU>:-fstack-reuse=none;-fno-lifetime-dse>")
if(NOT QW_DIAGNOSTICS)
  set(CMAKE_CXX_FLAGS_DEBUG "-O0")
  add_compile_definitions(FMT_CONSTEVAL=)
  add_compile_options("${QW_UNOPTIMISED_FLAGS}")
endif()

# mold links ten times faster. It links the tests and the debug builds, but nothing that is shipped.
find_program(MOLD mold)
if(MOLD AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NOT CMAKE_CROSSCOMPILING)
  set(QW_QUICK_LINKER MOLD)
endif()
if(CMAKE_BUILD_TYPE STREQUAL "Debug")
  set(CMAKE_LINKER_TYPE ${QW_QUICK_LINKER})
endif()
# The libraries are not installed, so they need no copies of their objects.
set(CMAKE_CXX_ARCHIVE_CREATE "<CMAKE_AR> qcsT <TARGET> <LINK_FLAGS> <OBJECTS>")
set(CMAKE_CXX_ARCHIVE_FINISH "")

# Ninja would start more compilers than there are cores, and each needs up to 2 GiB.
cmake_host_system_information(RESULT cores QUERY NUMBER_OF_LOGICAL_CORES)
cmake_host_system_information(RESULT mebibytes QUERY TOTAL_PHYSICAL_MEMORY)
math(EXPR compilers "(${mebibytes} + 1024) / 2048")
if(compilers GREATER cores)
  set(compilers ${cores})
elseif(compilers EQUAL 0)
  set(compilers 1)
endif()
set_property(GLOBAL APPEND PROPERTY JOB_POOLS compilers=${compilers})
set(CMAKE_JOB_POOL_COMPILE compilers)

# _FORTIFY_SOURCE needs optimisation, and a distribution that builds with the type None brings its own flags.
set(optimised OFF)
if(CMAKE_BUILD_TYPE MATCHES "Rel")
  set(optimised ON)
endif()
option(QW_HARDEN "Hardening flags; on by default in optimised builds" ${optimised})
option(QW_ASSERTIONS "Assertions of the standard library" OFF)
option(QW_FUZZ "Build the libFuzzer targets as fuzzers instead of replaying their corpora" OFF)
set(QW_SANITIZE "" CACHE STRING "Value of -fsanitize=")
option(QW_CCACHE "Compile through ccache, if it is installed, and share its results between checkouts" OFF)

find_program(CCACHE ccache)
if(QW_CCACHE AND CCACHE)
  set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/cmake/compile)
endif()

add_library(qw_flags INTERFACE)
target_include_directories(qw_flags INTERFACE ${PROJECT_SOURCE_DIR})
# Only the presets make warnings errors: a newer compiler's new warning must not stop a user's build.
target_compile_options(qw_flags INTERFACE
  -Wall -Wextra -Wpedantic -Wconversion -Wnon-virtual-dtor -Woverloaded-virtual -Wcast-align -Wformat=2 -Wimplicit-fallthrough
  -Wextra-semi -pthread)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # False alarms: members that a designated initialiser leaves at their defaults, file-local types in unity builds, old ABI changes.
  target_compile_options(qw_flags INTERFACE -Wno-missing-field-initializers -Wno-subobject-linkage -Wno-psabi)
  # GCC first collects its garbage at 1.1 GB, and then whenever its heap has grown by 60%. Earlier collections only cost time.
  target_compile_options(qw_flags INTERFACE --param=ggc-min-heapsize=700000 --param=ggc-min-expand=60)
else()
  # GCC's versions of these report harmless code.
  target_compile_options(qw_flags INTERFACE -Wsign-conversion -Wold-style-cast -Wshadow -Wnull-dereference -Wmismatched-tags)
endif()
# Fused multiply-add, the default on arm64, would round PromQL results differently from amd64.
target_compile_options(qw_flags INTERFACE -ffp-contract=off)
# Neither the checkout's place nor the build folder's is part of what is built: every path is as seen from the checkout. ccache turns
# paths below CCACHE_BASEDIR into ones that begin with "../..", hence the second line; of those that fit the last one counts.
file(RELATIVE_PATH QW_SOURCE_FROM_BUILD ${PROJECT_BINARY_DIR} ${PROJECT_SOURCE_DIR})
string(REGEX REPLACE "/$" "" QW_SOURCE_FROM_BUILD "${QW_SOURCE_FROM_BUILD}")
target_compile_options(qw_flags INTERFACE
  -ffile-prefix-map=${PROJECT_SOURCE_DIR}=. -ffile-prefix-map=${QW_SOURCE_FROM_BUILD}=.
  -ffile-prefix-map=${PROJECT_BINARY_DIR}=. -ffile-prefix-map=${PROJECT_BINARY_DIR}/=)
target_compile_definitions(qw_flags INTERFACE
  BOOST_ASIO_NO_DEPRECATED BOOST_ASIO_DISABLE_BOOST_COROUTINE
  BOOST_ASIO_SEPARATE_COMPILATION BOOST_BEAST_SEPARATE_COMPILATION)
# hiredis defines this for its users, and GCC ignores a precompiled header that was built without it.
target_compile_definitions(qw_flags INTERFACE _FILE_OFFSET_BITS=64)

if(QW_HARDEN)
  # What guards jumps and returns is each processor's own, and refused for any other.
  if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|AMD64|i.86)$")
    set(QW_HARDEN_JUMPS -fcf-protection=full)
  elseif(CMAKE_SYSTEM_PROCESSOR MATCHES "^(aarch64|arm64)$")
    set(QW_HARDEN_JUMPS -mbranch-protection=standard)
  endif()
  target_compile_options(qw_flags INTERFACE
    -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=3 -D_GLIBCXX_ASSERTIONS -fstack-protector-strong -fstack-clash-protection
    ${QW_HARDEN_JUMPS} -ftrivial-auto-var-init=zero)
  target_link_options(qw_flags INTERFACE -pie -Wl,-z,relro,-z,now,-z,noexecstack)
  # The linker can drop only whole sections.
  target_compile_options(qw_flags INTERFACE -ffunction-sections -fdata-sections)
endif()
if(QW_ASSERTIONS)
  target_compile_definitions(qw_flags INTERFACE _GLIBCXX_ASSERTIONS)
endif()
if(QW_FUZZ)
  # Coverage of our own code is what guides the fuzzers.
  target_compile_options(qw_flags INTERFACE -fsanitize=fuzzer-no-link)
endif()
if(QW_SANITIZE)
  target_compile_options(qw_flags INTERFACE -fsanitize=${QW_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer)
  target_link_options(qw_flags INTERFACE -fsanitize=${QW_SANITIZE})
  if(QW_SANITIZE MATCHES "undefined")
    # This one check opens a pipe to look at memory, and takes a lack of descriptors, which we test, for a wrong object.
    target_compile_options(qw_flags INTERFACE -fno-sanitize=vptr)
    # The path is relative, so that clones share the compiler cache. Only Ninja always compiles in the top directory.
    if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_GENERATOR STREQUAL "Ninja")
      target_compile_options(qw_flags INTERFACE -fsanitize-ignorelist=${QW_SOURCE_FROM_BUILD}/cmake/sanitizer_ignorelist.txt)
    endif()
  endif()
  # Asio recycles coroutine frames, which would hide a use after free.
  target_compile_definitions(qw_flags INTERFACE
    BOOST_ASIO_DISABLE_AWAITABLE_FRAME_RECYCLING BOOST_ASIO_DISABLE_SMALL_BLOCK_RECYCLING)
endif()
