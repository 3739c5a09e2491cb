#include "daemon/web/metrics/process_metrics.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <array>
#include <optional>

#include "daemon/core/base/text.hpp"
#include "daemon/core/files/memory_limit.hpp"

namespace qw::exporting {
namespace {

constexpr MetricFamily kCpu{"process_cpu_seconds_total", MetricType::counter,
                            "Total user and system CPU time spent in seconds.", ""};
constexpr MetricFamily kResident{"process_resident_memory_bytes", MetricType::gauge,
                                 "Resident memory size in bytes.", ""};
constexpr MetricFamily kVirtual{"process_virtual_memory_bytes", MetricType::gauge,
                                "Virtual memory size in bytes.", ""};
constexpr MetricFamily kOpenFds{"process_open_fds", MetricType::gauge, "Number of open file descriptors.",
                                ""};
constexpr MetricFamily kMaxFds{"process_max_fds", MetricType::gauge,
                               "Maximum number of open file descriptors.", ""};
constexpr MetricFamily kStart{"process_start_time_seconds", MetricType::gauge,
                              "Start time of the process in seconds since the Unix epoch.", ""};
constexpr MetricFamily kMemoryLimit{
    "quorumwatch_memory_limit_bytes", MetricType::gauge,
    "Memory limit of the daemon's cgroup, or of the ancestor with the least room. Absent without a limit.",
    ""};
constexpr MetricFamily kMemoryUsed{
    "quorumwatch_memory_used_bytes", MetricType::gauge,
    "Memory that counts towards quorumwatch_memory_limit_bytes, without the cache that the kernel can "
    "reclaim. It includes other processes under the same limit.",
    ""};
constexpr std::array kFamilies{kCpu,   kMaxFds,  kOpenFds,     kResident,
                               kStart, kVirtual, kMemoryLimit, kMemoryUsed};

double seconds_of(const timeval& time) {
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
}

std::optional<double> open_descriptors() {
  // Kernel 6.2 and newer say it without a descriptor of our own, so also when none is left.
  struct stat status{};
  if (::stat("/proc/self/fd", &status) == 0 && status.st_size > 0) return static_cast<double>(status.st_size);
  DIR* directory = ::opendir("/proc/self/fd");
  if (directory == nullptr) return std::nullopt;
  double entries = 0;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): the stream is ours alone.
  while (::readdir(directory) != nullptr) ++entries;
  ::closedir(directory);
  constexpr double kDotsAndOwn = 3;
  return entries - kDotsAndOwn;
}

/// The start of a file of /proc; empty where it cannot be read.
std::string read_proc(const char* path) {
  std::array<char, 1024> text{};
  const int file = ::open(path, O_RDONLY | O_CLOEXEC);
  if (file < 0) return {};
  const auto size = ::read(file, text.data(), text.size());
  ::close(file);
  return {text.data(), size > 0 ? static_cast<std::size_t>(size) : 0};
}

/// One of the numbers that stand in a line with blanks between them, times its unit.
std::optional<double> proc_field(std::string_view line, std::size_t index, double unit) {
  const auto fields = split(line, ' ');
  const auto number = index < fields.size() ? parse_uint64(fields[index]) : std::nullopt;
  return number ? std::optional(static_cast<double>(*number) * unit) : std::nullopt;
}

/// proc(5): field 22 of /proc/self/stat, after the command name, which may itself hold blanks and brackets.
std::optional<double> start_ticks() {
  const auto line = read_proc("/proc/self/stat");
  const auto bracket = line.rfind(')');
  if (bracket == std::string::npos) return std::nullopt;
  constexpr std::size_t kFieldsBetween = 20;  // from 2 (the name) up to 22
  return proc_field(std::string_view(line).substr(bracket), kFieldsBetween, 1);
}

}  // namespace

std::span<const MetricFamily> process_families() {
  return kFamilies;
}

double process_start_time(const Clock& clock) {
  const auto ticks = start_ticks();
  timespec since_boot{};
  if (!ticks || ::clock_gettime(CLOCK_BOOTTIME, &since_boot) != 0) return 0;
  // Not from btime in /proc/stat: a unit with ProcSubset=pid cannot see it.
  const double age = static_cast<double>(since_boot.tv_sec) + static_cast<double>(since_boot.tv_nsec) / 1e9 -
                     *ticks / static_cast<double>(::sysconf(_SC_CLK_TCK));
  return seconds(clock.wall()) - age;
}

void collect_process_metrics(double start_time, FamilyList& out) {
  rusage usage{};
  if (::getrusage(RUSAGE_SELF, &usage) == 0)
    out.add(kCpu, seconds_of(usage.ru_utime) + seconds_of(usage.ru_stime));
  const auto pages = read_proc("/proc/self/statm");
  const auto page = static_cast<double>(::sysconf(_SC_PAGESIZE));
  out.add(kResident, proc_field(pages, 1, page));
  out.add(kVirtual, proc_field(pages, 0, page));
  out.add(kOpenFds, open_descriptors());
  if (const auto memory = storage::read_memory_limit()) {
    out.add(kMemoryLimit, memory->limit_bytes);
    out.add(kMemoryUsed, memory->used_bytes);
  }
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) == 0) out.add(kMaxFds, static_cast<double>(limit.rlim_cur));
  if (start_time > 0) out.add(kStart, start_time);
}

}  // namespace qw::exporting
