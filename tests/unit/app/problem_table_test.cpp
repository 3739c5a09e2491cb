// Runs the cases in problem_table/ through the verdict. Its README.md describes their format.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <stdexcept>
#include <utility>

#include "daemon/alerting/health/verdict.hpp"
#include "daemon/app/commands/reference.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/tuning.hpp"
#include "daemon/core/model/warnings.hpp"
#include "tests/support/cpp/source_dir.hpp"

namespace qw::problem_table {
namespace {

struct Row {
  std::string place;
  std::vector<std::string> cells;
};

struct Case {
  Row head;
  std::vector<Row> inputs, checks;
};

std::vector<std::string> fields(std::string_view text, char separator) {
  std::vector<std::string> out;
  for (const auto field : split(text, separator)) out.emplace_back(trim(field));
  return out;
}

std::vector<std::string> words(std::string_view text) {
  auto out = fields(text, ' ');
  std::erase(out, "");
  return out;
}

Labels parse_labels(std::string_view text) {
  Labels out;
  for (const auto& pair : fields(text, ';')) {
    if (!pair.empty()) out.set(pair.substr(0, pair.find('=')), pair.substr(pair.find('=') + 1));
  }
  return out;
}

std::vector<Case> read_cases(const std::filesystem::path& path) {
  std::vector<Case> out;
  std::ifstream file(path);
  int number = 0;
  for (std::string line; std::getline(file, line);) {
    Row row{.place = path.filename().string() + ":" + std::to_string(++number), .cells = fields(line, '|')};
    if (line.empty() || line.starts_with('#')) continue;
    if (!line.starts_with(' ')) {
      out.push_back({.head = std::move(row), .inputs = {}, .checks = {}});
      continue;
    }
    auto& current = out.at(out.size() - 1);
    auto& rows = row.cells.at(0).starts_with("at ") ? current.checks : current.inputs;
    rows.push_back(std::move(row));
  }
  return out;
}

std::optional<double> value_at(std::string_view schedule, int second) {
  std::optional<double> value;
  for (const auto& step : words(schedule)) {
    const auto parts = fields(step, ':');
    const int from = parts.size() == 1 || parts[0] == "every" ? 0 : std::stoi(parts[0]);
    if (parts[0] == "every") {
      second %= std::max(1, std::stoi(parts.back()));
    } else if (from <= second && parts.back() == "-") {
      value.reset();
    } else if (from <= second) {
      value = parts.back() == "age" ? second - from + 1 : std::stod(parts.back());
    }
  }
  return value;
}

std::pair<int, int> period_of(const Row& check) {
  const auto ends = fields(check.cells.at(0).substr(3), '-');
  return {std::stoi(ends.front()), std::stoi(ends.back())};
}

const MetricFamily& family_named(const std::string& suffix) {
  static const auto kAll = all_families();
  const auto found = std::ranges::find(kAll, std::string_view("quorumwatch_" + suffix), &MetricFamily::name);
  if (found == kAll.end()) throw std::invalid_argument("unknown metric " + suffix);
  return *found;
}

ErrorKind error_named(std::string_view text) {
  using enum ErrorKind;
  for (const auto kind : {refused, unreachable, protocol, rejected, credentials}) {
    if (name(kind) == text) return kind;
  }
  return timeout;
}

causes::Cause make_cause(const Labels& labels, double level, const TargetId& target) {
  causes::Cause cause;
  for (int kind = 0; kind <= std::to_underlying(causes::Kind::clock_skewed); ++kind) {
    if (causes::name(static_cast<causes::Kind>(kind)) == labels.get("kind"))
      cause.kind = static_cast<causes::Kind>(kind);
  }
  cause.host = labels.get("host");
  cause.peer = labels.get("peer");
  cause.summary = "Diagnosis.";
  cause.critical = level == 2;
  cause.affected = {{.target = target, .members = {"a"}, .blind = labels.get("blind") == "yes"}};
  return cause;
}

void add_sample(const MetricFamily& family, const Labels& labels, double value, Samples& samples,
                Round& round) {
  std::vector<Samples::Label> own;
  for (const auto& [label, text] : labels) {
    if (label != "error" && label != "votes" && label != "lineage" && label != "detail")
      own.push_back({.name = label, .value = text});
  }
  samples.add(family, value, own);
  if (const auto detail = labels.get("detail"); !detail.empty()) {
    Reading reading{.family = &family, .labels = {}, .value = value, .detail = std::string(detail)};
    for (const auto& [label, text] : own) reading.labels.emplace_back(label, text);
    round.facts->readings.push_back(std::move(reading));
  }
  if (family.name == metric::kProbeSuccess) round.success = value == 1;
  if (family.name == metric::kTargetIncomplete && value > 0) {
    const auto reason = std::ranges::find(kGapReasonNames, labels.get("reason")) - kGapReasonNames.begin();
    round.facts->warnings.push_back({.member = "",
                                     .text = "failed",
                                     .part = std::string(labels.get("part")),
                                     .reason = static_cast<GapReason>(reason)});
  }
  if (family.name == metric::kLeaderClaim && labels.get("votes") == "yes") {
    auto& claim = round.facts->claims.emplace_back();
    claim.member = labels.get("member");
    claim.tenure.lineage = labels.get("lineage");
    claim.claim = value == 1 ? Claim::leader : Claim::not_leader;
  }
  if (family.name == metric::kMemberUp && value == 0)
    round.facts->unanswered.push_back({.member = std::string(labels.get("member")),
                                       .asked = {},
                                       .error = Error(error_named(labels.get("error")), "failed")});
}

ConsumerActivity make_activity(const Labels& labels, double pause) {
  ConsumerActivity out;
  out.key = consumer_key(labels.get("consumer_group"), labels.get("topic"));
  if (!labels.get("members").empty()) out.has_members = labels.get("members") == "yes";
  out.has_progressed = pause == 0 || labels.get("commits") == "yes";
  out.pause = std::chrono::seconds(static_cast<int>(pause));
  if (pause > 0) out.positions = {1};
  return out;
}

void play_round(const Case& scenario, Round round, int second, health::Verdict& verdict) {
  Samples samples(round.target.system, round.target.name);
  causes::Causes causes;
  for (const auto& [place, cells] : scenario.inputs) {
    const auto value = value_at(cells.at(2), second);
    if (!value) continue;
    if (cells[0] == "cause") {
      causes.push_back(make_cause(parse_labels(cells[1]), *value, round.target));
    } else if (cells[0] == "pause") {
      round.consumers.push_back(make_activity(parse_labels(cells[1]), *value));
    } else if (cells[0] == "hint") {
      const auto labels = parse_labels(cells[1]);
      round.facts->warnings.push_back(
          hint(std::string(labels.get("text")), std::string(labels.get("member"))));
    } else {
      add_sample(family_named(cells[0]), parse_labels(cells[1]), *value, samples, round);
    }
  }
  std::ranges::sort(round.consumers, {}, &ConsumerActivity::key);
  round.samples = samples.take();
  round.layout = samples.layout();
  verdict.on_causes(std::move(causes));
  verdict.on_round(round);
}

void check_problems(const Row& check, int second, const health::Verdict& verdict) {
  std::vector<std::string> codes;
  std::string texts;
  for (const auto& episodes : verdict.state()) {
    for (const auto& [key, episode] : *episodes) {
      for (const auto& problem : episode.problems) {
        if (problem.stage != health::Stage::reported) continue;
        if (!problem.code->alert.empty()) codes.emplace_back(problem.code->name);
        texts += problem.text + " " + problem.first_step + " " + problem.members + " " + problem.sides + "\n";
      }
    }
  }
  std::ranges::sort(codes);
  auto expected = words(check.cells.at(1));
  std::ranges::sort(expected);
  SCOPED_TRACE(check.place + " at " + std::to_string(second) + " s");
  EXPECT_EQ(codes, expected);
  for (const auto& part : std::span(check.cells).subspan(2)) EXPECT_THAT(texts, testing::HasSubstr(part));
}

void run_case(const Case& scenario) {
  const auto settings = parse_labels(scenario.head.cells.at(1));
  const int interval =
      settings.get("interval").empty() ? 5 : std::stoi(std::string(settings.get("interval")));
  health::Verdict verdict;
  ASSERT_FALSE(scenario.checks.empty()) << scenario.head.place;

  const auto tuning = std::make_shared<Tuning>();
  tuning->hosts = std::make_shared<const HostNames>(HostNames{{"192.0.2.1", "db-1"}});
  if (settings.get("declared") == "yes") tuning->consumers.emplace_back().purpose = QueueUse::work;

  int second = 0;
  std::uint64_t rounds = 0;
  for (const auto& check : scenario.checks) {
    const auto [first, last] = period_of(check);
    ASSERT_TRUE(second <= first && first % interval == 0) << check.place << ": no round has this time";
    for (; second <= last; second += interval) {
      if (settings.get("restart") == std::to_string(second)) rounds = 0;
      Round round;
      round.target = {.system = std::string(settings.get("system")), .name = "t"};
      round.number = ++rounds;
      round.at = WallTime(std::chrono::seconds(second));
      round.success = true;
      round.tuning = tuning;
      round.started = round.finished = SteadyTime(std::chrono::seconds(second));
      play_round(scenario, std::move(round), second, verdict);
      if (second >= first) check_problems(check, second, verdict);
    }
  }
}

TEST(ProblemTable, EachCaseReportsExactlyItsProblems) {
  int count = 0;
  for (const auto& file : std::filesystem::directory_iterator(std::filesystem::path(test::source_dir()) /
                                                              "tests/unit/app/problem_table")) {
    if (file.path().extension() != ".txt") continue;
    for (const auto& scenario : read_cases(file.path())) {
      run_case(scenario);
      ++count;
    }
  }
  EXPECT_GT(count, 100);
}

}  // namespace
}  // namespace qw::problem_table
