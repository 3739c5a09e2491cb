#include "daemon/alerting/health/description.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "daemon/alerting/health/explanation.hpp"
#include "daemon/alerting/health/finders.hpp"
#include "daemon/alerting/health/implies.hpp"
#include "daemon/core/base/prose.hpp"
#include "daemon/core/base/words.hpp"

namespace qw::health {
namespace {

/// The texts of the other problems state their own duration, or do not depend on it.
bool shows_age(const Problem& problem) {
  const auto& code = *problem.code;
  return problem.figures.empty() && !code.is_measured() && !problem.target.name.empty() &&
         (code.impact == Impact::outage || code.id == ProblemCode::cluster_reset ||
          code.id == ProblemCode::member_unanswered);
}

/// A headline keeps its name, but describes the current symptoms and gives the most specific advice.
void update_headline_text(Episode& episode) {
  for (auto& headline : episode.problems) {
    if (!headline.is_headline) continue;
    const auto current = std::ranges::find_if(episode.problems, [&headline](const Problem& other) {
      return other.state == State::failing && stands_for(headline, other);
    });
    if (current == episode.problems.end()) continue;
    if (headline.state != State::failing || current->stage != Stage::reported)
      headline.first_step = current->first_step;
    if (headline.state != State::failing) {
      headline.text = current->text;
      headline.figures = current->figures;
      headline.sides = current->sides;
      continue;
    }
    for (const auto& other : episode.problems) {
      if (other.state != State::failing || other.stage == Stage::reported || other.target.name.empty())
        continue;
      // Each page about a consumer already states its status and its lag.
      if (other.code->group == Group::consumer) continue;
      // A lost quorum already explains why there is no leader.
      if (headline.code->id == ProblemCode::quorum_lost && other.code->id == ProblemCode::no_leader) continue;
      headline.text += " Also, " + other.text;
      headline.figures.insert(headline.figures.end(), other.figures.begin(), other.figures.end());
    }
  }
}

}  // namespace

std::string describe_problem(const Episode& episode, const Problem& problem,
                             std::vector<std::string>* figures) {
  auto text = shorten(problem.text, kMaxProblemText);
  // A headline stands for the other problems of its episode.
  const auto state = problem.is_headline
                         ? std::ranges::min_element(episode.problems, {}, &Problem::state)->state
                         : problem.state;
  const double age = seconds(problem.worded - problem.since);
  // Otherwise an alert for several short failures would show only the age of the last.
  if (episode.stay > kMaxCalm && problem.stage == Stage::reported) {
    text += fmt::format(" The problem has recurred, so this alert stays until it has been absent for {}.",
                        words::duration(episode.stay));
  } else if ((problem.impact == Impact::outage || problem.code->is_measured()) && episode.longest_gap > 0) {
    text += " The problem has recurred after a short recovery.";
  } else if (shows_age(problem) && age >= 1 && state != State::healthy) {
    const auto figure = words::duration(std::floor(age));
    text += fmt::format(" This began {} ago.", figure);
    if (figures != nullptr) figures->push_back(figure);
  }
  if (state == State::unknown && problem.doubt == Doubt::remains) {
    text += " The consumer's status has changed since, but its backlog has not shrunk.";
  } else if (state == State::unknown && problem.doubt == Doubt::idle) {
    text += " No failing request is observed any more, but none has been seen to succeed.";
  } else if (problem.state == State::unknown && problem.doubt == Doubt::worse) {
    text += " The problem has since become worse.";
  } else if (state == State::unknown && problem.code->period == 0) {
    text += describe_unconfirmed(
        std::ranges::max_element(episode.problems, {}, &Problem::last_observed)->last_observed);
  }
  if (problem.code->group == Group::shards && problem.notified.alerts.size() > 1)
    text += " The number of affected parts has at least doubled since the first page.";
  if (state == State::healthy) text += " The latest probe shows a recovery.";
  return text;
}

void update_texts(Episodes& episodes, WallTime now) {
  for (auto& [key, episode] : episodes) {
    for (auto& problem : episode.problems) {
      problem.worded = now;
      if (problem.code->shortest > 0 && problem.state == State::healthy) describe_ended_split(problem);
    }
    update_headline_text(episode);
  }
}

}  // namespace qw::health
