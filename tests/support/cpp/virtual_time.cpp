// The linker's --wrap option redirects the clock and the timed waits to this file. Asio's timers need no
// change, because Asio reads the clock again when its timerfd fires.
#include "tests/support/cpp/virtual_time.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace qw::test::virtual_time {

using std::chrono::milliseconds;
using std::chrono::nanoseconds;
using std::chrono::steady_clock;

steady_clock::time_point wrap_now() asm("__wrap__ZNSt6chrono3_V212steady_clock3nowEv");
decltype(::epoll_wait) wrap_epoll_wait asm("__wrap_epoll_wait");
decltype(::epoll_wait) real_epoll_wait asm("__real_epoll_wait");
decltype(::poll) wrap_poll asm("__wrap_poll");
decltype(::poll) real_poll asm("__real_poll");
decltype(::nanosleep) wrap_nanosleep asm("__wrap_nanosleep");
decltype(::nanosleep) real_nanosleep asm("__real_nanosleep");

namespace {

constexpr milliseconds kStep{1};
constexpr int kCpuDivisor = 10;

nanoseconds to_duration(const timespec& time) {
  return std::chrono::seconds(time.tv_sec) + nanoseconds(time.tv_nsec);
}

timespec to_timespec(nanoseconds time) {
  return {.tv_sec = time.count() / std::nano::den, .tv_nsec = time.count() % std::nano::den};
}

nanoseconds read_clock(clockid_t clock) {
  timespec time{};
  ::clock_gettime(clock, &time);
  return to_duration(time);
}

nanoseconds cpu_share() {
  return read_clock(CLOCK_PROCESS_CPUTIME_ID) / kCpuDivisor;
}

/// The time without cpu_share(). Access is relaxed, because synchronisation would hide races from TSan.
std::atomic<nanoseconds>& base() {
  static std::atomic<nanoseconds> value = read_clock(CLOCK_MONOTONIC) - cpu_share();
  return value;
}

void raise_base(nanoseconds to) {
  auto current = base().load(std::memory_order_relaxed);
  while (current < to && !base().compare_exchange_weak(current, to, std::memory_order_relaxed)) {
  }
}

nanoseconds now() {
  if (!RealTime::is_active()) return base().load(std::memory_order_relaxed) + cpu_share();
  const auto real = read_clock(CLOCK_MONOTONIC);
  raise_base(real - cpu_share());  // virtual time continues from here
  return real;
}

// Raw system calls keep the reads of /proc away from the heap, which tests measure, and from the sanitizers.
bool is_busy(long thread) {
  std::array<char, 64> path{};
  std::array<char, 64> stat{};
  std::snprintf(path.data(), path.size(), "/proc/self/task/%ld/stat", thread);
  const long file = ::syscall(SYS_openat, AT_FDCWD, path.data(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return false;
  ::syscall(SYS_read, file, stat.data(), stat.size() - 1);
  ::syscall(SYS_close, file);
  const char* name_end = std::strrchr(stat.data(), ')');
  return name_end != nullptr && name_end[2] != 'S';
}

bool other_threads_sleep() {
  const long directory = ::syscall(SYS_openat, AT_FDCWD, "/proc/self/task", O_RDONLY | O_CLOEXEC);
  if (directory < 0) return true;
  alignas(dirent64) std::array<char, 8192> entries{};  // about 250 threads
  const long size = ::syscall(SYS_getdents64, directory, entries.data(), entries.size() - sizeof(dirent64));
  ::syscall(SYS_close, directory);
  for (long offset = 0; offset < size;) {
    const auto* entry = static_cast<const dirent64*>(static_cast<const void*>(entries.data() + offset));
    const long thread = std::strtol(entry->d_name, nullptr, 10);
    if (thread != 0 && thread != ::syscall(SYS_gettid) && is_busy(thread)) return false;
    offset += entry->d_reclen;
  }
  return true;
}

/// Calls `wait`, which blocks for at most kStep, and counts that time if the process had nothing else to do.
template <class Wait>
int step(Wait wait) {
  const auto before = base().load(std::memory_order_relaxed);
  const bool idle = other_threads_sleep();
  const auto started = read_clock(CLOCK_MONOTONIC);
  const int result = wait();
  if (idle) raise_base(before + std::min<nanoseconds>(read_clock(CLOCK_MONOTONIC) - started, kStep));
  return result;
}

/// `wait` takes a timeout in milliseconds, as poll() does.
template <class Wait>
int wait_for_descriptors(int timeout, Wait wait) {
  if (RealTime::is_active() || timeout == 0) return wait(timeout);
  const auto deadline = timeout < 0 ? nanoseconds::max() : now() + milliseconds(timeout);
  int ready = wait(0);
  while (ready == 0 && now() < deadline) ready = step([&] { return wait(static_cast<int>(kStep.count())); });
  return ready;
}

}  // namespace

steady_clock::time_point wrap_now() {
  return steady_clock::time_point(now());
}

int wrap_epoll_wait(int epoll, epoll_event* events, int count, int timeout) {
  return wait_for_descriptors(timeout,
                              [&](int limit) { return real_epoll_wait(epoll, events, count, limit); });
}

int wrap_poll(pollfd* descriptors, nfds_t count, int timeout) {
  return wait_for_descriptors(timeout, [&](int limit) { return real_poll(descriptors, count, limit); });
}

int wrap_nanosleep(const timespec* duration, timespec* remaining) {
  if (RealTime::is_active()) return real_nanosleep(duration, remaining);
  const auto deadline = now() + to_duration(*duration);
  const auto pause = to_timespec(kStep);
  while (now() < deadline) step([&] { return real_nanosleep(&pause, nullptr); });
  return 0;
}

#if __GLIBC_PREREQ(2, 30)
decltype(::pthread_cond_clockwait) wrap_clockwait asm("__wrap_pthread_cond_clockwait");
decltype(::pthread_cond_clockwait) real_clockwait asm("__real_pthread_cond_clockwait");

int wrap_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock,
                   const timespec* deadline) {
  if (RealTime::is_active() || clock != CLOCK_MONOTONIC)
    return real_clockwait(condition, mutex, clock, deadline);
  const int result = step([&] {
    const auto end = to_timespec(read_clock(clock) + kStep);
    return real_clockwait(condition, mutex, clock, &end);
  });
  // Each step is a spurious wake-up, because a notification between two steps would be lost.
  return result == ETIMEDOUT && now() < to_duration(*deadline) ? 0 : result;
}
#endif

}  // namespace qw::test::virtual_time
