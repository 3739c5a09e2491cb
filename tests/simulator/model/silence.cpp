#include "tests/simulator/model/silence.hpp"

#include <algorithm>
#include <fstream>
#include <iomanip>
#include <sstream>
#include <stdexcept>

#include "tests/support/cpp/source_dir.hpp"

namespace qw::sim {
namespace {

/// The label names that the link's template assigns to this variable.
std::set<std::string> read_template_list(const std::string& variable) {
  const auto start = variable + " := stringSlice ";
  std::ifstream file(test::source_dir() + "/deploy/quorumwatch.tmpl");
  for (std::string line; std::getline(file, line);) {
    if (!line.contains(start)) continue;
    std::istringstream words(line.substr(line.find(start) + start.size()));
    std::set<std::string> out;
    for (std::string word; words >> std::quoted(word) && word != "}}";) out.insert(word);
    return out;
  }
  throw std::invalid_argument("deploy/quorumwatch.tmpl lacks the list " + variable);
}

}  // namespace

Silence::Silence(const std::vector<Labels>& firing)
    : needs_scope_(
          std::ranges::none_of(firing, [](const Labels& alert) { return alert.get("scope").empty(); })) {
  static const auto kListed = read_template_list("$label"), kOmitted = read_template_list("$omitted");
  for (const auto& name : kListed) {
    for (const auto& alert : firing) values_[name].emplace(alert.get(name));
  }
  for (const auto& label : firing.front()) {
    const auto has_label = [&label](const Labels& alert) { return alert.get(label.first) == label.second; };
    // The link does not use `fault`, which `alerting.group_label` can rename.
    if (label.first != "fault" && !kOmitted.contains(label.first) && std::ranges::all_of(firing, has_label))
      values_[label.first].insert(label.second);
  }
}

bool Silence::mutes(const Labels& alert) const {
  return (!needs_scope_ || !alert.get("scope").empty()) &&
         std::ranges::all_of(
             values_, [&alert](const auto& entry) { return entry.second.contains(alert.get(entry.first)); });
}

}  // namespace qw::sim
