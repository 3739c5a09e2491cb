#include "daemon/history/recording/writer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "daemon/core/base/gzip.hpp"
#include "daemon/core/base/percent.hpp"
#include "daemon/history/recording/fact_fields.hpp"

namespace qw::recording {
namespace {

/// Writes one line, with `name=value` for each field that differs from its default. Fields of list elements
/// have no names.
class Line {
 public:
  explicit Line(std::string& out, SteadyTime steady = {}, WallTime wall = {})
      : out_(out), steady_(steady), wall_(wall) {}

  template <class T>
  void operator()(std::string_view name, const T& value, const std::type_identity_t<T>& otherwise = {}) {
    if (begin(name, is_default(value, otherwise))) put(value);
  }
  void text(std::string_view name, const std::string& value, Text /*what*/) {
    if (begin(name, value.empty())) put(value);
  }
  void text(std::string_view name, const std::optional<std::string>& value, Text /*what*/) {
    if (begin(name, !value)) put(*value);
  }
  void family(std::string_view name, const MetricFamily* value) {
    if (begin(name, false)) out_ += value->name;
  }
  void labels(std::string_view name, const std::vector<std::pair<std::string, std::string>>& value) {
    if (!begin(name, value.empty())) return;
    for (std::size_t i = 0; i < value.size(); ++i) {
      if (i > 0) out_ += kBetweenElements[0];
      put(value[i].first, kEscapedInLists);
      out_ += kBetweenFields[0];
      put(value[i].second, kEscapedInLists);
    }
  }
  void error(const Error& value) {
    if (begin("error", false)) out_ += name(value.kind());
    if (begin("reason", value.message().empty())) put(value.message());
    (*this)("step", value.step());
    if (begin("code", value.code().empty())) put(value.code());
  }

 private:
  /// Whether the value is to follow.
  bool begin(std::string_view name, bool left_out) {
    if (depth_ > 0) {
      // The first field is always written, so that an element differs from an empty list.
      if (std::exchange(first_, false)) return true;
      out_ += kBetweenFields[depth_ - 1];
    } else if (!left_out) {
      out_ += ' ';
      out_ += name;
      out_ += '=';
    }
    return !left_out;
  }
  template <class T>
  static bool is_default(const T& value, const T& otherwise) {
    if constexpr (std::equality_comparable<T>) {
      return value == otherwise;
    } else {
      return false;
    }
  }
  template <class T>
  static bool is_default(const std::vector<T>& value, const std::vector<T>& /*otherwise*/) {
    return value.empty();
  }
  template <class T>
  static bool is_default(const std::optional<T>& value, const std::optional<T>& /*otherwise*/) {
    return !value;
  }

  void put(std::integral auto value) { out_ += fmt::format_int(value).c_str(); }
  void put(bool value) { out_ += value ? '1' : '0'; }
  void put(double value) { fmt::format_to(std::back_inserter(out_), "{}", value); }
  void put(Nanoseconds value) { put(std::int64_t(value.count())); }
  void put(SteadyTime value) { put(value - steady_); }
  void put(WallTime value) { put(value - wall_); }
  void put(const RequestTimes& value) {
    put(value.sent);
    out_ += '+';
    put(value.received - value.sent);
  }
  void put(const std::string& value) { put(value, depth_ == 0 ? kEscaped : kEscapedInLists); }
  void put(const std::string& value, std::string_view escaped) {
    for (const char c : value) {
      const auto byte = static_cast<unsigned char>(c);
      if (byte >= 0x20 && byte != 0x7F && std::ranges::find(escaped, c) == escaped.end()) {
        out_ += c;
      } else {
        out_ += percent_encode(std::string_view(&c, 1));
      }
    }
  }
  template <class E>
    requires std::is_enum_v<E>
  void put(E value) {
    out_ += kWordsOf<E>[static_cast<std::size_t>(value)];
  }
  template <class T>
  void put(const std::optional<T>& value) {
    put(*value);
  }
  template <class T>
  void put(const std::vector<T>& value) {
    for (std::size_t i = 0; i < value.size(); ++i) {
      if (i > 0) out_ += kBetweenElements[depth_];
      put(value[i]);
    }
  }
  /// One fact within another.
  template <class T>
    requires requires(Line& io, const T& x) { fields(io, x); }
  void put(const T& value) {
    ++depth_;
    const bool first = std::exchange(first_, true);
    fields(*this, value);
    while (out_.ends_with(kBetweenFields[depth_ - 1])) out_.pop_back();
    first_ = first;
    --depth_;
  }

  std::string& out_;
  SteadyTime steady_;
  WallTime wall_;
  std::size_t depth_ = 0;
  bool first_ = true;
};

/// Moves the lines on to `packer`, if there is one.
void write_round(std::string& out, const Round& round, GzipWriter* packer) {
  const auto line = [&out, &round, packer](std::string_view word, const auto& fact) {
    if (packer != nullptr) {
      packer->add(out);
      out.clear();
    }
    out += word;
    Line io(out, round.started, round.at);
    fields(io, fact);
    out += '\n';
  };
  Head head{.system = round.target.system,
            .target = round.target.name,
            .number = round.number,
            .started = round.started,
            .at = round.at,
            .took = round.finished - round.started,
            .new_members = round.new_members,
            .reason = round.looks.empty() ? round.reason : "",
            .failed = !round.looks.empty() && round.facts->responded.empty()};
  out += "round";
  Line io(out);
  fields(io, head);
  out += '\n';
  if (round.looks.empty()) return;
  line("traits", round.facts->traits);
  FactCounts from{};
  for (const auto& poll : round.looks) {
    line("look", poll);
    std::size_t at = 0;
    const auto write_list = [&](const auto& list) {
      // Duplicate warnings have been removed, so the list may be shorter.
      const auto until = std::min(poll.until[at], list.size());
      for (; from[at] < until; ++from[at]) line(kFactWords[at], list[from[at]]);
      ++at;
    };
    std::apply([&](auto... list) { (write_list((*round.facts).*list), ...); }, kFactLists);
  }
}

void write_run(std::string& out, const Run& run, std::span<const RoundPtr> rounds, GzipWriter* packer) {
  out += fmt::format("quorumwatch-recording {}\nrun", kVersion);
  Line io(out);
  fields(io, run);
  out += '\n';
  for (const auto& round : rounds) write_round(out, *round, packer);
  out += "end\n";
}

}  // namespace

void write(std::string& out, const Run& run, std::span<const RoundPtr> rounds) {
  write_run(out, run, rounds, nullptr);
}

std::string write_packed(const Run& run, std::span<const RoundPtr> rounds) {
  GzipWriter packer;
  std::string rest;
  write_run(rest, run, rounds, &packer);
  packer.add(rest);
  return packer.finish();
}

}  // namespace qw::recording
