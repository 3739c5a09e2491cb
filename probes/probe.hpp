#pragma once
#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "config/fields.hpp"
#include "config/system_alias.hpp"
#include "config/tls.hpp"
#include "daemon/core/async/task.hpp"
#include "daemon/core/async/worker.hpp"
#include "daemon/core/base/time.hpp"
#include "daemon/core/model/facts.hpp"
#include "daemon/core/model/known_program.hpp"
#include "daemon/core/model/round.hpp"
#include "daemon/core/net/stream.hpp"
#include "probes/peer_api.hpp"
#include "probes/probe_memory.hpp"

/// What a probe is. Adding a system: probes/README.md.
namespace qw::probes {

/// Whom to ask.
struct Question {
  Question() = default;
  explicit Question(std::vector<std::string> members) : only(std::move(members)) {}
  explicit Question(std::vector<OffsetQuestion> asked) : offsets(std::move(asked)) {}
  explicit Question(std::vector<ReadQuestion> asked) : reads(std::move(asked)) {}
  explicit Question(std::vector<TrainQuestion> asked) : trains(std::move(asked)) {}
  /// Member names as they stand in the facts; empty: all members.
  std::vector<std::string> only;
  /// Where this is not empty, nothing else is asked: the leader of each partition named here is asked for the
  /// offset at an instant, and only `offsets` (and `unanswered`) of the facts are filled.
  std::vector<OffsetQuestion> offsets;
  /// Where this is not empty, nothing else is asked: only `first_readable` (and `unanswered`) of the facts is
  /// filled.
  std::vector<ReadQuestion> reads;
  /// Where this is not empty, nothing else is asked: these packets are sent, and only `round_trips`,
  /// `trains`, `clocks` (and `unanswered`) of the facts are filled.
  std::vector<TrainQuestion> trains;
  /// Also report `requirements` and `risky_settings`. Set only in the first poll of some rounds.
  bool risks = false;
  /// Set while `ok-to-stop` waits. Cached settings and listings from before this time must be read again.
  std::optional<SteadyTime> fresh_since;

  Look::About about() const {
    if (!offsets.empty()) return Look::About::offsets;
    if (!reads.empty()) return Look::About::reads;
    return trains.empty() ? Look::About::members : Look::About::trains;
  }
  bool includes(std::string_view member) const {
    return only.empty() || std::ranges::find(only, member) != only.end();
  }
};

/// Asks one target. It keeps connections, knows the protocol and judges nothing.
class Probe {
 public:
  virtual ~Probe() = default;
  /// Asks every member in question at the same time, each itself, and returns what they said by `deadline`.
  /// Never called twice at a time. It lists the members that answered in `responded`. A member that cannot be
  /// asked is a fact (`unanswered`), not an error; an error means that nobody could be asked for a reason
  /// that is ours.
  virtual Task<Result<Facts>> ask(Question question, SteadyTime deadline) = 0;
};

/// Which configured system is asked at a TCP port.
using PortSystems = std::map<std::uint16_t, std::string>;

/// When this daemon's own reflector last answered a packet from an address; nothing: never, or there is none.
using LastHeard = std::function<std::optional<SteadyTime>(const asio::ip::address&)>;

/// Asks a system that answers on its own host only, by a deadline.
using LocalWord = std::function<Task<Result<std::string>>(SteadyTime)>;

/// The last rounds of the targets of one system. A probe that runs for many targets must not request those of
/// kAllSystems in every probe round, because the cost grows with the square of their number.
using LastRounds = std::function<std::vector<RoundPtr>(std::string_view system)>;
inline constexpr std::string_view kAllSystems;

/// What every probe may use; all of it outlives the probe.
struct ProbeContext {
  net::Net& net;
  const Clock& clock;
  const PortSystems* port_systems = nullptr;  ///< changes with the configuration; null: not known
  LastHeard last_heard = {};                  ///< empty: not known
  /// The last round of another target, null where this daemon has none; empty: no daemon runs.
  std::function<RoundPtr(const TargetId&)> last_round = {};
  async::WorkerPool* pool = nullptr;  ///< for computations, never for files; null: they run on the loop
  LastRounds last_rounds = {};        ///< empty: they are not known
  /// Lets the daemons of other hosts ask for what a system tells on this host alone; empty: no daemon runs.
  std::function<void(std::string system, std::weak_ptr<LocalWord>)> offer = {};
  std::string storage = {};           ///< the daemon's folder of state; empty: nothing is kept
  TargetId target = {};               ///< whose probe is made
  async::WorkerPool* disk = nullptr;  ///< for calls that a file system can block; null: they run on the loop
  ProbeMemory memory = {};            ///< state that outlasts a change of members
  /// The current settings; empty or null: other daemons are not contacted.
  std::function<PeerApiPtr()> peer_api = {};
  /// Changes with the target's passwords, certificates and keys. Kept state that holds any is keyed by it.
  std::uint64_t secrets_fingerprint = 0;

  /// What `tls:` of a target asks for; null where it is not there. Errors name the file.
  static Result<std::shared_ptr<net::TlsContext>> tls(const config::TlsOptions& options);
};

using ProbeMaker = std::function<Result<std::unique_ptr<Probe>>(const ProbeContext&)>;

class RunbookVariables;

/// A kind of target. The build lists all kinds for registry.cpp.
struct ProbeKind {
  std::string_view system;                       ///< the word in the configuration and in the label: "etcd"
  std::string_view summary;                      ///< one line
  std::string_view asks;                         ///< protocol and permission needed
  std::span<const MetricFamily* const> metrics;  ///< families of its own, besides those of the signals
  /// Declares the kind's configuration keys and returns how to make the probe from what was read. Also called
  /// with a describing Fields to print the reference; then the maker is thrown away.
  ProbeMaker (*read)(config::Fields&);
  /// Waits for threads that outlive the kind's probes, at most so long; whether they have ended. They must
  /// not run while static objects go. Null: it has none.
  bool (*threads_ended)(Nanoseconds patience) = nullptr;
  /// It holds its facts against those of other targets, which `once` therefore asks first.
  bool reads_others = false;
  /// The processes that `quorumwatch discover` proposes a target of this kind for.
  std::span<const KnownProgram> programs = {};
  /// Sets the shell variables that this system's runbook commands use (probes/common/runbook_variables.hpp).
  void (*runbook_variables)(RunbookVariables&) = nullptr;
  std::span<const config::SystemAlias> aliases = {};
};

/// All kinds, in alphabetical order (registry.cpp).
std::span<const ProbeKind* const> probe_kinds();

}  // namespace qw::probes
