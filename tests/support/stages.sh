# shellcheck shell=bash
# Builds, times and counts the stages of tests/run.

passed=0 failed=0 skipped=0
failures=() timings=()
jobs=$(nproc)
# Tests with real servers mostly wait.
labs=$((jobs * 3))
# The tests start Python thousands of times, and a version manager's wrapper takes longer than Python itself.
if python=$(python3.15 -c 'import os, sys; print(os.path.realpath(sys.executable))' 2>/dev/null); then
  mkdir -p build/python && ln -sfn "$python" build/python/python3.15 && PATH=$PWD/build/python:$PATH
fi
export ASAN_OPTIONS=${ASAN_OPTIONS:-detect_leaks=1:strict_string_checks=1:detect_stack_use_after_return=1}
export UBSAN_OPTIONS=${UBSAN_OPTIONS:-print_stacktrace=1}
export TSAN_OPTIONS=${TSAN_OPTIONS:-halt_on_error=1:second_deadlock_stack=1}
for tool in ASAN TSAN UBSAN; do
  export ${tool}_SYMBOLIZER_PATH=/usr/bin/llvm-symbolizer-22
done

# CPU seconds of the whole machine: the lab's servers are no children of this script.
cpu_seconds() { awk -v hz="$(getconf CLK_TCK)" '$1 == "cpu" { print int(($2 + $3 + $4 + $7 + $8) / hz) }' /proc/stat; }

# stage NAME COMMAND...: runs a stage and prints its time. Its exit code is the stage's.
stage() {
  local name=$1 started=$SECONDS cpu code=0 outcome
  cpu=$(cpu_seconds)
  shift
  printf '\n== %s\n' "$name"
  "$@" || code=$?
  case $code in
    0) outcome=done ;;
    77) outcome="not available" ;;
    *) outcome=FAILED ;;
  esac
  printf -- '-- %s: %s, %d s\n' "$name" "$outcome" $((SECONDS - started))
  timings+=("$(printf '%6d %6d  %s' $((SECONDS - started)) $(($(cpu_seconds) - cpu)) "$name")")
  return $code
}

# check NAME COMMAND...: a stage that counts as one test.
check() {
  if stage "$@"; then
    passed=$((passed + 1))
  else
    failed=$((failed + 1))
    failures+=("$1")
  fi
}

# need NAME COMMAND...: a check without which nothing else can run.
need() {
  local before=$failed
  check "$@"
  [ "$failed" -eq "$before" ] || finish
}

# might NAME COMMAND...: a test that exits with 77 if it is unavailable, which is a failure only in CI.
might() {
  local code=0
  stage "$@" || code=$?
  case $code in
    0) passed=$((passed + 1)) ;;
    77) absent 77 "$1" ;;
    *) failed=$((failed + 1)) failures+=("$1") ;;
  esac
}

# absent CODE WHAT: something that cannot be had here leaves a part untested. 77: a tool or a registry is missing, which only CI must have.
absent() {
  echo "NOT TESTED: $2"
  if [ "$1" -ne 77 ] || [ "${CI:-}" = true ]; then
    failed=$((failed + 1)) failures+=("$2")
  else
    skipped=$((skipped + 1))
  fi
}

# tests NAME DIRECTORY CTEST-ARGUMENTS...: a stage whose tests are counted one by one.
tests() {
  local name=$1 directory=$2 report p f s
  shift 2
  report=$reports/${name//[^a-z0-9.]/-}.xml
  stage "$name" short_ctest --test-dir "$directory" --output-junit "$report" --output-on-failure --no-tests=error "$@"
  if read -r p f s < <(tests/support/junit "$report" "$directory") && [ $((p + f + s)) -gt 0 ]; then
    [ "${CI:-}" != true ] || f=$((f + s)) s=0
    passed=$((passed + p)) failed=$((failed + f)) skipped=$((skipped + s))
    [ "$f" -eq 0 ] || failures+=("$name")
  else
    failed=$((failed + 1))
    failures+=("$name: no test ran")
  fi
}

# has_tests DIRECTORY CTEST-ARGUMENTS...: whether the selection is not empty.
has_tests() { [[ $(ctest --test-dir "$1" --show-only "${@:2}") != *"Total Tests: 0" ]]; }

# beside COMMAND...: runs it in the background. `join` waits for it, and has its output and exit code.
beside() {
  "$@" >"$reports/beside.log" 2>&1 &
  beside=$!
}
join() {
  local code=0
  wait "$beside" || code=$?
  cat "$reports/beside.log"
  return $code
}

# begin NAME: each tier keeps its own JUnit files.
begin() {
  reports=$PWD/build/junit/${1//[^a-z]/-}
  rm -rf "$reports"
  mkdir -p "$reports"
}

finish() {
  printf '\nThe slowest tests, in seconds:\n'
  tests/support/junit --slowest "$reports"
  printf '\nSeconds of each stage; CPU includes the work in the background:\n  wall    CPU\n'
  printf '%s\n' "${timings[@]}" ''
  [ ${#failures[@]} -eq 0 ] || printf 'failed: %s\n' "${failures[@]}"
  printf 'in %d min %d s\n' $((SECONDS / 60)) $((SECONDS % 60))
  printf '%d passed, %d failed, %d skipped\n' "$passed" "$failed" "$skipped"
  [ "$failed" -eq 0 ]
  exit
}

# Every compiled file and every test would be a line of its own: show each 25th, what took over 5 s, and all that is not progress.
short_ctest() {
  ctest "$@" | awk '/^ *Start +[0-9]+: / { next }
       /Test +#[0-9]+: .* Passed +[0-9.]+ sec$/ && $(NF - 1) < 5 && ++n % 25 { next }
       { print; fflush() }'
}
shorter_ninja() { awk '/^\[[0-9]+\/[0-9]+\] / && ++n % 25 { next } { print; fflush() }'; }

# configure PRESET: Ninja runs CMake again when a source changes, but does not know the presets. Options that were set by hand stay.
configure() {
  local log=build/$1.configure.log
  if [ -e "build/$1/build.ninja" ] && [ "$log" -nt CMakePresets.json ]; then
    ninja -C "build/$1" build.ninja >"$log" 2>&1
  else
    cmake --preset "$1" >"$log" 2>&1
  fi || { tail -n 30 "$log"; rm "$log"; return 1; }
}

# build PRESET TARGET...
build() {
  configure "$1" && ninja -k 0 -C "build/$1" "${@:2}" | shorter_ninja
}

# build_tests PRESET NAME...: builds the programs that the tests of these directories need.
build_tests() {
  local selected
  configure "$1" && selected=$(tests/support/selection.py "build/$1/tests.tsv" "${@:2}") || return
  # shellcheck disable=SC2046
  build "$1" $(cut -d' ' -f3- <<<"$selected")
}

# pattern_of PRESET NAME...: a pattern for ctest that matches the tests of these directories of one tier.
pattern_of() { tests/support/selection.py "build/$1/tests.tsv" "${@:2}" | cut -d' ' -f2; }
