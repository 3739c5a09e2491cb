#include "daemon/app/commands/round_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <vector>

#include "daemon/app/commands/consumer_table.hpp"
#include "daemon/app/commands/scope_table.hpp"
#include "daemon/app/commands/text_table.hpp"
#include "daemon/core/base/byte_size.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/prose.hpp"
#include "daemon/core/base/rfc3339.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/blind_spots.hpp"
#include "daemon/core/model/consumers.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/leaders.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/requirements.hpp"
#include "daemon/core/model/role_words.hpp"
#include "daemon/core/model/service_checks.hpp"
#include "daemon/core/model/system_profile.hpp"
#include "daemon/core/model/wires.hpp"
#include "daemon/history/changes/details.hpp"
#include "daemon/web/pages/host_names.hpp"

namespace qw {
namespace {

constexpr std::string_view kUnknown = "?";
constexpr std::string_view kNone = "-";  ///< there is no such thing for this member
/// No name of a system is longer. A cut one looks like its neighbour: they differ in their ends.
constexpr std::size_t kMaxCell = 300;
constexpr std::size_t kMaxWires = 40;

std::string shown(std::string_view text) {
  return shorten(text, kMaxCell);
}

/// The samples of one round by name. The signals are the judges: nothing is computed a second time here.
class Judged {
 public:
  explicit Judged(const Round& round) : round_(round) {}

  /// Of the series whose labels include the pair.
  std::optional<double> find(std::string_view name, std::string_view label = "",
                             std::string_view value = "") const {
    const auto* sample = find_sample(name, label, value);
    return sample ? std::optional(sample->value) : std::nullopt;
  }
  const Sample* find_sample(std::string_view name, std::string_view label = "",
                            std::string_view value = "") const {
    for (const auto& sample : round_.samples) {
      if (sample.series->family->name != name || !sample.series->suffix.empty()) continue;
      // Without a pair the target as a whole is meant, and none of its scopes.
      if (sample.series->labels.get(label.empty() ? "scope" : label) == value) return &sample;
    }
    return nullptr;
  }

 private:
  const Round& round_;
};

/// All that a round says of one member.
struct Member {
  const LeadershipClaim* claim = nullptr;
  const ReplicaPosition* position = nullptr;
  const Unanswered* unanswered = nullptr;
  bool answered = false;
  bool many_scopes = false;  ///< it has a role in each of several
};

using MembersInOrder = std::map<std::string, Member, NumericLess>;

/// By name; later looks replace earlier ones, and what a member says of itself goes before what others say of
/// it.
MembersInOrder members_of(const Facts& facts) {
  MembersInOrder members;
  for (const auto& one : facts.unanswered) members[one.member].unanswered = &one;
  for (const auto& claim : facts.claims) {
    auto& member = members[claim.member];
    // A probe also adds claims for the replicas that other members report.
    const bool is_offline = claim.abstains && claim.claim == Claim::unknown;
    const bool has_failed = member.unanswered && member.unanswered->scope.empty();
    if (is_offline || (has_failed && !claim.scope.empty())) continue;
    member.answered = true;
    // The role in the cluster takes precedence over the roles in its streams or shards.
    if (claim.scope.empty()) {
      member.claim = &claim;
    } else if (!member.claim || !member.claim->scope.empty()) {
      member.many_scopes |= member.claim && member.claim->scope != claim.scope;
      member.claim = member.many_scopes ? nullptr : &claim;
    }
  }
  for (const auto& position : facts.positions) {
    auto& member = members[position.member];
    const bool own = position.reported_by == position.member;
    if (own) member.answered = true;
    const bool has_own = member.position && member.position->reported_by == member.position->member;
    if (own || !has_own) member.position = &position;
  }
  for (const auto& trip : facts.round_trips) members[trip.member].answered = true;
  for (const auto& clock : facts.clocks) members[clock.member].answered = true;
  for (const auto& state : facts.clock_states) members[state.member].answered = true;
  return members;
}

std::string exact_time(WallTime at) {
  constexpr std::size_t kToTheSecond = 19;
  return print_timestamp(at).substr(0, kToTheSecond) + "Z";
}

std::string count(double value) {
  return fmt::format("{:.0f}", value);
}

Cell claim_cell(const Member& member, std::string_view system, bool others_claim) {
  if (!member.answered) return {kUnknown, Tone::bad};
  if (!member.claim) return {kNone, Tone::faint};
  const auto& claim = *member.claim;
  const auto role = role_of(claim, role_words(system));
  if (role.empty()) return {kUnknown, Tone::bad};
  if (claim.campaigning || claim.handing_over) return {role, Tone::bad};
  if (claim.claim == Claim::leader) return {role, others_claim ? Tone::bad : Tone::good};
  return {role, Tone::plain};
}

/// Builds the text of one round.
class Printer {
 public:
  Printer(const Round& round, bool color, std::vector<std::string>& notes)
      : round_(round), color_(color), judged_(round), members_(members_of(*round.facts)), notes_(notes) {}

  std::string print(const journal::ProblemList& problems) {
    std::string out =
        fmt::format("{} {}   {}, took {}\n", round_.target.system, shown(round_.target.name),
                    exact_time(round_.at), spoken_duration(seconds(round_.finished - round_.started)));
    if (!round_.success) {
      out += fmt::format("  {}\n", paint("PROBE FAILED", Tone::bad, color_));
      out += fmt::format("  {}\n", shorten(round_.reason, 500));
    } else {
      out += leader_line();
      out += findings(problems);
      out += write_check_line();
      out += blind_spot_lines();
    }
    if (!members_.empty()) out += member_table();
    out += print_scopes(round_.samples, color_);
    out += wire_table();
    out += consumer_lines();
    for (const auto& [subject, text] : journal::details_of(round_))
      out += fmt::format("  {}: {}\n", subject, shorten(text, 500));
    if (!round_.risks) return out;
    for (const auto& risky : round_.risks->settings)
      out += fmt::format("  risky setting: {}: {}\n", shown(risky.setting), shorten(risky.text, 500));
    return out;
  }

 private:
  std::string leader_line() {
    if (std::ranges::none_of(round_.facts->claims, &std::string::empty, &LeadershipClaim::scope)) return "";
    std::vector<const LeadershipClaim*> leaders;
    for (const auto& [name, member] : members_) {
      if (member.claim && member.claim->scope.empty() && member.claim->claim == Claim::leader)
        leaders.push_back(member.claim);
    }
    claimants_ = leaders.size();
    if (leaders.empty()) {
      const auto known = judged_.find(metric::kLeaders);
      if (known && *known == 0) return "  leader: " + paint("NO LEADER", Tone::bad, color_) + "\n";
      note("? leader: none of the members that responded claims to be the leader");
      return "  leader: " + paint(kUnknown, Tone::bad, color_) + "\n";
    }
    std::string out;
    for (const auto* leader : leaders) {
      out += fmt::format("  leader: {}",
                         paint(shown(status::with_host_names(round_.tuning.get(), leader->member)),
                               leaders.size() == 1 ? Tone::good : Tone::bad, color_));
      if (leader->tenure.epoch) out += fmt::format(", epoch {}", *leader->tenure.epoch);
      out += ", since ?\n";
    }
    note("? since: a single probe cannot determine when the leader was elected; the daemon tracks this");
    return out;
  }

  /// What is wrong, in the words of the status page, but for what other lines and tables say.
  std::string findings(const journal::ProblemList& problems) {
    std::string out;
    for (const auto& problem : problems) {
      using journal::Kind;
      if (problem->kind == Kind::consumer || problem->kind == Kind::round_trip) continue;
      constexpr std::string_view kElsewhere[] = {"member_silent", "no_leader", "lost", "at_risk"};
      if (std::ranges::find(kElsewhere, problem->what) != std::end(kElsewhere)) continue;
      const auto subject = problem->subject.empty() ? "" : shown(problem->subject) + ": ";
      auto heading =
          problem->kind == Kind::split_brain ? fmt::format("SPLIT BRAIN ({}): ", problem->what) : "";
      if (problem->what == "isolated") heading = "ISOLATED LEADER: ";
      constexpr std::string_view kInHeading = "split brain: ";
      const auto text = problem->text.substr(problem->text.starts_with(kInHeading) ? kInHeading.size() : 0);
      out += fmt::format("  {}\n", paint(heading + subject + text, Tone::bad, color_));
    }
    if (out.empty() && claimants_ > 1) {
      const auto leaders = judged_.find(metric::kLeaders);
      const auto text =
          leaders && *leaders > 1
              ? fmt::format(
                    "{:.0f} members were leader at the same time, so far for no longer than a failover takes",
                    *leaders)
              : std::string(
                    "several members claim to be the leader, but an overlap in time is not confirmed");
      out += "  " + paint(text, Tone::bad, color_) + "\n";
    }
    for (const auto& row : leaderships_of(round_.samples)) {
      if (row.scope.empty() && !row.unchecked.empty() && row.unfenced != 1.0)
        out += "  " + paint(shown(describe_unchecked(row)), Tone::bad, color_) + "\n";
    }
    return out + quorum_line();
  }

  std::string write_check_line() const {
    const auto reason = why_unverified(*round_.facts, Operation::write);
    if (!reason.empty())
      return fmt::format("  {}\n", paint("writes are not verified: " + shown(reason), Tone::faint, color_));
    auto writes = round_.facts->service;
    std::erase_if(writes, [](const auto& one) { return one.operation != Operation::write; });
    const auto succeeded = [](const auto& one) { return one.outcome == ServiceOutcome::succeeded; };
    return !writes.empty() && std::ranges::all_of(writes, succeeded) ? "  writes: verified\n" : "";
  }

  std::string blind_spot_lines() const {
    std::string out;
    for (const auto& spot : blind_spots(round_)) {
      // write_check_line() and findings() have printed these.
      if (spot.kind == BlindSpot::Kind::unverified_writes || spot.kind == BlindSpot::Kind::unlisted_voters)
        continue;
      out += fmt::format("  blind spot: {}\n", shorten(spot.advice, 500));
    }
    return out;
  }

  std::string quorum_line() const {
    const auto voters = judged_.find(metric::kQuorumMembers);
    const auto tolerated = judged_.find(metric::kQuorumFailuresTolerated);
    if (!voters || !tolerated) return "";
    const auto text =
        *tolerated < 0 ? std::string("QUORUM LOST") : fmt::format("failure tolerance {:.0f}", *tolerated);
    return fmt::format("  quorum: {:.0f} voter{}, {}\n", *voters, *voters == 1 ? "" : "s",
                       paint(text, *tolerated <= 0 ? Tone::bad : Tone::plain, color_));
  }

  std::string member_table() {
    const auto* const time_title = system_profile(round_.target.system).is_cluster ? "RESPONSE" : "RTT";
    TextTable table(relevant(
        {"MEMBER", "UP", "ROLE", "FOLLOWS", "EPOCH", "POSITION", "BEHIND", "LINK", time_title, "CLOCK"}));
    for (const auto& [name, member] : members_) table.add(relevant(row(name, member)));
    std::string out = table.print(color_);
    for (const auto& [name, member] : members_) {
      if (!member.unanswered) continue;
      out += fmt::format("  {}: probe {}failed: {}\n", paint(shown(name), Tone::bad, color_),
                         member.answered ? "partly " : "", shorten(member.unanswered->error.message(), 500));
    }
    return out;
  }

  std::string consumer_lines() {
    const auto consumers = consumers_of(round_.samples);
    if (consumers.empty()) return "";
    std::vector<exporting::ConsumerLine> lines;
    for (const auto& consumer : consumers) {
      if (lines.size() == exporting::kMaxConsumerLines) break;
      auto& line = lines.emplace_back(exporting::consumer_line(consumer));
      if (consumer.status != ConsumerStatus::ok || consumer.messages.value_or(0) <= 0 ||
          consumer.members != 0.0)
        continue;
      note("? status: there is a backlog; a single probe cannot determine whether a consumer will connect");
      line.status = kUnknown;
      line.reason = consumer.queue ? "the queue has no consumers" : "the group has no members";
    }
    for (auto& text : consumer_table_notes(lines)) note(std::move(text));
    auto out = consumer_table(lines).print(color_);
    if (consumers.size() > lines.size())
      out += fmt::format("  and {} more\n", consumers.size() - lines.size());
    return out;
  }

  /// Where nobody leads or replicates (nodes, clocks), the columns about that are left out.
  std::vector<Cell> relevant(std::vector<Cell> row) const {
    const bool all = !round_.success || !round_.facts->claims.empty() || !round_.facts->positions.empty();
    if (!all) row.erase(row.begin() + 2, row.end() - 2);
    return row;
  }

  /// The way to each node, those in trouble first.
  std::string wire_table() {
    auto wires = wires_of(round_.samples);
    std::ranges::stable_sort(wires, {}, [](const WireRow& wire) {
      return std::pair(!in_trouble(wire), numeric_order(wire.member));
    });
    if (wires.empty()) return "";
    TextTable table({"PEER", "METHOD", "RTT", "JITTER", "LOST", "PROBLEM"});
    for (const auto& wire : wires) {
      if (table.size() == kMaxWires) break;
      const auto words = describe(wire);
      table.add(
          {shown(wire.member), shown(wire.method), wire_time_cell(wire),
           wire.jitter_seconds ? Cell(spoken_duration(*wire.jitter_seconds)) : Cell(kUnknown, Tone::bad),
           wire_loss_cell(wire),
           words.empty() ? Cell(kNone, Tone::faint)
                         : Cell(words, in_trouble(wire) ? Tone::bad : Tone::plain)});
    }
    auto out = table.print(color_);
    if (wires.size() > table.size()) out += fmt::format("  and {} more\n", wires.size() - table.size());
    return out;
  }

  static Cell wire_time_cell(const WireRow& wire) {
    if (!wire.seconds) return {kUnknown, Tone::bad};
    return spoken_duration(*wire.seconds) +
           (wire.error_seconds ? fmt::format(" +- {}", spoken_duration(*wire.error_seconds)) : "");
  }

  /// "0 of 50"; the ratio is of the last minute, which in one round is this round.
  static Cell wire_loss_cell(const WireRow& wire) {
    const auto sent = wire.loss_samples.value_or(0);
    const auto lost = std::round(wire.loss_ratio.value_or(0) * sent);
    return {fmt::format("{:.0f} of {:.0f}", lost, sent), lost > 0 ? Tone::bad : Tone::plain};
  }

  std::vector<Cell> row(const std::string& name, const Member& member) {
    const bool silent = !member.answered && member.unanswered;
    const bool told = !member.answered && !member.unanswered;  // only others speak of it
    if (told) note("- up: the member was not probed and is only reported by other members");
    return {shown(name),
            silent ? Cell("NO", Tone::bad)
            : told ? Cell(kNone, Tone::faint)
                   : Cell("yes"),
            told ? Cell(kNone, Tone::faint) : claim_cell(member, round_.target.system, claimants_ > 1),
            follows_cell(member),
            epoch_cell(member),
            position_cell(member),
            behind_cell(name, member),
            link_cell(member),
            sample_cell(metric::kRttSeconds, name, member),
            clock_cell(name, member)};
  }

  static Cell position_cell(const Member& member) {
    if (!member.position) return missing(member);
    return member.position->lineage.empty() ? Cell(kUnknown)
                                            : Cell(std::to_string(member.position->position));
  }

  /// Unknown for a member that is silent, not applicable for one that answered without it.
  static Cell missing(const Member& member) {
    return member.answered || !member.unanswered ? Cell(kNone, Tone::faint) : Cell(kUnknown, Tone::bad);
  }

  Cell follows_cell(const Member& member) const {
    if (member.position && member.position->role == Role::replica &&
        members_.contains(member.position->source))
      return shown(member.position->source);
    if (!member.claim || !member.claim->follows) return missing(member);
    return shown(*member.claim->follows);
  }

  Cell epoch_cell(const Member& member) {
    if (!member.claim) return missing(member);
    if (member.claim->tenure.epoch) return std::to_string(*member.claim->tenure.epoch);
    // Where nobody has an epoch, the system counts none.
    const bool counted = std::ranges::any_of(
        round_.facts->claims, [](const auto& claim) { return claim.tenure.epoch.has_value(); });
    return counted ? Cell(kUnknown) : Cell(kNone, Tone::faint);
  }

  Cell behind_cell(const std::string& name, const Member& member) {
    if (member.position && member.position->role == Role::leader) return {kNone, Tone::faint};
    std::string out;
    if (const auto bytes = judged_.find(metric::kReplicationLagBytes, "member", name))
      out = print_bytes(*bytes);
    if (const auto entries = judged_.find(metric::kReplicationLagEntries, "member", name))
      out = count(*entries) + " entries";
    if (const auto lag = judged_.find(metric::kReplicationLagSeconds, "member", name); lag && !out.empty()) {
      const bool at_least =
          judged_.find(metric::kReplicationLagIsLowerBound, "member", name).value_or(0) == 1;
      if (at_least)
        note(">= behind: the lag began before this probe; the daemon measures it from its history");
      out += fmt::format(", {}{}", at_least ? ">= " : "", spoken_duration(*lag));
    }
    if (!out.empty()) return out;
    // Without a distance, as for a replica that reports only its own lag.
    if (const auto lag = judged_.find(metric::kReplicationLagSeconds, "member", name);
        lag && member.position && member.position->lineage.empty())
      return spoken_duration(*lag) + " (self-reported)";
    if (!member.position) return missing(member);
    note(member.position->lineage.empty() ? "? behind: the member does not report its position"
                                          : "? behind: the leader's position is unknown");
    return kUnknown;
  }

  static Cell link_cell(const Member& member) {
    if (!member.position) return missing(member);
    switch (member.position->link) {
      case Link::up:
        return "up";
      case Link::down:
        return {"DOWN", Tone::bad};
      case Link::unknown:
        break;
    }
    return member.position->role == Role::leader ? Cell(kNone, Tone::faint) : Cell(kUnknown);
  }

  Cell sample_cell(std::string_view family, const std::string& name, const Member& member) {
    const auto value = judged_.find(family, "member", name);
    return value ? Cell(spoken_duration(*value)) : missing(member);
  }

  /// "+250.0ms +- 12us by ntp, in sync".
  Cell clock_cell(const std::string& name, const Member& member) {
    const auto offset = judged_.find(metric::kClockOffsetSeconds, "member", name);
    const auto bound = judged_.find(metric::kClockBoundSeconds, "member", name);
    if (!offset || !bound) return claimed_clock_cell(name, member);
    const auto text = fmt::format("{}{}", interval_text(*offset, *bound), narrowest_source(name));
    const auto state = clock_state(name);
    if (state == "proved_skewed") return {text + ", SKEWED", Tone::bad};
    if (state == "proved_in_sync") return {text + ", in sync", Tone::plain};
    note(
        "? clock: the error bound is too wide to confirm that the offset is within the clock_profile "
        "tolerance");
    return {text + ", ?", Tone::faint};
  }

  /// Of a member that only says what it thinks of its clock (chrony).
  Cell claimed_clock_cell(const std::string& name, const Member& member) {
    const auto offset = judged_.find(metric::kClockClaimedOffsetSeconds, "member", name);
    const auto bound = judged_.find(metric::kClockClaimedBoundSeconds, "member", name);
    if (offset && bound) return interval_text(*offset, *bound) + " from true time (self-reported)";
    const auto synchronised = judged_.find(metric::kClockSynchronised, "member", name);
    if (synchronised && *synchronised == 0) return {"not synchronised (self-reported)", Tone::bad};
    return missing(member);
  }

  static std::string interval_text(double offset, double bound) {
    return fmt::format("{}{} +- {}", offset < 0 ? "-" : "+", spoken_duration(offset), spoken_duration(bound));
  }

  std::string narrowest_source(const std::string& name) const {
    const Sample* narrowest = nullptr;
    for (const auto& sample : round_.samples) {
      const auto& series = *sample.series;
      if (series.family->name != metric::kClockBoundSeconds || series.labels.get("member") != name) continue;
      if (series.labels.get("source") == "all") continue;
      if (narrowest == nullptr || sample.value < narrowest->value) narrowest = &sample;
    }
    return narrowest ? fmt::format(" by {}", narrowest->series->labels.get("source")) : "";
  }

  std::string_view clock_state(const std::string& name) const {
    for (const auto& sample : round_.samples) {
      const auto& series = *sample.series;
      if (series.family->name != metric::kClockState || sample.value != 1) continue;
      if (series.labels.get("member") == name) return series.labels.get("state");
    }
    return {};
  }

  void note(std::string text) {
    if (std::ranges::find(notes_, text) == notes_.end()) notes_.push_back(std::move(text));
  }

  const Round& round_;
  bool color_;
  Judged judged_;
  MembersInOrder members_;
  std::size_t claimants_ = 0;
  std::vector<std::string>& notes_;
};

}  // namespace

std::string print_round(const Round& round, const journal::ProblemList& problems, bool color,
                        std::vector<std::string>& notes) {
  return Printer(round, color, notes).print(problems);
}

std::string print_notes(const std::vector<std::string>& notes, bool color) {
  std::string out;
  for (const auto& note : notes) out += fmt::format("  {}\n", paint(note, Tone::faint, color));
  return out;
}

}  // namespace qw
