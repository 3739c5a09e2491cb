#include "daemon/core/net/ares_channel.hpp"

// c-ares 1.28 deprecates ares_search, but earlier versions have nothing else for SRV queries.
#define CARES_NO_DEPRECATED
#include <ares.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/stat.h>

#include <algorithm>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstring>
#include <optional>
#include <unordered_map>
#include <utility>

namespace qw::net {
namespace {

namespace asio = boost::asio;
using asio::posix::stream_descriptor;
using boost::system::error_code;

constexpr int kClassInternet = 1, kTypeSrv = 33;
constexpr const char* kNoHost = "no such host";
constexpr const char* kNoService = "no such service";

/// One of c-ares' sockets. c-ares owns the descriptor and closes it; we only watch.
struct Watched {
  explicit Watched(const asio::any_io_executor& executor) : socket(executor) {}

  stream_descriptor socket;
  bool want_read = false;
  bool want_write = false;
  bool reading = false;  // a wait is under way
  bool writing = false;
};

std::optional<asio::ip::address> to_address(const ares_addrinfo_node& node) {
  if (node.ai_family == AF_INET) {
    sockaddr_in from;
    std::memcpy(&from, node.ai_addr, sizeof from);
    return asio::ip::address_v4(ntohl(from.sin_addr.s_addr));
  }
  if (node.ai_family == AF_INET6) {
    sockaddr_in6 from;
    std::memcpy(&from, node.ai_addr, sizeof from);
    asio::ip::address_v6::bytes_type bytes;
    std::memcpy(bytes.data(), &from.sin6_addr, bytes.size());
    return asio::ip::address_v6(bytes, from.sin6_scope_id);
  }
  return std::nullopt;
}

using Addresses = AresChannel::Addresses;
using Services = AresChannel::Services;
template <class Value>
using Answer = AresChannel::Answer<Value>;
template <class Value>
using Done = AresChannel::Done<Value>;

Result<Answer<Addresses>> read_answer(const ares_addrinfo* info) {
  Answer<Addresses> answer;
  answer.ttl = std::chrono::hours(24);
  for (const auto* node = info == nullptr ? nullptr : info->nodes; node != nullptr; node = node->ai_next) {
    answer.ttl = std::min<Nanoseconds>(answer.ttl, std::chrono::seconds(node->ai_ttl));
    auto address = to_address(*node);
    if (address) answer.value.push_back(*address);
  }
  if (answer.value.empty()) return fail(ErrorKind::unreachable, kNoHost, "NODATA");
  return answer;
}

/// The servers failed at a name. That may have been one that a search domain made of it, and then c-ares
/// gives up before it asks for the name itself.
bool is_servers_fault(int status) {
  return status == ARES_ESERVFAIL || status == ARES_EREFUSED || status == ARES_ENOTIMP ||
         status == ARES_EFORMERR || status == ARES_EBADRESP || status == ARES_ECONNREFUSED;
}

/// The DNS response code. Empty if the status does not show it.
std::string_view response_code(int status) {
  if (status == ARES_ENOTFOUND) return "NXDOMAIN";
  if (status == ARES_ENODATA) return "NODATA";
  if (status == ARES_ESERVFAIL) return "SERVFAIL";
  if (status == ARES_EREFUSED) return "REFUSED";
  if (status == ARES_ENOTIMP) return "NOTIMP";
  return status == ARES_EFORMERR ? "FORMERR" : "";
}

Error failure(int status, const char* nothing) {
  switch (status) {
    case ARES_ENOTFOUND:
    case ARES_ENODATA:
    case ARES_ENONAME:
    case ARES_EBADNAME:
      return {ErrorKind::unreachable, nothing, response_code(status)};
    case ARES_ETIMEOUT:
      return {ErrorKind::timeout, "the name servers are not responding"};
    case ARES_ECONNREFUSED:
      return {ErrorKind::timeout, "all name servers are unreachable"};
    case ARES_ECANCELLED:
    case ARES_EDESTRUCTION:
      return {ErrorKind::canceled, "canceled"};
    case ARES_ENOMEM:
      return {ErrorKind::internal, "out of memory"};
    default:
      return {ErrorKind::protocol, fmt::format("name servers: {}", ares_strerror(status)),
              response_code(status)};
  }
}

}  // namespace

struct AresChannel::Impl : std::enable_shared_from_this<AresChannel::Impl> {
  explicit Impl(const asio::any_io_executor& executor_) : executor(executor_), timer(executor_) {}

  /// What c-ares gives back to its callback: who asked, and whom to tell.
  template <class Value>
  struct Call {
    Impl* self;
    Done<Value> done;
    std::string as_it_is = {};  ///< to be asked for when the search fails; empty: nothing
  };

  void open(Options& options);
  void close();
  void look_up(const std::string& name, Done<Addresses> done);
  void look_up(const std::string& name, Done<Services> done);
  template <class Value>
  void begin(const std::string& name, Done<Value> done);
  void ask(const std::string& name, std::unique_ptr<Call<Addresses>> call);
  void ask(const std::string& name, std::unique_ptr<Call<Services>> call);
  /// Whether the name itself is asked for now.
  template <class Value>
  bool asks_as_it_is(int status, std::unique_ptr<Call<Value>>& call);
  void answered(int status, ares_addrinfo* info, std::unique_ptr<Call<Addresses>> call);
  void answered(int status, std::string_view message, std::unique_ptr<Call<Services>> call);

  void socket_changed(int descriptor, bool read, bool write);
  void watch(int descriptor, const std::shared_ptr<Watched>& watched);
  void arm_timer();

  asio::any_io_executor executor;
  asio::steady_timer timer;
  bool timer_runs = false;
  ares_channel channel = nullptr;
  int open_status = ARES_SUCCESS;
  std::unordered_map<int, std::shared_ptr<Watched>> sockets;
  std::size_t in_flight = 0;
};

AresChannel::AresChannel(asio::any_io_executor executor, Options options)
    : executor_(std::move(executor)),
      options_(std::move(options)),
      stamp_(stamp_of(options_.settings)),
      looked_(std::chrono::steady_clock::now()),
      impl_(std::make_shared<Impl>(executor_)) {
  impl_->open(options_);
}

AresChannel::~AresChannel() {
  impl_->close();
  for (const auto& retired : retired_) retired->close();
}

void AresChannel::look_up(const std::string& name, Done<Addresses> done) {
  renew();
  impl_->look_up(name, std::move(done));
}

void AresChannel::look_up(const std::string& name, Done<Services> done) {
  renew();
  impl_->look_up(name, std::move(done));
}

std::size_t AresChannel::in_flight() const {
  auto sum = impl_->in_flight;
  for (const auto& retired : retired_) sum += retired->in_flight;
  return sum;
}

AresChannel::Stamp AresChannel::stamp_of(const std::string& file) {
  struct stat status{};
  if (::stat(file.c_str(), &status) != 0) return {};
  return {static_cast<std::int64_t>(status.st_ino), status.st_size, status.st_mtim.tv_sec,
          status.st_mtim.tv_nsec};
}

/// Begins anew where the settings are others by now; look-ups under way end as they began.
void AresChannel::renew() {
  const SteadyTime now = std::chrono::steady_clock::now();
  if (now - looked_ < options_.look_again) return;
  looked_ = now;
  std::erase_if(retired_, [](const auto& retired) {
    if (retired->in_flight > 0) return false;
    retired->close();
    return true;
  });
  const auto stamp = stamp_of(options_.settings);
  if (stamp == stamp_) return;
  stamp_ = stamp;
  retired_.push_back(std::exchange(impl_, std::make_shared<Impl>(executor_)));
  impl_->open(options_);
}

void AresChannel::Impl::open(Options& from) {
  ares_options options{};
  options.timeout = static_cast<int>(std::chrono::ceil<std::chrono::milliseconds>(from.try_timeout).count());
  options.tries = static_cast<int>(from.tries);
  options.resolvconf_path = from.settings.data();
  std::string lookups = "fb";  // /etc/hosts, then the servers
  options.lookups = lookups.data();
  options.sock_state_cb_data = this;
  options.sock_state_cb = [](void* self, ares_socket_t descriptor, int read, int write) {
    static_cast<Impl*>(self)->socket_changed(descriptor, read != 0, write != 0);
  };
  open_status = ares_init_options(
      &channel, &options,
      ARES_OPT_TIMEOUTMS | ARES_OPT_TRIES | ARES_OPT_LOOKUPS | ARES_OPT_SOCK_STATE_CB | ARES_OPT_RESOLVCONF);
  if (open_status == ARES_SUCCESS && !from.servers.empty())
    open_status = ares_set_servers_ports_csv(channel, from.servers.c_str());
}

void AresChannel::Impl::close() {
  // Every look-up under way is answered with ARES_EDESTRUCTION, every socket reported as closed, before this
  // returns.
  if (channel != nullptr) ares_destroy(std::exchange(channel, nullptr));
  timer.cancel();
}

void AresChannel::Impl::look_up(const std::string& name, Done<Addresses> done) {
  if (channel == nullptr || open_status != ARES_SUCCESS)
    return done(std::unexpected(failure(open_status, kNoHost)));
  begin(name, std::move(done));
}

void AresChannel::Impl::look_up(const std::string& name, Done<Services> done) {
  if (channel == nullptr || open_status != ARES_SUCCESS)
    return done(std::unexpected(failure(open_status, kNoService)));
  begin(name, std::move(done));
}

template <class Value>
void AresChannel::Impl::begin(const std::string& name, Done<Value> done) {
  auto call = std::make_unique<Call<Value>>(this, std::move(done));
  if (name.contains('.') && !name.ends_with('.')) call->as_it_is = name + '.';
  ask(name, std::move(call));
}

void AresChannel::Impl::ask(const std::string& name, std::unique_ptr<Call<Addresses>> call) {
  ares_addrinfo_hints hints{};
  hints.ai_family = AF_UNSPEC;
  hints.ai_socktype = SOCK_STREAM;
  ++in_flight;
  ares_getaddrinfo(
      channel, name.c_str(), nullptr, &hints,
      [](void* argument, int status, int, ares_addrinfo* info) {
        std::unique_ptr<Call<Addresses>> given(static_cast<Call<Addresses>*>(argument));
        given->self->answered(status, info, std::move(given));
      },
      call.release());
  arm_timer();
}

/// By the search domains, too, as addresses are: "_client._tcp.etcd.shop.svc" in Kubernetes.
void AresChannel::Impl::ask(const std::string& name, std::unique_ptr<Call<Services>> call) {
  ++in_flight;
  const auto send = name.ends_with('.') ? ares_query : ares_search;
  send(
      channel, name.c_str(), kClassInternet, kTypeSrv,
      [](void* argument, int status, int, unsigned char* message, int length) {
        std::unique_ptr<Call<Services>> given(static_cast<Call<Services>*>(argument));
        const auto* bytes = reinterpret_cast<const char*>(message);
        given->self->answered(status,
                              message == nullptr ? std::string_view()
                                                 : std::string_view(bytes, static_cast<std::size_t>(length)),
                              std::move(given));
      },
      call.release());
  arm_timer();
}

template <class Value>
bool AresChannel::Impl::asks_as_it_is(int status, std::unique_ptr<Call<Value>>& call) {
  // A search does not return an empty reply, whose flags may show that the list was too long.
  const bool needs_reply = std::is_same_v<Value, Services> && status == ARES_ENODATA;
  if (!(is_servers_fault(status) || needs_reply) || call->as_it_is.empty() || channel == nullptr)
    return false;
  const auto name = std::exchange(call->as_it_is, {});
  ask(name, std::move(call));
  return true;
}

void AresChannel::Impl::answered(int status, ares_addrinfo* info, std::unique_ptr<Call<Addresses>> call) {
  --in_flight;
  const std::unique_ptr<ares_addrinfo, decltype(&ares_freeaddrinfo)> owned(info, &ares_freeaddrinfo);
  if (status == ARES_SUCCESS) return call->done(read_answer(info));
  if (asks_as_it_is(status, call)) return;
  call->done(std::unexpected(failure(status, kNoHost)));
}

void AresChannel::Impl::answered(int status, std::string_view message, std::unique_ptr<Call<Services>> call) {
  --in_flight;
  if (asks_as_it_is(status, call)) return;
  const auto& done = call->done;
  auto reply = read_srv_reply(message);
  const bool is_truncated = !reply && reply.error().kind() == ErrorKind::too_large;
  if (status != ARES_SUCCESS && !is_truncated) return done(std::unexpected(failure(status, kNoService)));
  if (!reply) return done(std::unexpected(reply.error()));
  Answer<Services> answer;
  answer.value = std::move(reply->services);
  answer.ttl = reply->ttl;
  done(std::move(answer));
}

void AresChannel::Impl::socket_changed(int descriptor, bool read, bool write) {
  auto& watched = sockets[descriptor];
  if (!read && !write) {
    // c-ares closes the descriptor right after this call.
    if (watched) {
      watched->want_read = watched->want_write = false;
      error_code ignored;
      watched->socket.cancel(ignored);
      watched->socket.release();
    }
    sockets.erase(descriptor);
    return;
  }
  if (!watched) {
    watched = std::make_shared<Watched>(executor);
    error_code error;
    watched->socket.assign(descriptor, error);
    // An unwatched socket only means that its questions time out; no exception may pass through c-ares.
    if (error) {
      sockets.erase(descriptor);
      return;
    }
  }
  watched->want_read = read;
  watched->want_write = write;
  watch(descriptor, watched);
}

/// Keeps a wait under way for each direction that c-ares wants.
void AresChannel::Impl::watch(int descriptor, const std::shared_ptr<Watched>& watched) {
  const auto wait = [&](stream_descriptor::wait_type direction, bool Watched::* wanted,
                        bool Watched::* waiting) {
    if ((*watched).*waiting || !((*watched).*wanted)) return;
    (*watched).*waiting = true;
    watched->socket.async_wait(
        direction, [self = shared_from_this(), watched, descriptor, wanted, waiting](error_code error) {
          (*watched).*waiting = false;
          if (error || self->channel == nullptr || !((*watched).*wanted)) return;
          const bool reading = waiting == &Watched::reading;
          ares_process_fd(self->channel, reading ? descriptor : ARES_SOCKET_BAD,
                          reading ? ARES_SOCKET_BAD : descriptor);
          if (self->channel == nullptr) return;
          self->watch(descriptor, watched);
          if (self->in_flight == 0) self->timer.cancel();
        });
  };
  wait(stream_descriptor::wait_read, &Watched::want_read, &Watched::reading);
  wait(stream_descriptor::wait_write, &Watched::want_write, &Watched::writing);
}

/// c-ares sends again, and gives up, only when it is called in time. A question is never due before those
/// that were asked earlier, so a timer that runs already need not be set anew (ares_timeout looks at every
/// question).
void AresChannel::Impl::arm_timer() {
  if (timer_runs || in_flight == 0) return;
  timeval buffer{};
  const timeval* next = ares_timeout(channel, nullptr, &buffer);
  if (next == nullptr) return;
  timer_runs = true;
  timer.expires_after(std::chrono::seconds(next->tv_sec) + std::chrono::microseconds(next->tv_usec));
  timer.async_wait([self = shared_from_this()](error_code) {
    self->timer_runs = false;
    if (self->channel == nullptr) return;
    ares_process_fd(self->channel, ARES_SOCKET_BAD, ARES_SOCKET_BAD);
    self->arm_timer();
  });
}

}  // namespace qw::net
