// Measures the usable paths of each multipath device of this host, path flaps, and blocked I/O.
// Queries multipathd's socket, which any user may do, and reads sysfs for devices without a path.
// Cannot see paths that were missing before it first saw the device.
#include <fmt/format.h>
#include <filesystem>
#include <fstream>
#include "daemon/core/base/percent.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/core/model/warnings.hpp"
#include "probes/common/bookmarks.hpp"
#include "probes/common/connections/large_reply.hpp"
#include "probes/common/connections/local.hpp"
#include "probes/common/readings.hpp"
#include "probes/systems/multipath/wire/multipath_reply.hpp"

namespace qw::probes {
namespace {

constexpr MetricFamily kMultipathMaps{"quorumwatch_multipath_maps", MetricType::gauge,
                                      "Number of multipath devices on this host.", ""};
constexpr MetricFamily kPathsUsable{"quorumwatch_multipath_usable_paths", MetricType::gauge,
                                    "Paths that are active or on standby. Absent for a leftover device.",
                                    "map"};
constexpr MetricFamily kPathsStandby{"quorumwatch_multipath_standby_paths", MetricType::gauge,
                                     "Usable paths to a standby controller (ghost paths).", "map"};
constexpr MetricFamily kPathsExpected{
    "quorumwatch_multipath_expected_paths", MetricType::gauge,
    "Highest number of paths that the device has had since the daemon started.", "map"};
constexpr MetricFamily kPathFaults{"quorumwatch_multipath_path_faults_total", MetricType::counter,
                                   "Path failures of the device.", "map"};
constexpr MetricFamily kPathsQueueing{
    metric::kMultipathIoWaits,
    MetricType::gauge,
    "Whether the device has no usable path and is queueing I/O, which makes programs hang without an error.",
    "map",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::target,
     .severity = journal::Severity::critical,
     .what = "io_waits",
     .label = "map",
     .text = "multipath device has no paths left, and I/O is blocked"}};
constexpr MetricFamily kPathsLeftover{
    metric::kMultipathLeftover,
    MetricType::gauge,
    "Whether the device has no usable path and is not in use, which indicates that its volume was removed.",
    "map",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::target,
     .severity = journal::Severity::info,
     .what = "leftover",
     .label = "map",
     .text = "unused multipath map has no paths and may capture a new volume; remove it with multipath -f"}};
constexpr const MetricFamily* kMultipathFamilies[] = {&kMultipathMaps, &kPathsUsable, &kPathsStandby,
                                                      &kPathsExpected, &kPathFaults,  &kPathsQueueing,
                                                      &kPathsLeftover};

struct MultipathOptions {
  std::string socket = "@/org/kernel/linux/storage/multipathd";
  std::string sysfs = "/sys";
};

/// The device's I/O counters if it has no holder, mount or pending I/O. Otherwise, or if that is unknown,
/// nullopt. Mounts are read from sysfs, which shows those of every container.
std::optional<std::string> idle_counts(const std::filesystem::path& sysfs, const std::string& device) {
  if (!device.starts_with("dm-") || !parse_uint64(std::string_view(device).substr(3))) return std::nullopt;
  const auto directory = sysfs / "block" / device;
  std::error_code unknown;
  if (!std::filesystem::is_empty(directory / "holders", unknown)) return std::nullopt;
  for (const auto* type : {"ext4", "xfs"}) {
    if (std::filesystem::exists(sysfs / "fs" / type / device, unknown)) return std::nullopt;
  }
  std::uint64_t reads = 0, writes = 0;
  if (!(std::ifstream(directory / "inflight") >> reads >> writes) || reads + writes > 0) return std::nullopt;
  std::string counts;
  std::getline(std::ifstream(directory / "stat"), counts);
  return counts;
}

/// idle_counts() by device.
using IdleCounts = std::map<std::string, std::optional<std::string>>;

class Multipath final : public Probe {
 public:
  Multipath(ProbeContext context, MultipathOptions options)
      : context_(std::move(context)), options_(std::move(options)), most_paths_(context_, "paths") {}

  Task<Result<Facts>> ask(Question /*question*/, SteadyTime deadline) override {
    using Maps = std::vector<wire::MultipathMap>;
    const auto sent = context_.clock.steady();
    auto reply =
        co_await query_socket(context_, options_.socket, wire::write_multipath_message("show maps json"),
                              &wire::is_whole_multipath_message, deadline);
    Result<Maps> maps = reply ? Result<Maps>() : std::unexpected(reply.error());
    if (reply) {
      maps = co_await read_reply<Maps>(context_.pool, std::move(*reply), &wire::parse_multipath_maps);
      if (!maps) maps = fail_at(ErrorStep::request, maps.error());
    }

    Facts facts;
    if (!maps) {
      facts.unanswered.push_back({"multipathd", {sent, context_.clock.steady()}, maps.error()});
      co_return facts;
    }
    facts.responded.push_back({"multipathd"});

    auto idle = co_await read_idle_counts(*maps, deadline);
    if (!idle)
      facts.warnings.push_back(
          hint("cannot read sysfs to check for leftover devices: " + idle.error().message()));

    co_await most_paths_.load();
    auto stored = std::exchange(most_paths_.values(), {});
    auto before = std::exchange(known_, {});
    for (const auto& map : *maps) {
      auto& known = known_[map.uuid] = before[map.uuid];
      // If sysfs cannot be read, a device without paths keeps its last state.
      if (idle || map.ready + map.standby > 0) known.observe(idle ? (*idle)[map.device] : std::nullopt);
      const auto key = percent_encode(map.uuid);
      known.most_paths = std::max({known.most_paths, map.paths, parse_uint64(stored[key]).value_or(0)});
      most_paths_.values()[key] = std::to_string(known.most_paths);
      add_map(map, known, facts);
    }
    most_paths_.save(facts);
    Readings(facts).add(kMultipathMaps, maps->size());
    co_return facts;
  }

 private:
  struct Known {
    std::uint64_t most_paths = 0;
    std::optional<std::string> first_idle;  ///< the counts change if a program uses the raw device
    bool leftover = false;

    void observe(const std::optional<std::string>& idle) {
      if (!idle || !first_idle) first_idle = idle;
      leftover = idle && idle == first_idle;
    }
  };

  Task<Result<IdleCounts>> read_idle_counts(const std::vector<wire::MultipathMap>& maps,
                                            SteadyTime deadline) const {
    IdleCounts devices;
    for (const auto& map : maps) {
      if (map.ready + map.standby == 0) devices.emplace(map.device, std::nullopt);
    }
    auto* const disk = devices.empty() ? nullptr : context_.disk;
    auto job = [out = std::move(devices), sysfs = options_.sysfs]() mutable {
      for (auto& [device, counts] : out) counts = idle_counts(sysfs, device);
      return out;
    };
    return async::run(disk, std::move(job),
                      {.lane = options_.sysfs, .timeout = (deadline - context_.clock.steady()) / 2});
  }

  static void add_map(const wire::MultipathMap& map, const Known& known, Facts& facts) {
    const auto out = Readings(facts).of("map", map.name);
    const auto usable = map.ready + map.standby;
    out.add(kPathsLeftover, known.leftover);
    out.add(kPathsQueueing, usable == 0 && map.queues && !known.leftover);
    if (known.leftover) return;
    out.add(kPathsUsable, usable, fmt::format("{} of {} paths are usable", usable, known.most_paths));
    out.add(kPathsStandby, map.standby);
    out.add(kPathsExpected, known.most_paths);
    out.add(kPathFaults, map.faults);
  }

  ProbeContext context_;
  MultipathOptions options_;
  std::map<std::string, Known> known_;  ///< by WWID
  Bookmarks most_paths_;  ///< by WWID, because a path that was removed must not be forgotten at a restart
};

ProbeMaker read_multipath(config::Fields& fields) {
  MultipathOptions options;
  fields.optional("socket", &options.socket,
                  "Socket of multipathd. A leading `@` denotes an abstract socket, which a Pod can reach "
                  "only with host networking.");
  fields.optional("sysfs", &options.sysfs, "Path of the host's sysfs.");
  return [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    return std::make_unique<Multipath>(context, options);
  };
}

constexpr KnownProgram kMultipathPrograms[] = {
    {.program = "multipathd", .complete = true, .advice = "No permissions are required."},
};

}  // namespace

extern const ProbeKind kMultipath;
const ProbeKind kMultipath{
    .system = "multipath",
    .summary = "Multipath devices on the local host; tested only against a simulated multipathd socket",
    .asks = "`show maps json` on the multipathd socket, and sysfs. No permissions are required.",
    .metrics = kMultipathFamilies,
    .read = read_multipath,
    .programs = kMultipathPrograms,
};

}  // namespace qw::probes
