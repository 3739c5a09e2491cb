#include "daemon/app/commands/program.hpp"

#include <unistd.h>

#include <cstdlib>
#include <iostream>
#include <system_error>

#include <cerrno>
#include <ostream>
#include <streambuf>
#include "daemon/app/commands/check.hpp"
#include "daemon/app/commands/completion.hpp"
#include "daemon/app/commands/discover.hpp"
#include "daemon/app/commands/explain.hpp"
#include "daemon/app/commands/flags.hpp"
#include "daemon/app/commands/inputs.hpp"
#include "daemon/app/commands/installed_paths.hpp"
#include "daemon/app/commands/manual.hpp"
#include "daemon/app/commands/ok_to_stop.hpp"
#include "daemon/app/commands/once.hpp"
#include "daemon/app/commands/record.hpp"
#include "daemon/app/commands/reference.hpp"
#include "daemon/app/commands/replay.hpp"
#include "daemon/app/commands/report.hpp"
#include "daemon/app/commands/rules.hpp"
#include "daemon/app/commands/run.hpp"
#include "daemon/app/commands/status.hpp"
#include "daemon/app/commands/test_alert.hpp"
#include "daemon/app/routes.hpp"
#include "daemon/core/base/version.hpp"

namespace qw {
namespace {

/// Keeps the errno of the first failed write to a stream, which the stream itself forgets.
class CheckedOutput final : private std::streambuf {
 public:
  explicit CheckedOutput(std::ostream& stream) : stream_(stream), inner_(stream.rdbuf(this)) {}
  ~CheckedOutput() override { stream_.rdbuf(inner_); }
  CheckedOutput(const CheckedOutput&) = delete;
  CheckedOutput& operator=(const CheckedOutput&) = delete;

  /// Flushes the stream. Returns 0 if everything was written.
  int finish() {
    sync();
    return error_;
  }

 private:
  bool check(bool good) {
    if (!good && error_ == 0) error_ = errno != 0 ? errno : EIO;
    return good;
  }
  std::streamsize xsputn(const char* text, std::streamsize size) override {
    const auto written = inner_->sputn(text, size);
    check(written == size);
    return written;
  }
  int_type overflow(int_type letter) override {
    if (letter == traits_type::eof()) return traits_type::not_eof(letter);
    const auto result = inner_->sputc(traits_type::to_char_type(letter));
    check(result != traits_type::eof());
    return result;
  }
  int sync() override { return check(inner_->pubsync() == 0) ? 0 : -1; }

  std::ostream& stream_;
  std::streambuf* inner_;
  int error_ = 0;
};

/// Colours are used only on a terminal, and only without NO_COLOR (no-color.org).
bool wants_color() {
  const char* no_color = std::getenv("NO_COLOR");
  const char* term = std::getenv("TERM");
  return isatty(STDOUT_FILENO) && (!no_color || !*no_color) && term && std::string_view(term) != "dumb";
}

bool print_kinds(const std::string& system) {
  const auto text = system.empty() ? Result<std::string>(print_probes()) : print_probe(system);
  if (text)
    std::cout << *text;
  else
    std::cerr << "quorumwatch: " << text.error().message() << '\n';
  return text.has_value();
}

int once(const Flags& flags) {
  Inputs inputs;
  if (!read_inputs(flags, inputs)) return kBadUsage;
  return run_once(flags, inputs.config, std::cout, std::cerr, wants_color());
}

int run_program(std::span<const std::string_view> args) {
  auto flags = parse_flags(args);
  if (!flags) {
    std::cerr << "quorumwatch: " << flags.error().message() << '\n';
    return kBadUsage;
  }
  use_installed_paths(*flags, InstalledPaths(), std::cerr);
  switch (flags->command) {
    case Command::run:
      return run_command(*flags);
    case Command::check:
      return check_command(*flags);
    case Command::status:
      return status_command(*flags, std::cout, std::cerr, wants_color());
    case Command::ok_to_stop:
      return ok_to_stop_command(*flags, std::cout, std::cerr);
    case Command::once:
      return once(*flags);
    case Command::check_rules:
      return check_rules_command(*flags, std::cout, std::cerr);
    case Command::test_rules:
      return test_rules_command(*flags, std::cout, std::cerr);
    case Command::rules:
      return print_rules_command(*flags, std::cout, std::cerr);
    case Command::test_alert:
      return test_alert_command(*flags, std::cout, std::cerr);
    case Command::explain:
      return explain_command(*flags, std::cout, std::cerr);
    case Command::report:
      return report_command(*flags, std::cout, std::cerr);
    case Command::record:
      return record_command(*flags, std::cout, std::cerr);
    case Command::replay:
      return replay_command(*flags, std::cout, std::cerr);
    case Command::discover:
      return discover_command(*flags, std::cout, std::cerr);
    case Command::metrics:
      std::cout << print_metrics();
      break;
    case Command::probes:
      if (!print_kinds(flags->target)) return kBadUsage;
      break;
    case Command::reference:
      std::cout << print_configuration();
      break;
    case Command::routes:
      std::cout << print_routes();
      break;
    case Command::manual:
      std::cout << print_manual();
      break;
    case Command::completion:
      std::cout << print_completion(flags->target);
      break;
    case Command::version:
      std::cout << "quorumwatch " << version() << " (" << revision() << ")\n";
      break;
    case Command::help:
      std::cout << help_text(flags->help_of);
      break;
  }
  return 0;
}

}  // namespace

int program(std::span<const std::string_view> args) {
  CheckedOutput output(std::cout);
  const int code = run_program(args);
  const int error = output.finish();
  if (error == 0) return code;
  if (error != EPIPE)
    std::cerr << "quorumwatch: cannot write the output: " << std::generic_category().message(error) << '\n';
  return code == 0 ? 1 : code;
}

}  // namespace qw
