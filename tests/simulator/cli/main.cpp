#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <set>

#include "tests/simulator/checker.hpp"
#include "tests/simulator/exception_counts.hpp"
#include "tests/support/cpp/source_dir.hpp"

namespace qw::sim {
namespace {

constexpr std::string_view kUsage =
    R"(usage: simulate SEEDS [OPTION]   checks seeds, and fails unless their failures are exactly the known ones
       simulate SEED           also prints the failures that are known, and shrinks the first one
       simulate 'SCENARIO'     prints the timeline of a scenario, and checks it

SEEDS is FIRST-LAST, or `listed`, `first-half` or `second-half` for those in tests/simulator/seeds.txt.

  --brief       does not shrink the failures
  --exceptions  counts the seeds that need each exception of the checks; also takes a scenario
  --failures    prints all failures, in the format of known_failures.txt
  --scenarios   prints the scenario of each seed, without running it
  --timelines   prints the timeline of each seed, so that two builds can be compared
)";

using Seeds = std::vector<std::uint32_t>;

std::vector<std::string> read_lines(const std::string& name) {
  std::ifstream file(test::source_dir() + "/tests/simulator/" + name);
  if (!file) throw std::invalid_argument("cannot read tests/simulator/" + name);
  std::vector<std::string> out;
  for (std::string line; std::getline(file, line);) {
    if (!line.empty() && !line.starts_with('#')) out.push_back(line);
  }
  return out;
}

void add_range(const std::string& range, Seeds& into) {
  const int first = std::stoi(range), last = std::stoi(range.substr(range.find('-') + 1));
  if (first < 0 || last < first) throw std::invalid_argument("the range of seeds is empty");
  for (int seed = first; seed <= last; ++seed) into.push_back(static_cast<std::uint32_t>(seed));
}

/// Empty if the word names no seeds.
Seeds parse_seeds(const std::string& word) {
  Seeds out;
  if (word.find_first_not_of("0123456789-") == std::string::npos) add_range(word, out);
  if (word != "listed" && word != "first-half" && word != "second-half") return out;
  for (const auto& line : read_lines("seeds.txt")) add_range(line, out);
  if (word != "listed")
    std::erase_if(out, [&word](std::uint32_t seed) { return (seed % 2 == 1) != (word == "first-half"); });
  return out;
}

std::set<std::string> known_failures(std::uint32_t seed) {
  std::set<std::string> out;
  for (const auto& line : read_lines("known_failures.txt")) {
    if (line.starts_with(fmt::format("seed {}:", seed))) out.insert(line);
  }
  return out;
}

std::string print_failure(std::uint32_t seed, const Violation& violation) {
  return fmt::format("seed {}: property {}: {}", seed, violation.property, violation.what);
}

bool show(const Scenario& scenario) {
  const auto run = simulate(scenario);
  fmt::print("{}{}", print_scenario(scenario), print_timeline(run));
  const auto violations = check_run(run);
  for (const auto& [property, what, where, at] : violations)
    fmt::print("{:6}  FAILED   property {}: {} ({})\n", at, property, what, where);
  return violations.empty();
}

bool check_seed(std::uint32_t seed, const Run& run, std::set<std::string> known, bool is_brief) {
  bool has_passed = true;
  for (const auto& violation : check_run(run)) {
    const auto line = print_failure(seed, violation);
    if (known.erase(line) > 0) continue;
    fmt::print("{}\n", line);
    if (std::exchange(has_passed, false) && !is_brief) show(shrink(run.scenario, violation));
  }
  for (const auto& line : known)
    fmt::print("no longer fails, so run `tests/deep/simulate --record`: {}\n", line);
  std::fflush(stdout);
  return has_passed && known.empty();
}

bool check_seeds(const Seeds& seeds, bool is_brief) {
  auto states = all_states(), pages = critical_alerts();
  unsigned failed = 0, excused = 0;
  for (const auto seed : seeds) {
    const auto run = simulate(draw_scenario(seed));
    for (const auto& reached : run.reached) {
      states.erase(reached);
      pages.erase(reached);
    }
    const auto known = known_failures(seed);
    excused += known.empty() ? 0U : 1U;
    failed += check_seed(seed, run, known, is_brief) ? 0U : 1U;
  }
  fmt::print("Never reached: {}\nNever paged: {}\n", fmt::join(states, " "), fmt::join(pages, " "));
  fmt::print("Of {} seeds, {} failed, and {} have known failures\n", seeds.size(), failed, excused);
  return failed == 0;
}

void print_failures(const Seeds& seeds) {
  for (const auto seed : seeds) {
    for (const auto& violation : check_run(simulate(draw_scenario(seed))))
      fmt::print("{}\n", print_failure(seed, violation));
    std::fflush(stdout);
  }
}

void print_scenarios(const Seeds& seeds) {
  for (const auto seed : seeds) {
    auto text = print_scenario(draw_scenario(seed));
    std::ranges::replace(text, '\n', ';');
    fmt::print("seed {}: {}\n", seed, text);
  }
}

void print_timelines(const Seeds& seeds) {
  for (const auto seed : seeds)
    fmt::print("seed {}\n{}", seed, print_timeline(simulate(draw_scenario(seed))));
}

void print_exceptions(const Seeds& seeds, const std::string& scenario) {
  ExceptionCounts counts;
  if (seeds.empty()) counts.add("this scenario", simulate(parse_scenario(scenario)));
  for (const auto seed : seeds) counts.add(fmt::format("seed {}", seed), simulate(draw_scenario(seed)));
  fmt::print("{}", counts.print());
}

bool run_command(const std::vector<std::string>& words) {
  if (words.empty() || words.size() > 2) throw std::invalid_argument("wrong number of arguments");
  const auto seeds = parse_seeds(words[0]);
  const auto option = words.size() == 2 ? words[1] : "";
  if (seeds.empty() && option.empty()) return show(parse_scenario(words[0]));
  if (option == "--exceptions") {
    print_exceptions(seeds, words[0]);
    return true;
  }
  if (seeds.empty()) throw std::invalid_argument("a scenario does not take " + option);
  if (option.empty() && words[0] == std::to_string(seeds[0]))
    return check_seed(seeds[0], simulate(draw_scenario(seeds[0])), {}, false);
  if (option.empty() || option == "--brief") return check_seeds(seeds, !option.empty());
  if (option == "--failures") {
    print_failures(seeds);
  } else if (option == "--scenarios") {
    print_scenarios(seeds);
  } else if (option == "--timelines") {
    print_timelines(seeds);
  } else {
    throw std::invalid_argument("unknown option " + option);
  }
  return true;
}

}  // namespace
}  // namespace qw::sim

int main(int argc, char** argv) {
  try {
    return qw::sim::run_command({argv + 1, argv + argc}) ? 0 : 1;
  } catch (const std::invalid_argument& error) {
    fmt::print(stderr, "simulate: {}\n{}", error.what(), qw::sim::kUsage);
    return 2;
  }
}
