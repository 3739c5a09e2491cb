#include "probes/common/connections/local.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>
#include <array>
#include <boost/asio/local/stream_protocol.hpp>
#include <csignal>
#include <filesystem>
#include <mutex>
#include "daemon/core/net/reply_memory.hpp"
#include "daemon/core/net/socket_error.hpp"
#include "probes/common/connections/descriptor_wait.hpp"

namespace qw::probes {
namespace {

/// Owns a descriptor and, for a program, the process that writes to it.
struct LocalConnection {
  LocalConnection() = default;
  LocalConnection(const LocalConnection&) = delete;
  LocalConnection& operator=(const LocalConnection&) = delete;
  ~LocalConnection() {
    if (descriptor >= 0) ::close(descriptor);
    if (process <= 0) return;
    ::kill(process, SIGKILL);
    // A process that hangs on a failed disk does not exit, so it is reaped later instead of awaited.
    static std::mutex mutex;
    static std::vector<pid_t> killed;
    const std::scoped_lock lock(mutex);
    killed.push_back(process);
    std::erase_if(killed, [](pid_t child) { return ::waitpid(child, nullptr, WNOHANG) != 0; });
  }
  int descriptor = -1;
  pid_t process = 0;
};

Task<Result<std::string>> read_local_response(const ProbeContext& context, int descriptor, IsWhole is_whole,
                                              SteadyTime deadline) {
  constexpr std::size_t kBlock = 64U << 10U, kMaxResponse = 16U << 20U;
  net::ReplyMemory memory;
  std::string out;
  while (is_whole == nullptr || !is_whole(out)) {
    const auto ready = co_await wait_for_descriptor(
        context.net, descriptor, asio::posix::stream_descriptor::wait_read, deadline, "reading the response");
    if (!ready) co_return std::unexpected(ready.error());
    const auto at = out.size();
    if (at > kMaxResponse)
      co_return fail_at(ErrorStep::request,
                        Error(ErrorKind::too_large, "the response is larger than 16 MiB"));
    const auto granted = co_await memory.grow_to(at + kBlock, deadline);
    if (!granted) co_return fail_at(ErrorStep::request, granted.error());
    out.resize(at + kBlock);
    const auto got = ::read(descriptor, out.data() + at, kBlock);
    if (got < 0 && errno != EAGAIN) co_return fail_at(ErrorStep::request, net::system_error(errno));
    out.resize(at + static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
    if (got == 0) break;
  }
  co_return out;
}

Error local_error(const std::string& path, int number) {
  return {number == EACCES ? ErrorKind::rejected : ErrorKind::refused,
          path + ": " + std::generic_category().message(number), net::errno_name(number)};
}

void close_other_descriptors(posix_spawn_file_actions_t& actions) {
#if __GLIBC__ == 2 && __GLIBC_MINOR__ >= 34
  ::posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
#else
  // This misses a descriptor that another thread opens meanwhile. One that is already closed is no error.
  std::error_code error;
  for (std::filesystem::directory_iterator entry("/proc/self/fd", error), end; entry != end;
       entry.increment(error)) {
    const int descriptor = std::stoi(entry->path().filename());
    if (descriptor > STDERR_FILENO) ::posix_spawn_file_actions_addclose(&actions, descriptor);
  }
#endif
}

/// Blocks until the program's file has been opened.
Result<std::unique_ptr<LocalConnection>> start_program(std::vector<std::string> words) {
  auto connection = std::make_unique<LocalConnection>();
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return std::unexpected(local_error(words.front(), errno));
  connection->descriptor = ends[0];
  ::fcntl(ends[0], F_SETFL, O_NONBLOCK);
  std::vector<char*> arguments(words.size() + 1);
  std::ranges::transform(words, arguments.begin(), [](std::string& word) { return word.data(); });
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  ::posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
  ::posix_spawn_file_actions_adddup2(&actions, ends[1], STDERR_FILENO);
  close_other_descriptors(actions);
  const int error = ::posix_spawn(&connection->process, arguments.front(), &actions, nullptr,
                                  arguments.data(), &arguments.back());
  ::posix_spawn_file_actions_destroy(&actions);
  ::close(ends[1]);
  if (error != 0) return std::unexpected(local_error(words.front(), error));
  return connection;
}

}  // namespace

Task<Result<std::string>> query_socket(const ProbeContext& context, std::string path, std::string request,
                                       IsWhole is_whole, SteadyTime deadline) {
  if (path.empty() || path.size() >= sizeof(sockaddr_un::sun_path))
    co_return fail(ErrorKind::config, "a socket path must be 1 to 107 bytes long");
  const asio::local::stream_protocol::endpoint to(path.starts_with('@') ? '\0' + path.substr(1) : path);
  LocalConnection connection;
  connection.descriptor = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (connection.descriptor < 0 ||
      ::connect(connection.descriptor, to.data(), static_cast<socklen_t>(to.size())) != 0)
    co_return fail_at(ErrorStep::connect, local_error(path, errno));
  if (::send(connection.descriptor, request.data(), request.size(), MSG_NOSIGNAL) < 0)
    co_return fail_at(ErrorStep::request, local_error(path, errno));
  co_return co_await read_local_response(context, connection.descriptor, is_whole, deadline);
}

Task<Result<std::string>> program_output(const ProbeContext& context, std::vector<std::string> words,
                                         SteadyTime deadline) {
  const auto& path = words.front();
  auto starting = async::run(context.disk, [words] { return start_program(words); },
                             {.lane = path, .timeout = deadline - context.clock.steady()});
  const auto started = co_await std::move(starting);
  if (!started) {
    const auto& error = started.error();
    co_return fail_at(ErrorStep::connect, error.kind() == ErrorKind::timeout ? error.within(path) : error);
  }
  co_return co_await read_local_response(context, (*started)->descriptor, nullptr, deadline);
}

}  // namespace qw::probes
