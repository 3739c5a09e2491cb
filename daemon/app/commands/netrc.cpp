#include "daemon/app/commands/netrc.hpp"

#include <algorithm>

namespace qw {
namespace {

constexpr std::string_view kBlanks = " \t\r\n";

/// Tokens are separated by whitespace, or double-quoted with backslash escapes. A comment extends to the end
/// of the line, and a macro to the next empty line.
class Words {
 public:
  explicit Words(std::string_view text) : rest_(text) {}

  std::optional<std::string> next() {
    while (true) {
      rest_.remove_prefix(std::min(rest_.find_first_not_of(kBlanks), rest_.size()));
      if (rest_.empty()) return std::nullopt;
      if (!rest_.starts_with('#')) return rest_.starts_with('"') ? quoted() : plain();
      rest_.remove_prefix(std::min(rest_.find('\n'), rest_.size()));
    }
  }
  void skip_macro() {
    const auto end = rest_.find("\n\n");
    rest_.remove_prefix(end == std::string_view::npos ? rest_.size() : end);
  }

 private:
  std::string plain() {
    const auto end = std::min(rest_.find_first_of(kBlanks), rest_.size());
    std::string word(rest_.substr(0, end));
    rest_.remove_prefix(end);
    return word;
  }
  std::string quoted() {
    std::string word;
    std::size_t at = 1;
    for (; at < rest_.size() && rest_[at] != '"'; ++at) {
      if (rest_[at] == '\\' && at + 1 < rest_.size()) ++at;
      word += rest_[at];
    }
    rest_.remove_prefix(std::min(at + 1, rest_.size()));
    return word;
  }

  std::string_view rest_;
};

}  // namespace

std::optional<Login> find_login(std::string_view netrc, std::string_view host) {
  Words words(netrc);
  std::optional<Login> found;
  while (const auto word = words.next()) {
    if (*word == "machine" || *word == "default") {
      if (found) return found;
      if (*word == "default" || words.next() == host) found.emplace();
    } else if (*word == "macdef") {
      words.skip_macro();
    } else if (*word == "login" || *word == "password" || *word == "account") {
      const auto value = words.next().value_or("");
      if (!found) continue;
      if (*word == "login") found->user = value;
      if (*word == "password") found->password = Secret(value);
    }
  }
  return found;
}

}  // namespace qw
