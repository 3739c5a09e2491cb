#include "daemon/alerting/rules/state_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <boost/crc.hpp>
#include <cmath>

#include "daemon/core/base/text.hpp"
#include "daemon/core/model/alert.hpp"

namespace qw::rules {
namespace {

constexpr std::string_view kMagic = "quorumwatch-alerts 1\n";
/// Magic, then CRC32C and length of the body as fixed hexadecimal digits.
constexpr std::size_t kHeader = kMagic.size() + 8 + 1 + 16 + 1;
/// The two clocks are read in turn and truncated to milliseconds, so a difference this small is not a step.
constexpr Millis kClockReadingError = 10;

/// The format has no fields for ActiveAlert::is_expired, ::unconfirmed, ::page and ::denied, so annotations
/// stand for them.
constexpr std::string_view kExpiredAnnotation = "__expired__", kUnconfirmedAnnotation = "__unconfirmed__",
                           kPageAnnotation = "__page__", kDeniedPrefix = "__denied__";

bool has_stored_fields(const ActiveAlert& alert) {
  return alert.is_expired || alert.unconfirmed > 0 || alert.page.number > 0 || !alert.denied.empty();
}

Labels annotations_to_store(const ActiveAlert& alert) {
  auto out = alert.annotations;
  if (alert.is_expired) out.set(kExpiredAnnotation, "1");
  if (alert.unconfirmed > 0) out.set(kUnconfirmedAnnotation, std::to_string(alert.unconfirmed));
  if (alert.page.number > 0) out.set(kPageAnnotation, health::print_page(alert.page));
  for (const auto& part : alert.denied) out.set(std::string(kDeniedPrefix) + part, "1");
  return out;
}

/// Leaves a value that annotations_to_store() would not have written.
void take_stored_fields(ActiveAlert& alert) {
  constexpr Millis kLongest = 1LL << 40;
  std::vector<Labels::Pair> pairs(alert.annotations.begin(), alert.annotations.end());
  std::erase_if(pairs, [&alert](const Labels::Pair& pair) {
    if (pair.first == kExpiredAnnotation && pair.second == "1") return alert.is_expired = true;
    if (pair.first.starts_with(kDeniedPrefix) && pair.second == "1")
      return alert.denied.insert(pair.first.substr(kDeniedPrefix.size())).second;
    if (pair.first == kPageAnnotation) {
      if (const auto page = health::parse_page(pair.second); page && page->number > 0) alert.page = *page;
      return alert.page.number > 0;
    }
    if (pair.first != kUnconfirmedAnnotation) return false;
    const auto time = parse_int64(pair.second).value_or(0);
    if (time > 0 && time < kLongest && std::to_string(time) == pair.second) alert.unconfirmed = time;
    return alert.unconfirmed > 0;
  });
  if (has_stored_fields(alert)) alert.annotations = Labels(std::move(pairs));
}

std::uint32_t crc32c(std::string_view bytes) {
  boost::crc_optimal<32, 0x1EDC6F41, 0xFFFFFFFF, 0xFFFFFFFF, true, true> crc;
  crc.process_bytes(bytes.data(), bytes.size());
  return crc.checksum();
}

/// Passes the encoded bytes to `append`.
template <class Append>
class Writer {
 public:
  explicit Writer(Append append) : append_(std::move(append)) {}

  void number(std::uint64_t value) {
    std::array<char, 8> bytes{};
    for (std::size_t i = 0; i < bytes.size(); ++i) bytes[i] = static_cast<char>(value >> (8 * i));
    append_(std::string_view(bytes));
  }
  void time(Millis value) { number(static_cast<std::uint64_t>(value)); }
  void maybe(const std::optional<Millis>& value) {
    append_(std::string_view(value ? "\1" : "\0", 1));
    time(value.value_or(0));
  }
  void text(std::string_view value) {
    number(value.size());
    append_(value);
  }
  void labels(const Labels& value) {
    number(value.size());
    for (const auto& [name, of] : value) {
      text(name);
      text(of);
    }
  }
  void alert(const ActiveAlert& alert) {
    labels(alert.labels);
    if (has_stored_fields(alert)) {
      labels(annotations_to_store(alert));
    } else {
      labels(alert.annotations);
    }
    number(std::bit_cast<std::uint64_t>(alert.value));
    number(static_cast<std::uint64_t>(alert.state));
    time(alert.active_at);
    maybe(alert.fired_at);
    maybe(alert.resolved_at);
    maybe(alert.keep_firing_since);
    maybe(alert.unknown_since);
    text(alert.system);
    text(alert.target);
  }
  void body(const SavedState& state) {
    time(state.at);
    text(state.boot_id);
    time(state.boot_time);
    number(state.rules.size());
    for (const auto& rule : state.rules) {
      text(rule.group);
      text(rule.rule);
      text(rule.labels);
      number(rule.alerts.size());
      for (const auto& one : rule.alerts) alert(one);
    }
  }

 private:
  Append append_;
};

/// Reads until something does not fit; then `bad` stays set and everything is empty.
class Reader {
 public:
  explicit Reader(std::string_view bytes) : rest_(bytes) {}

  std::uint64_t number() {
    if (rest_.size() < 8) return refuse();
    std::uint64_t value = 0;
    for (std::size_t i = 0; i < 8; ++i) {
      value |= static_cast<std::uint64_t>(static_cast<unsigned char>(rest_[i])) << (8 * i);
    }
    rest_.remove_prefix(8);
    return value;
  }
  Millis time() {
    const auto value = static_cast<Millis>(number());
    // Times beyond this would overflow when they are moved.
    constexpr Millis kFar = 1LL << 52;
    if (value > kFar || value < -kFar) refuse();
    return bad ? 0 : value;
  }
  std::optional<Millis> maybe() {
    if (rest_.empty() || (rest_.front() != '\0' && rest_.front() != '\1')) {
      refuse();
      return std::nullopt;
    }
    const bool there = rest_.front() == '\1';
    rest_.remove_prefix(1);
    const auto value = time();
    if (!there && value != 0) refuse();
    return there ? std::optional(value) : std::nullopt;
  }
  std::string text() {
    const auto size = number();
    if (size > rest_.size()) refuse();
    if (bad) return {};
    std::string value(rest_.substr(0, size));
    rest_.remove_prefix(size);
    return value;
  }
  /// How many elements follow, of which each takes at least `least` bytes.
  std::size_t count(std::size_t least) {
    const auto value = number();
    if (value > rest_.size() / least) refuse();
    return bad ? 0 : value;
  }
  Labels labels() {
    std::vector<Labels::Pair> pairs;
    for (auto left = count(16); left > 0 && !bad; --left) {
      auto name = text();
      auto value = text();
      if (!pairs.empty() && pairs.back().first >= name) refuse();
      pairs.emplace_back(std::move(name), std::move(value));
    }
    return Labels(std::move(pairs));
  }
  ActiveAlert alert() {
    ActiveAlert out;
    out.labels = labels();
    out.annotations = labels();
    take_stored_fields(out);
    out.value = std::bit_cast<double>(number());
    const auto state = number();
    if (state > static_cast<std::uint64_t>(AlertState::firing)) refuse();
    out.state = bad ? AlertState::inactive : static_cast<AlertState>(state);
    out.active_at = time();
    out.fired_at = maybe();
    out.resolved_at = maybe();
    out.keep_firing_since = maybe();
    out.unknown_since = maybe();
    out.system = text();
    out.target = text();
    const bool fits = out.labels.get("alertname") != "" &&
                      out.fired_at.has_value() == (out.state != AlertState::pending) &&
                      out.resolved_at.has_value() == (out.state == AlertState::inactive);
    if (!fits) refuse();
    return out;
  }

  bool at_end() const { return rest_.empty(); }
  bool bad = false;

 private:
  std::uint64_t refuse() {
    bad = true;
    rest_ = {};
    return 0;
  }
  std::string_view rest_;
};

}  // namespace

std::string encode_state(const SavedState& state) {
  // A string that grows needs up to three times its final size, and the state can be tens of megabytes.
  std::size_t size = 0;
  Writer([&size](std::string_view bytes) { size += bytes.size(); }).body(state);
  std::string out;
  out.reserve(kHeader + size);
  Writer([&out](std::string_view bytes) { out += bytes; }).body(state);
  out.insert(0, fmt::format("{}{:08x} {:016x}\n", kMagic, crc32c(out), out.size()));
  return out;
}

std::size_t declared_state_size(std::string_view head) {
  // More than 50,000 alerts with long annotations.
  constexpr std::size_t kMaxBody = 256U << 20U;
  const auto size = head.size() < kHeader ? std::nullopt : parse_hex_uint64(head.substr(kHeader - 17, 16));
  return size && *size <= kMaxBody ? kHeader + *size : 0;
}

Result<SavedState> decode_state(std::string_view bytes) {
  if (!bytes.starts_with(kMagic))
    return fail(ErrorKind::protocol, "not an alert state file, or an unsupported version");
  if (bytes.size() < kHeader) return fail(ErrorKind::protocol, "truncated");
  const auto body = bytes.substr(kHeader);
  const auto header = fmt::format("{:08x} {:016x}\n", crc32c(body), body.size());
  if (bytes.substr(kMagic.size(), header.size()) != header) {
    return fail(ErrorKind::protocol, "truncated or corrupt: length or checksum mismatch");
  }
  Reader reader(body);
  SavedState out;
  out.at = reader.time();
  out.boot_id = reader.text();
  out.boot_time = reader.time();
  for (auto rules = reader.count(32); rules > 0 && !reader.bad; --rules) {
    auto& rule = out.rules.emplace_back();
    rule.group = reader.text();
    rule.rule = reader.text();
    rule.labels = reader.text();
    for (auto alerts = reader.count(64); alerts > 0 && !reader.bad; --alerts) {
      rule.alerts.push_back(reader.alert());
    }
  }
  if (reader.bad || !reader.at_end()) return fail(ErrorKind::protocol, "corrupt: invalid contents");
  return out;
}

void resume_state(SavedState& state, Millis now, std::string_view boot_id, Millis boot_time) {
  const bool same_boot = !boot_id.empty() && boot_id == state.boot_id;
  const auto elapsed = same_boot ? std::max<Millis>(boot_time - state.boot_time, 0)
                                 : std::clamp<Millis>(now - state.at, 0, kMostDowntime);
  const auto difference = now - elapsed - state.at;
  const auto shift = std::abs(difference) <= kClockReadingError ? 0 : difference;
  const auto downtime = std::max<Millis>(elapsed - kStateRefresh, 0);
  const auto move = [](std::optional<Millis>& time, Millis by) {
    if (time) *time += by;
  };
  for (auto& rule : state.rules) {
    for (auto& alert : rule.alerts) {
      alert.active_at += shift + (alert.state == AlertState::pending ? downtime : 0);
      move(alert.fired_at, shift);
      move(alert.resolved_at, shift);
      move(alert.keep_firing_since, shift + downtime);
      move(alert.unknown_since, shift + (alert.state == AlertState::pending ? downtime : 0));
      if (auto& page = alert.page; page.number > 0) {
        for (auto* const time : {&page.onset, &page.opened, &page.quiet_until}) *time += shift;
      }
      if (std::chrono::milliseconds(elapsed) > kAlertLifetime) expire(alert);
    }
  }
  state.at += shift;
}

}  // namespace qw::rules
