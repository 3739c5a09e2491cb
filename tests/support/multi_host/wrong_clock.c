// LD_PRELOAD library: the wall clock of a process is ahead by the seconds in the file $QW_CLOCK_AHEAD (one int64_t).
// The kernel has no namespace for CLOCK_REALTIME.
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static const volatile int64_t* seconds_ahead;

__attribute__((constructor)) static void map_file(void) {
  const int file = open(getenv("QW_CLOCK_AHEAD"), O_RDONLY | O_CLOEXEC);
  void* const mapped = mmap(NULL, sizeof(int64_t), PROT_READ, MAP_SHARED, file, 0);
  if (mapped == MAP_FAILED) abort();
  seconds_ahead = mapped;
}

int gettimeofday(struct timeval* restrict now, void* restrict zone) {
  const int result = (int)syscall(SYS_gettimeofday, now, zone);
  if (seconds_ahead != NULL) now->tv_sec += *seconds_ahead;
  return result;
}

time_t time(time_t* out) {
  struct timeval now;
  gettimeofday(&now, NULL);
  if (out != NULL) *out = now.tv_sec;
  return now.tv_sec;
}

// The daemon reads the wall clock with this call.
#ifdef WITH_CLOCK_GETTIME
int clock_gettime(clockid_t clock, struct timespec* now) {
  const int result = (int)syscall(SYS_clock_gettime, clock, now);
  if (clock == CLOCK_REALTIME && seconds_ahead != NULL) now->tv_sec += *seconds_ahead;
  return result;
}
#endif
