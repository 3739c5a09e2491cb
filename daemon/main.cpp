#include <malloc.h>
#include <sys/resource.h>

#include <cstdio>
#include <exception>
#include <string_view>
#include <vector>

#include "daemon/app/commands/program.hpp"

namespace {

/// Pages and replies of megabytes come and go each round. Left to itself the C library learns from the first
/// of them to cut the later ones from the heap, where what lies between them keeps it from ever giving any
/// back (1,000 consumer groups: 44 MB instead of 57 MB, for the same CPU time).
void give_large_blocks_back() {
#ifdef __GLIBC__
  constexpr int kLarge = 128 * 1024;
  ::mallopt(M_MMAP_THRESHOLD, kLarge);
  // With less, the heap shrinks after every scrape, and the next one faults the same pages in again.
  ::mallopt(M_TRIM_THRESHOLD, 8 * kLarge);
  // Without fast bins, the worker that frees a large round also merges its blocks. With them, the next large
  // allocation does, and holds the loop for 3 ms.
  ::mallopt(M_MXFAST, 0);
  // One heap for the loop and one for all other threads: each keeps what it had at most at one time.
  // The second takes addresses by 64 MiB, so there is none where those are limited.
  rlimit addresses{};
  ::getrlimit(RLIMIT_AS, &addresses);
  ::mallopt(M_ARENA_MAX, addresses.rlim_cur == RLIM_INFINITY ? 2 : 1);
#endif
}

}  // namespace

int main(int argc, char** argv) {
  give_large_blocks_back();
  try {
    const std::vector<std::string_view> args(argv + (argc > 0 ? 1 : 0), argv + argc);
    return qw::program(args);
  } catch (const std::exception& bug) {
    std::fprintf(stderr, "quorumwatch: this is a bug: %s\n", bug.what());
    return 1;
  }
}
