#include "daemon/app/spare_memory.hpp"

#include <link.h>
#include <malloc.h>
#include <sys/mman.h>
#include <unistd.h>

#include <span>
#include <string_view>
#include <vector>

namespace qw {
namespace {

constexpr Nanoseconds kFirst = std::chrono::seconds(30);
constexpr Nanoseconds kEvery = std::chrono::minutes(10);

using Pages = std::vector<std::span<std::byte>>;

/// Of one program or library: what is mapped from its file and never written to.
int find_pages(dl_phdr_info* object, std::size_t /*size*/, void* into) {
  // The kernel's own, which comes from no file.
  if (std::string_view(object->dlpi_name).starts_with("linux-vdso")) return 0;
  const auto page = static_cast<std::uintptr_t>(::sysconf(_SC_PAGESIZE));
  for (std::size_t i = 0; i < object->dlpi_phnum; ++i) {
    const auto& part = object->dlpi_phdr[i];
    if (part.p_type != PT_LOAD || (part.p_flags & PF_W) != 0) continue;
    const auto begin = (object->dlpi_addr + part.p_vaddr) / page * page;
    const auto end = (object->dlpi_addr + part.p_vaddr + part.p_memsz + page - 1) / page * page;
    static_cast<Pages*>(into)->emplace_back(reinterpret_cast<std::byte*>(begin), end - begin);
  }
  return 0;
}

/// The headers that say where the pages are lie in them, so all are read before any is dropped.
void drop_pages() {
  Pages all;
  ::dl_iterate_phdr(find_pages, &all);
  for (const auto pages : all) ::madvise(pages.data(), pages.size(), MADV_DONTNEED);
}

}  // namespace

Task<void> give_back_memory(const Clock& clock, async::WorkerPool& pool) {
  for (auto wait = kFirst;; wait = kEvery) {
    const bool slept = co_await async::sleep_until(clock.steady() + wait);
    if (!slept) co_return;
    co_await pool.run([] {
      ::malloc_trim(0);
      drop_pages();
    });
  }
}

}  // namespace qw
