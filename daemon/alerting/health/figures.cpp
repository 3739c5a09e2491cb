#include "daemon/alerting/health/figures.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <map>

#include "daemon/core/base/words.hpp"

namespace qw::health {
namespace {

constexpr Nanoseconds kLongestHeld = std::chrono::minutes(5);

/// Skips a match inside a longer word, such as the "3" of an address.
std::size_t find_figure(std::string_view text, std::string_view figure, std::size_t from) {
  for (auto at = text.find(figure, from); at != std::string_view::npos; at = text.find(figure, at + 1)) {
    if (at == 0 || text[at - 1] == ' ' || figure.starts_with(' ')) return at;
  }
  return std::string_view::npos;
}

void remove_qualifier(std::string& text) {
  for (const std::string_view qualifier : {"about ", "over ", "at least "}) {
    if (text.ends_with(qualifier)) text.resize(text.size() - qualifier.size());
  }
}

/// Appends the figure, and returns false if it is no measurement.
bool append_rounded(std::string_view figure, std::string& to) {
  const auto start = std::min(figure.find_first_of("123456789"), figure.find("0."));
  const auto end = std::min(figure.find_first_not_of("0123456789,.", start), figure.size());
  auto unit = figure.substr(end);
  if (start >= end || figure.starts_with(' ') || figure.contains('"') || unit.ends_with(" or more")) {
    to += figure;
    return false;
  }
  std::string digits(figure.substr(start, end - start));
  std::erase(digits, ',');
  const double value = std::strtod(digits.c_str(), nullptr);
  const double power = std::pow(10.0, std::floor(std::log10(value)));
  const double bound = power * (value >= 5 * power ? 5 : value >= 2 * power ? 2 : 1);
  // "1.5 hours" becomes "1 hour", but "ms" is no plural.
  if (bound == 1 && value > 1 && unit.size() > 4 && unit.ends_with('s')) unit.remove_suffix(1);
  remove_qualifier(to += figure.substr(0, start));
  to.append("at least ").append(words::exact(bound)).append(unit);
  return true;
}

}  // namespace

StableText stabilize(std::string_view text, std::span<const std::string> figures, const StableText& earlier,
                     SteadyTime now) {
  std::map<std::size_t, std::string_view> places;
  for (const auto& figure : figures) {
    auto at = find_figure(text, figure, 0);
    while (at != std::string_view::npos && !places.emplace(at, figure).second)
      at = find_figure(text, figure, at + 1);
  }
  StableText out{.text = {}, .facts = {}, .since = now};
  std::size_t done = 0, facts_done = 0;
  for (const auto& [at, figure] : places) {
    if (at < done) continue;
    out.text += text.substr(done, at - done);
    done = at + figure.size();
    if (append_rounded(figure, out.text)) continue;
    out.facts += out.text.substr(facts_done, out.text.size() - figure.size() - facts_done);
    facts_done = out.text.size();
  }
  out.text += text.substr(done);
  out.facts += out.text.substr(facts_done);
  return out.facts == earlier.facts && now - earlier.since < kLongestHeld ? earlier : out;
}

}  // namespace qw::health
