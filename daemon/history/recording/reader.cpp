#include "daemon/history/recording/reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <deque>
#include <iterator>
#include <optional>
#include <utility>

#include "daemon/core/base/percent.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/files/records.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/history/recording/fact_fields.hpp"
#include "daemon/history/recording/writer.hpp"

namespace qw::recording {
namespace {

/// A group or topic of 100,000 partitions takes 4 MB.
constexpr std::size_t kLongestLine = 32U << 20U;
/// Of the decoded facts, because a short text can stand for a large element.
constexpr std::size_t kMaxRoundBytes = 96U << 20U;

std::string describe_full_round() {
  return fmt::format("the probe round exceeds the limit of {} MiB", kMaxRoundBytes >> 20U);
}

/// Returns the part before the separator, and removes both from `text`.
std::string_view take_until(std::string_view& text, char separator) {
  const auto end = text.find(separator);
  const auto part = text.substr(0, end);
  text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
  return part;
}

/// A reading of any other removed metric is dropped, because the other facts of its round raise its alerts.
std::string_view current_name_of(std::string_view recorded) {
  return recorded == metric::kGossipDisputedMembers ? metric::kMembersUnseen : recorded;
}

/// The fields of one fact, read as Line in writer.cpp writes them.
class Fields {
 public:
  struct Base {
    SteadyTime steady;
    WallTime wall;
    const std::function<const MetricFamily*(std::string_view)>* find_family = nullptr;
    mutable std::size_t decoded_bytes = 0;  ///< of the current probe round

    bool is_full() const { return decoded_bytes > kMaxRoundBytes; }
    /// Returns whether the bytes fit.
    bool add(std::size_t bytes) const {
      decoded_bytes += bytes;
      return !is_full();
    }
  };
  Fields(std::string_view text, const Base& base, std::size_t depth = 0)
      : rest_(text), base_(base), depth_(depth) {}

  void operator()(std::string_view name, auto& value) {
    if (const auto written = next(name)) check(name, get(*written, value));
  }
  /// The format defines what an omitted field means, so a later change of the fact's default cannot alter it.
  template <class T>
  void operator()(std::string_view name, T& value, const std::type_identity_t<T>& otherwise) {
    value = otherwise;
    (*this)(name, value);
  }
  void text(std::string_view name, auto& value, Text /*what*/) {
    if (const auto written = next(name)) value = percent_decode_leniently(*written);
  }
  void family(std::string_view name, const MetricFamily*& value) {
    if (const auto written = next(name)) value = (*base_.find_family)(current_name_of(*written));
  }
  void labels(std::string_view name, std::vector<std::pair<std::string, std::string>>& value) {
    auto written = next(name);
    while (written && !written->empty() && base_.add(sizeof(value[0]))) {
      auto pair = take_until(*written, kBetweenElements[0]);
      const auto label = take_until(pair, kBetweenFields[0]);
      value.emplace_back(percent_decode_leniently(label), percent_decode_leniently(pair));
    }
  }
  void error(Error& value) {
    auto kind = ErrorKind::internal;
    if (const auto written = next("error")) {
      while (kind != ErrorKind::timeout && name(kind) != *written) kind = ErrorKind(int(kind) - 1);
    }
    const auto reason = next("reason");
    auto step = ErrorStep::unknown;
    (*this)("step", step);
    const auto code = next("code");
    value = Error(kind, reason ? percent_decode_leniently(*reason) : "", code.value_or("")).at(step);
  }

  /// The problem with the line; empty if there is none.
  std::string problem() const {
    if (!bad_.empty()) return fmt::format("invalid value for '{}'", bad_);
    if (depth_ > 0 || trim(rest_).empty()) return "";
    return fmt::format("unknown field '{}'", sanitize(trim(rest_).substr(0, trim(rest_).find('=')), 40));
  }

 private:
  std::optional<std::string_view> next(std::string_view name) {
    if (depth_ > 0) {
      const auto field = take_until(rest_, kBetweenFields[depth_ - 1]);
      return field.empty() ? std::nullopt : std::optional(field);
    }
    while (rest_.starts_with(' ')) rest_.remove_prefix(1);
    if (!rest_.starts_with(name) || !rest_.substr(name.size()).starts_with('=')) return std::nullopt;
    rest_.remove_prefix(name.size() + 1);
    return take_until(rest_, ' ');
  }
  void check(std::string_view name, bool good) {
    if (!good && bad_.empty()) bad_ = name;
  }

  template <class T>
    requires std::is_arithmetic_v<T>
  static bool get(std::string_view text, T& value) {
    const auto read = std::from_chars(text.data(), text.data() + text.size(), value);
    return read.ec == std::errc() && read.ptr == text.data() + text.size();
  }
  static bool get(std::string_view text, bool& value) {
    value = text == "1";
    return text == "0" || text == "1";
  }
  static bool get(std::string_view text, Nanoseconds& value) {
    std::int64_t count = 0;
    if (!get(text, count)) return false;
    value = Nanoseconds(count);
    return true;
  }
  /// Rejects implausible values, which would overflow in additions.
  template <class Time>
  static bool get_time(std::string_view text, Time base, Time& value) {
    constexpr Nanoseconds kMaxCount = std::chrono::days(365 * 100);
    Nanoseconds since{};
    if (!get(text, since) || since > kMaxCount || since < -kMaxCount) return false;
    value = base + since;
    return true;
  }
  bool get(std::string_view text, SteadyTime& value) const { return get_time(text, base_.steady, value); }
  bool get(std::string_view text, WallTime& value) const { return get_time(text, base_.wall, value); }
  bool get(std::string_view text, RequestTimes& value) const {
    const auto sent = take_until(text, '+');
    return get(sent, value.sent) && get_time(text, value.sent, value.received);
  }
  template <class E>
    requires std::is_enum_v<E>
  static bool get(std::string_view text, E& value) {
    const auto& words = kWordsOf<E>;
    const auto found = std::ranges::find(words, text);
    if (found == words.end()) return false;
    value = static_cast<E>(found - words.begin());
    return true;
  }
  template <class T>
  bool get(std::string_view text, std::optional<T>& value) const {
    return get(text, value.emplace());
  }
  template <class T>
  bool get(std::string_view text, std::vector<T>& value) const {
    bool good = true;
    do {
      if (!base_.add(sizeof(T))) return false;
      good = get(take_until(text, kBetweenElements[depth_]), value.emplace_back()) && good;
    } while (!text.empty());
    return good;
  }
  template <class T>
    requires requires(Fields& io, T& x) { fields(io, x); }
  bool get(std::string_view text, T& value) const {
    Fields inner(text, base_, depth_ + 1);
    fields(inner, value);
    return inner.problem().empty();
  }

  std::string_view rest_;
  const Base& base_;
  std::size_t depth_;
  std::string_view bad_;
};

template <class Fact>
constexpr bool kIsAboutConsumers =
    std::same_as<Fact, Backlog> || std::same_as<Fact, ConsumerGroup> || std::same_as<Fact, TopicLog> ||
    std::same_as<Fact, OffsetAt> || std::same_as<Fact, FirstReadable> || std::same_as<Fact, TopicSize>;

template <class T>
T blank() {
  return T();
}
template <>
Unanswered blank() {
  return {.member = {}, .asked = {}, .error = Error(ErrorKind::internal, "")};
}

/// Releases up to 0.7.0 recorded the server's message for a failed applier, which can quote rows. Later ones
/// record "error NUMBER: ...".
void withhold_applier_messages(WriterState& state) {
  for (auto& channel : state.channels) {
    std::string_view rest = channel.error;
    const bool is_numbered = take_until(rest, ' ') == "error" && parse_uint64(take_until(rest, ':'));
    if (!channel.applies && !channel.error.empty() && !is_numbered)
      channel.error = "the server's message is withheld, because it may quote data";
  }
}

/// Releases up to 0.2.0 did not record which members responded. They took any of these facts for a response.
void infer_responded(Round& round) {
  auto& facts = *round.facts;
  const bool responded = !facts.claims.empty() || !facts.memberships.empty() || !facts.positions.empty() ||
                         !facts.groups.empty() || !facts.topics.empty() || !facts.round_trips.empty() ||
                         !facts.clocks.empty() || !facts.clock_states.empty() ||
                         !facts.local_clocks.empty() || !facts.readings.empty() || !facts.grants.empty() ||
                         !facts.name_answers.empty() || !facts.backends.empty() || !facts.views.empty();
  if (!responded) return;
  facts.responded.emplace_back();
  for (auto& poll : round.looks) poll.until[fact_list_index(&Facts::responded)] = 1;
}

}  // namespace

Facts take_poll(Round& round, std::size_t poll) {
  Facts out;
  out.traits = round.facts->traits;
  std::size_t number = 0;
  const auto take_list = [&](auto& from, auto& to) {
    const auto at = [&](std::size_t index) {
      return std::make_move_iterator(from.begin() + static_cast<std::ptrdiff_t>(index));
    };
    if (poll == 0 && round.looks[0].until[number] == round.looks.back().until[number]) {
      // Later polls have nothing in this list.
      to = std::exchange(from, {});
    } else if (!from.empty()) {
      to.assign(at(poll == 0 ? 0 : round.looks[poll - 1].until[number]), at(round.looks[poll].until[number]));
    }
    ++number;
  };
  std::apply([&](auto... list) { (take_list((*round.facts).*list, out.*list), ...); }, kFactLists);
  return out;
}

struct Reader::Impl {
  explicit Impl(Parts parts_) : parts(std::move(parts_)) { base.find_family = &parts.find_family; }

  void take_line(std::string_view line) {
    const auto all = line;
    const auto word = take_until(line, ' ');
    const auto problem = read(word, line);
    if (problem.empty()) return;
    ++outcome.skipped;
    if (outcome.problem.empty()) outcome.problem = fmt::format("{}: {}", sanitize(all, 60), problem);
  }

  std::string read(std::string_view word, std::string_view rest) {
    if (word == "quorumwatch-recording") {
      end_round();
      known = rest == std::to_string(kVersion);
      return known ? "" : "written by a newer version of quorumwatch; upgrade to read it";
    }
    if (!known) return "not a quorumwatch recording";
    if (word == "run") return read_run(rest);
    if (word == "end") {
      end_round();
      return "";
    }
    if (!run) return "the line is outside a run";
    if (word == "round") return read_head(rest);
    if (!now) return "the line is outside a probe round";
    if (word == "traits") return read_fields(rest, now->round.facts->traits);
    if (base.is_full()) return describe_full_round();
    if (word == "look") {
      end_poll();
      return read_fields(rest, now->round.looks.emplace_back());
    }
    if (++facts > kMaxFacts) return "too many facts in one probe round";
    std::size_t at = 0;
    std::optional<std::string> problem;
    const auto try_list = [&](auto& list) {
      if (kFactWords[at++] == word) problem = read_fact(rest, list);
    };
    std::apply([&](auto... list) { (try_list((*now->round.facts).*list), ...); }, kFactLists);
    return problem.value_or("unknown line type");
  }

  template <class T>
  std::string read_fields(std::string_view text, T& into) {
    Fields io(text, base);
    if (base.add(sizeof(T) + text.size())) fields(io, into);
    return base.is_full() ? describe_full_round() : io.problem();
  }
  template <class Fact>
  std::string read_fact(std::string_view text, std::vector<Fact>& list) {
    if (kIsAboutConsumers<Fact> && parts.skips_consumers) return "";
    // Strings and nested lists take up to twice as much as their text.
    now->bytes += sizeof(Fact) + 2 * text.size();
    if (now->bytes > parts.most_bytes) return "";
    // Releases up to 0.7.0 wrote this last field.
    if constexpr (std::same_as<Fact, Grant>) text = text.substr(0, text.find(" value_hash="));
    auto fact = blank<Fact>();
    auto problem = read_fields(text, fact);
    if constexpr (std::same_as<Fact, WriterState>) withhold_applier_messages(fact);
    bool known_fact = problem.empty();
    if constexpr (std::same_as<Fact, Reading>) known_fact = known_fact && fact.family != nullptr;
    if (known_fact) list.push_back(std::move(fact));
    return problem;
  }

  std::string read_run(std::string_view text) {
    base = {.steady = {}, .wall = {}, .find_family = &parts.find_family};
    Run next;
    auto problem = read_fields(text, next);
    if (problem.empty() && (!run || next != *run)) run = std::make_shared<const Run>(std::move(next));
    return problem;
  }

  std::string read_head(std::string_view text) {
    end_round();
    base.decoded_bytes = 0;
    Head head;
    base.steady = SteadyTime();
    base.wall = WallTime();
    auto problem = read_fields(text, head);
    if (!problem.empty()) return problem;
    now.emplace();
    facts = 0;
    failed = head.failed;
    now->run = run;
    auto& round = now->round;
    round.target = {.system = std::move(head.system), .name = std::move(head.target)};
    round.number = head.number;
    round.started = head.started + run->line;
    round.finished = round.started + head.took;
    round.at = head.at;
    round.new_members = head.new_members;
    round.reason = std::move(head.reason);
    base.steady = round.started;
    base.wall = round.at;
    return "";
  }

  void end_poll() {
    if (!now->round.looks.empty()) now->round.looks.back().until = now->round.facts->counts();
  }
  void end_round() {
    if (!now) return;
    end_poll();
    if (!failed && now->round.facts->responded.empty()) infer_responded(now->round);
    now->round.success = !now->round.facts->responded.empty();
    ++outcome.rounds;
    last_whole = now->round.at;
    take_merged({now->run->began, now->round.finished});
    parts.take(*std::exchange(now, std::nullopt));
  }
  void take_merged(std::pair<WallTime, SteadyTime> until) {
    while (merged && (!ahead.empty() || feed())) {
      if (ahead.empty()) continue;
      if (std::pair(ahead.front().run->began, ahead.front().round.finished) > until) return;
      ++outcome.rounds;
      parts.take(std::move(ahead.front()));
      ahead.pop_front();
    }
  }

  Parts parts;
  Fields::Base base;
  std::string line_so_far;
  bool known = false;  ///< the version
  std::shared_ptr<const Run> run;
  std::optional<Recorded> now;
  std::size_t facts = 0;  ///< of `now`
  bool failed = false;    ///< of `now`
  std::optional<WallTime> last_whole;
  Outcome outcome;
  std::unique_ptr<Reader> merged;
  std::function<bool()> feed;
  std::deque<Recorded> ahead;  ///< read by `merged`
};

Reader::Reader(Parts parts) : impl_(std::make_unique<Impl>(std::move(parts))) {}
Reader::~Reader() = default;

void Reader::add(std::string_view text) {
  storage::split_lines(text, impl_->line_so_far, kLongestLine,
                       [this](std::string_view line) { impl_->take_line(line); });
}

void Reader::end() {
  if (!impl_->line_so_far.empty()) return cut();
  impl_->end_round();
}

void Reader::cut() {
  if (impl_->outcome.cuts++ == 0) impl_->outcome.first_cut_after = impl_->last_whole;
  impl_->line_so_far.clear();
  impl_->now.reset();
}

Reader& Reader::merge(std::function<bool()> feed) {
  auto parts = impl_->parts;
  parts.take = [this](Recorded recorded) { impl_->ahead.push_back(std::move(recorded)); };
  impl_->feed = std::move(feed);
  impl_->merged = std::make_unique<Reader>(std::move(parts));
  return *impl_->merged;
}

void Reader::end_merge() {
  impl_->take_merged({WallTime::max(), SteadyTime::max()});
  const auto& second = impl_->merged->outcome();
  if (impl_->outcome.cuts == 0) impl_->outcome.first_cut_after = second.first_cut_after;
  impl_->outcome.cuts += second.cuts;
  impl_->merged.reset();
}

const Reader::Outcome& Reader::outcome() const {
  return impl_->outcome;
}

}  // namespace qw::recording
