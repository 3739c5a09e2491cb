#include "config/values.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <iterator>
#include <optional>
#include <system_error>

#include "config/files.hpp"
#include "daemon/core/base/duration.hpp"
#include "daemon/core/base/letters.hpp"
#include "daemon/core/base/text.hpp"

namespace qw::config {
namespace {

/// "64MB", "64 MiB"; nothing for what is no size.
std::optional<std::uint64_t> parse_size(std::string_view text) {
  struct Unit {
    std::string_view name;
    std::uint64_t bytes;
  };
  constexpr Unit kUnits[] = {{"b", 1},
                             {"kb", 1'000},
                             {"mb", 1'000'000},
                             {"gb", 1'000'000'000},
                             {"kib", 1ULL << 10U},
                             {"mib", 1ULL << 20U},
                             {"gib", 1ULL << 30U}};
  const auto digits = std::min(text.find_first_not_of("0123456789"), text.size());
  const auto number = parse_uint64(text.substr(0, digits));
  const auto unit = std::ranges::find(kUnits, lower_case(trim(text.substr(digits))), &Unit::name);
  if (!number || unit == std::end(kUnits) || *number > UINT64_MAX / unit->bytes) return std::nullopt;
  return *number * unit->bytes;
}

/// A token is sent in an HTTP header, which can carry neither surrounding whitespace nor a line break.
Result<Secret> as_token(const Secret& secret) {
  const auto token = trim(secret.reveal());
  if (token.empty()) return fail(ErrorKind::config, "the token consists only of whitespace");
  if (std::ranges::any_of(token, [](unsigned char c) { return (c < ' ' && c != '\t') || c == '\x7f'; }))
    return fail(ErrorKind::config,
                "the token contains a line break or control character; put it on one line");
  return Secret(std::string(token));
}

constexpr const char* kNotRepeated =
    "no such file (the value is not shown, because it may be the secret itself)";

// One overload a type of FieldRef. Each leaves the default alone when the text is not what it expects.
class ValueReader {
 public:
  ValueReader(Reading& reading, const Node& node, const std::string& path)
      : reading_(reading), node_(node), path_(path) {}

  void operator()(bool* value) const {
    constexpr std::string_view kYes[] = {"true", "yes", "on"}, kNo[] = {"false", "no", "off"};
    const auto word = scalar() ? lower_case(node_.text) : "";
    const bool yes = std::ranges::find(kYes, word) != std::end(kYes);
    if (yes || std::ranges::find(kNo, word) != std::end(kNo)) {
      *value = yes;
    } else {
      problem(expected("true or false", node_));
    }
  }

  void operator()(std::uint64_t* value) const {
    // Not 007: YAML 1.1 reads such a number as octal, people do not.
    const bool octal = node_.text.size() > 1 && node_.text.starts_with('0');
    auto number = scalar() && !octal ? parse_uint64(node_.text) : std::nullopt;
    if (!number && scalar() && path_.ends_with("bytes")) number = parse_size(node_.text);
    if (number) {
      *value = *number;
    } else {
      problem(expected("an integer", node_));
    }
  }

  void operator()(double* value) const {
    double number = 0;
    const char* end = node_.text.data() + node_.text.size();
    const auto done = std::from_chars(node_.text.data(), end, number);
    if (scalar() && done.ec == std::errc() && done.ptr == end && std::isfinite(number)) {
      *value = number;
    } else {
      problem(expected("a number", node_));
    }
  }

  void operator()(std::string* value) const {
    if (scalar()) {
      *value = node_.text;
    } else {
      problem(expected("a string", node_));
    }
  }

  void operator()(Nanoseconds* value) const {
    if (!scalar()) return problem(expected("a duration such as 250ms, 5s or 1m30s", node_));
    const auto duration = parse_duration(node_.text);
    if (duration) {
      *value = *duration;
    } else {
      problem(duration.error().message());
    }
  }

  void operator()(Path* value) const {
    if (!scalar() || node_.text.empty()) return problem(expected("a file", node_));
    // Where the name of a key's file belongs, people put the key.
    if (node_.text.contains('\n') || node_.text.starts_with("-----"))
      return problem("expected the name of a file, got a multi-line string");
    value->value = resolve_path(node_.text, reading_.file);
    if (is_skipped()) return;
    note_file(value->value);
    const auto hash = hash_file(value->value);
    if (hash) {
      mix(reading_.outside, *hash);
    } else if ((path_.ends_with("key_file") || path_.ends_with("token_file")) &&
               may_be_the_secret(value->value)) {
      problem(kNotRepeated);
    } else {
      problem(hash.error().message());
    }
  }

  void operator()(SecretFile* value) const {
    if (!scalar() || node_.text.empty()) {
      return problem(fmt::format("expected a file, env:NAME or credential:NAME, got {}", kind_of(node_)));
    }
    value->source = node_.text;
    if (is_skipped()) return;
    const auto path = secret_path(node_.text, reading_.file);
    if (!path.empty()) note_file(path);
    auto secret = read_secret(node_.text, reading_.file);
    if (!secret && may_be_the_secret(path)) return problem(kNotRepeated);
    if (!secret) return problem(secret.error().message());
    if (path_.ends_with("token_file")) secret = as_token(*secret);
    if (!secret) return problem(secret.error().message());
    mix(reading_.outside, stable_hash(secret->reveal()));
    if (!path.empty()) reading_.files.back().has_blank = trim(secret->reveal()) != secret->reveal();
    value->value = std::move(*secret);
  }

  void operator()(std::map<std::string, std::string>* value) const {
    if (node_.kind != Node::Kind::mapping) return problem(expected("a mapping of strings", node_));
    value->clear();
    for (const auto& entry : node_.entries) {
      std::string text;
      ValueReader(reading_, *entry.value, join_path(path_, entry.key))(&text);
      if (!value->emplace(entry.key, std::move(text)).second)
        reading_.problems.add(entry.place, path_, fmt::format("duplicate key {}", quote(entry.key)));
    }
  }

  void operator()(const Choice& choice) const {
    if (scalar()) {
      for (const auto allowed : choice.allowed) {
        if (lower_case(node_.text) == lower_case(allowed)) {
          *choice.value = allowed;
          return;
        }
      }
    }
    problem(expected(fmt::format("one of {}", fmt::join(choice.allowed, ", ")), node_));
  }

  template <class T>
  void operator()(std::optional<T>* value) const {
    // Emplaced even when a problem follows: the key was there.
    ValueReader::operator()(&value->emplace());
  }

  template <class T>
  void operator()(std::vector<T>* value) const {
    // One in place of a list of one.
    if (scalar()) {
      const auto before = reading_.problems.count();
      T item;
      ValueReader(reading_, node_, path_)(&item);
      value->clear();
      if (reading_.problems.count() == before) value->push_back(std::move(item));
      return;
    }
    if (node_.kind != Node::Kind::list) return problem(expected("a list", node_));
    value->clear();
    for (std::size_t i = 0; i < node_.items.size(); ++i) {
      const std::string path = join_path(path_, i);
      const auto before = reading_.problems.count();
      T item;
      ValueReader(reading_, *node_.items[i], path)(&item);
      if (reading_.problems.count() == before) value->push_back(std::move(item));
    }
  }

 private:
  bool is_skipped() const {
    if (reading_.secrets == Secrets::skip) return true;
    if (!reading_.per_group.contains(&node_)) return false;
    reading_.skipped_file = true;
    return true;
  }
  void note_file(const std::string& path) const {
    reading_.files.push_back({.path = path, .stamp = stamp_of(path)});
  }
  /// A path leads through a folder that is there.
  bool may_be_the_secret(const std::string& path) const {
    if (path.empty() || node_.text.starts_with("credential:") || reading_.paths_are_public) return false;
    if (stamp_of(path) != FileStamp{}) return false;
    const auto slash = path.rfind('/');
    const bool through_folder = node_.text.contains('/') && slash != std::string::npos && slash > 0;
    return !through_folder || stamp_of(path.substr(0, slash)) == FileStamp{};
  }
  bool scalar() const { return node_.kind == Node::Kind::scalar; }
  void problem(const std::string& text) const { reading_.problems.add(node_.place, path_, text); }

  Reading& reading_;
  const Node& node_;
  const std::string& path_;
};

}  // namespace

void read_value(Reading& reading, const Node& node, const std::string& path, const FieldRef& field) {
  std::visit(ValueReader(reading, node, path), field);
}

}  // namespace qw::config
