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
#include <mutex>
#include "daemon/net/socket_error.hpp"
#include "probes/common/connections/descriptor_wait.hpp"

namespace qw::probes {
namespace {

/// What is read from, and the process that writes there: both end with it.
struct Talker {
  Talker() = default;
  Talker(const Talker&) = delete;
  Talker& operator=(const Talker&) = delete;
  ~Talker() {
    if (descriptor >= 0) ::close(descriptor);
    if (process <= 0) return;
    ::kill(process, SIGKILL);
    // One that hangs on a dead disk does not end, and must not hold the loop: it is collected later.
    static std::mutex mutex;
    static std::vector<pid_t> killed;
    const std::scoped_lock lock(mutex);
    killed.push_back(process);
    std::erase_if(killed, [](pid_t one) { return ::waitpid(one, nullptr, WNOHANG) != 0; });
  }
  int descriptor = -1, error = 0;
  pid_t process = 0;
};

Task<Result<std::string>> read_answer(const ProbeContext& context, int descriptor, IsWhole is_whole,
                                      SteadyTime deadline) {
  constexpr std::size_t kBlock = 64U << 10U, kMostAnswer = 16U << 20U;
  std::string out;
  while (is_whole == nullptr || !is_whole(out)) {
    const auto ready = co_await wait_for_descriptor(
        context.net, descriptor, asio::posix::stream_descriptor::wait_read, deadline, "reading the response");
    if (!ready) co_return std::unexpected(ready.error());
    const auto at = out.size();
    if (at > kMostAnswer) co_return fail(ErrorKind::too_large, "the response is larger than 16 MiB");
    out.resize(at + kBlock);
    const auto got = ::read(descriptor, out.data() + at, kBlock);
    if (got < 0 && errno != EAGAIN) co_return std::unexpected(net::system_error(errno));
    out.resize(at + static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
    if (got == 0) break;
  }
  co_return out;
}

/// Returns an errno.
int start_program(std::vector<std::string> words, Talker& talker) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return errno;
  talker.descriptor = ends[0];
  ::fcntl(ends[0], F_SETFL, O_NONBLOCK);
  std::vector<char*> arguments(words.size() + 1);
  std::ranges::transform(words, arguments.begin(), [](std::string& word) { return word.data(); });
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  ::posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
  ::posix_spawn_file_actions_adddup2(&actions, ends[1], STDERR_FILENO);
  ::posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
  const int error = ::posix_spawn(&talker.process, arguments.front(), &actions, nullptr, arguments.data(),
                                  &arguments.back());
  ::posix_spawn_file_actions_destroy(&actions);
  ::close(ends[1]);
  return error;
}

Error local_error(const std::string& path, int number) {
  return {number == EACCES ? ErrorKind::rejected : ErrorKind::refused,
          path + ": " + std::generic_category().message(number)};
}

}  // namespace

Task<Result<std::string>> query_socket(const ProbeContext& context, std::string path, std::string question,
                                       IsWhole is_whole, SteadyTime deadline) {
  if (path.empty() || path.size() >= sizeof(sockaddr_un::sun_path))
    co_return fail(ErrorKind::config, "a socket path must be 1 to 107 bytes long");
  const asio::local::stream_protocol::endpoint to(path.starts_with('@') ? '\0' + path.substr(1) : path);
  Talker talker;
  talker.descriptor = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (talker.descriptor < 0 ||
      ::connect(talker.descriptor, to.data(), static_cast<socklen_t>(to.size())) != 0 ||
      ::send(talker.descriptor, question.data(), question.size(), MSG_NOSIGNAL) < 0)
    co_return std::unexpected(local_error(path, errno));
  co_return co_await read_answer(context, talker.descriptor, is_whole, deadline);
}

Task<Result<std::string>> program_output(const ProbeContext& context, std::vector<std::string> words,
                                      SteadyTime deadline) {
  const auto talker = std::make_shared<Talker>();
  co_await context.work([talker, words] { talker->error = start_program(words, *talker); });
  if (talker->error != 0) co_return std::unexpected(local_error(words.front(), talker->error));
  co_return co_await read_answer(context, talker->descriptor, nullptr, deadline);
}

}  // namespace qw::probes
