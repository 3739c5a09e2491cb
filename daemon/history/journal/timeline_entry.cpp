#include "daemon/history/journal/timeline_entry.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "daemon/core/base/ascii.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::journal {
namespace {

/// The start of an event's text that only repeats its label, as this and earlier releases store it.
constexpr auto kRedundantPrefixes =
    std::to_array<std::string_view>({"pending", "firing", "resolved", "condition cleared", "it is pending",
                                     "it fires", "it has ended", "it is over"});

/// Conditions whose identifier (Event::what) is not readable as it stands.
constexpr auto kConditionNames = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"apart", "clocks apart"},
    {"at_risk", "quorum at risk"},
    {"components", "primary component"},
    {"cut_off", "network partition"},
    {"errant", "errant transactions"},
    {"fenced", "fenced split brain"},
    {"identity", "different clusters"},
    {"incomplete", "monitoring incomplete"},
    {"inquorate", "no quorum"},
    {"io_waits", "I/O blocked"},
    {"isolated", "isolated leader"},
    {"leftover", "unused multipath map"},
    {"loss", "packet loss"},
    {"loss_backward", "return path loss"},
    {"loss_forward", "forward path loss"},
    {"lost", "quorum lost"},
    {"member_silent", "member unreachable"},
    {"metadata", "metadata split"},
    {"name_behind", "stale DNS record"},
    {"no_answer", "no replies"},
    {"no_delay", "no lock delay"},
    {"odd_schema", "schema disagreement"},
    {"outlier", "clock outlier"},
    {"own_outlier", "local clock outlier"},
    {"sees_dead", "nodes reported down"},
    {"silent", "target unreachable"},
    {"skewed", "clock skew"},
    {"slow_peer", "CPU starvation"},
    {"slow_self", "local CPU starvation"},
    {"slow_wire", "high latency"},
    {"takeover", "unfenced takeover"},
    {"takes_none", "delivery failure"},
    {"unclean", "unclean nodes"},
    {"unfenced", "split brain"},
    {"warned", "warning"},
});

/// The verbs in the descriptions of problems and causes.
// clang-format off
constexpr auto kPastTenses = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"accept", "accepted"}, {"accepts", "accepted"}, {"acts", "acted"}, {"allows", "allowed"},
    {"are", "were"}, {"belong", "belonged"}, {"belongs", "belonged"}, {"blocks", "blocked"},
    {"can", "could"}, {"cannot", "could not"}, {"claim", "claimed"}, {"claims", "claimed"},
    {"comes", "came"}, {"delays", "delayed"}, {"differs", "differed"}, {"disagree", "disagreed"},
    {"disagrees", "disagreed"}, {"do", "did"}, {"does", "did"}, {"drops", "dropped"},
    {"exceeds", "exceeded"}, {"expires", "expired"}, {"fail", "failed"}, {"fails", "failed"},
    {"flaps", "flapped"}, {"gets", "got"}, {"goes", "went"}, {"hang", "hung"}, {"hangs", "hung"},
    {"has", "had"}, {"have", "had"}, {"holds", "held"}, {"is", "was"}, {"keep", "kept"}, {"keeps", "kept"},
    {"lacks", "lacked"}, {"loses", "lost"}, {"makes", "made"}, {"may", "might"}, {"move", "moved"},
    {"needs", "needed"}, {"pass", "passed"}, {"passes", "passed"}, {"reach", "reached"},
    {"reaches", "reached"}, {"receives", "received"}, {"refuse", "refused"}, {"refuses", "refused"},
    {"reject", "rejected"}, {"rejects", "rejected"}, {"replicates", "replicated"}, {"report", "reported"},
    {"reports", "reported"}, {"resolves", "resolved"}, {"respond", "responded"}, {"responds", "responded"},
    {"retains", "retained"}, {"return", "returned"}, {"returns", "returned"},
    {"runs", "ran"}, {"see", "saw"}, {"serve", "served"},
    {"serves", "served"}, {"stall", "stalled"}, {"stalls", "stalled"}, {"will", "would"},
});
// clang-format on
/// The word after these is no finite verb.
constexpr std::string_view kBeforeOtherForms[] = {"can", "cannot", "could", "may",  "must",
                                                  "not", "the",    "to",    "will", "would"};

/// Letters and digits only, so that a label needs no escaping in Markdown.
std::string spaced(std::string identifier) {
  std::ranges::replace_if(identifier, [](char c) { return !is_alphanumeric(c); }, ' ');
  return identifier;
}

std::string condition_name(const Event& event) {
  if (event.kind == Kind::delivery && event.what == "silent") return "shadow mode";
  for (const auto& [what, words] : kConditionNames) {
    if (what == event.what) return std::string(words);
  }
  return spaced(event.what);
}

std::string alert_label(const Event& event) {
  if (event.change != Change::ended) return spaced(event.what);
  if (event.what != "firing") return "no longer " + spaced(event.what);
  return event.text.starts_with(kHandedOverPrefix) ? "handed over" : "resolved";
}

std::string entry_label(const Event& event) {
  if (event.change == Change::happened) return "";
  if (event.kind == Kind::alert) return alert_label(event);
  if (event.change == Change::began) return "began";
  return event.what.empty() ? "ended" : "ended (" + condition_name(event) + ")";
}

std::string_view without_redundant_prefix(std::string_view text) {
  for (const auto prefix : kRedundantPrefixes) {
    if (!text.starts_with(prefix)) continue;
    const auto rest = text.substr(prefix.size());
    if (rest.empty()) return rest;
    if (rest.starts_with(": ")) return rest.substr(2);
  }
  return text;
}

}  // namespace

TimelineEntry timeline_entry(const Event& event) {
  auto label = entry_label(event);
  if (label.empty()) return {.label = "", .text = event.text.empty() ? event.what : event.text};
  return {.label = std::move(label), .text = std::string(without_redundant_prefix(event.text))};
}

std::string title_of(const Event& event) {
  if (event.kind == Kind::alert) {
    auto summary = without_redundant_prefix(event.text);
    if (summary.ends_with('.')) summary.remove_suffix(1);
    return std::string(summary.empty() ? evidence_named(event, "alertname") : summary);
  }
  if (event.what == "lag") return "replication lag";
  if (event.what.contains('_')) return condition_name(event);
  if (event.kind == Kind::election && event.change == Change::happened)
    return event.what == "unknown" ? "election" : event.what + " election";
  return (event.kind == Kind::consumer ? "consumer " : "") + condition_name(event);
}

std::string describe(const Event& event, bool has_ended) {
  if (event.kind == Kind::alert) {
    const auto description = evidence_named(event, "description");
    return description.empty() ? title_of(event) : std::string(description);
  }
  auto text = has_ended ? in_past_tense(event.text) : event.text;
  if (event.kind == Kind::cause) return text;
  if (!event.subject.empty()) return event.subject + ": " + text;
  if (!text.empty() && text[0] >= 'a' && text[0] <= 'z') text[0] = static_cast<char>(text[0] - 'a' + 'A');
  return text;
}

std::string in_past_tense(std::string_view text) {
  std::string out;
  std::string_view previous;
  for (const auto token : split(text, ' ')) {
    const auto word = token.substr(0, token.find_last_not_of(".,;:)") + 1);
    const auto* verb = std::ranges::find(kPastTenses, word, [](const auto& forms) { return forms.first; });
    const bool is_verb = verb != kPastTenses.end() && std::ranges::count(kBeforeOtherForms, previous) == 0;
    // "one more failure loses quorum" did not happen.
    if (word == "loses" && (previous == "failure" || previous == "renewal")) out += "would have ";
    out.append(is_verb ? verb->second : word).append(token.substr(word.size())).append(" ");
    previous = token;
  }
  if (!out.empty()) out.pop_back();
  return out;
}

bool is_superseded(const Event& event, const Event& next) {
  return event.kind == Kind::alert && next.kind == Kind::alert && event.change == Change::ended &&
         event.what != "firing" && next.what != "unknown" && event.at == next.at &&
         event.target == next.target && event.subject == next.subject;
}

}  // namespace qw::journal
