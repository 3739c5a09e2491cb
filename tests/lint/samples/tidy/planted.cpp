// A bug for each family of checks in .clang-tidy. tests/lint/tidy must report exactly the marked lines, each with the named check.
#include <coroutine>
#include <cstdlib>
#include <ctime>
#include <mutex>

namespace planted {

int divisor(bool empty) { return empty ? 0 : 2; }

int divides_by_zero(int total) {
  return total / divisor(true);  // BAD clang-analyzer-core.DivideZero
}

int uses_after_delete() {
  const int* value = new int(1);
  delete value;
  return *value;  // BAD clang-analyzer-cplusplus.NewDelete
}

int stores_in_vain(int value) {
  int result = value;
  result = value * 2;  // BAD clang-analyzer-deadcode.DeadStores
  result = value * 3;
  return result;
}

void frees_twice() {
  void* block = std::malloc(1);
  std::free(block);
  std::free(block);  // BAD clang-analyzer-unix.Malloc
}

int shares_a_buffer(std::time_t time) {
  return std::gmtime(&time)->tm_year;  // BAD concurrency-mt-unsafe
}

double truncates(int total, int count) {
  return 1.5 * (total / count);  // BAD bugprone-integer-division
}

struct Task {
  struct promise_type {
    Task get_return_object() { return {}; }
    std::suspend_never initial_suspend() { return {}; }
    std::suspend_never final_suspend() noexcept { return {}; }
    void return_void() {}
    void unhandled_exception() {}
  };
};

std::mutex mutex;

Task suspends_with_guard() {
  const std::lock_guard<std::mutex> guard(mutex);  // BAD misc-coroutine-hostile-raii
  co_await std::suspend_always{};  // BAD cppcoreguidelines-no-suspend-with-lock
}

Task unlocks_first() {
  { const std::lock_guard<std::mutex> guard(mutex); }
  co_await std::suspend_always{};
}

Task outlives_its_captures(int value) {
  return [value]() -> Task {  // BAD cppcoreguidelines-avoid-capturing-lambda-coroutines
    co_await std::suspend_always{};
    truncates(value, 2);
  }();
}

}  // namespace planted
