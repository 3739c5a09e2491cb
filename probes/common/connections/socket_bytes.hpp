#pragma once
#include <cstdint>

/// What libpq does not tell of its own socket.
namespace qw::probes {

/// All bytes that the kernel has received on this TCP connection so far; 0 where it does not tell.
std::uint64_t bytes_received(int descriptor);

/// Keeps what the kernel holds ready for one reading small: libpq reads until there is nothing left.
void keep_receive_buffer_small(int descriptor);

/// Another descriptor for a socket that a client library is about to close; -1 on failure.
int duplicate_socket(int descriptor);

/// While it lives, what is written to the TCP socket is held back to leave in full packets.
class Cork {
 public:
  explicit Cork(int descriptor);
  ~Cork();
  Cork(const Cork&) = delete;
  Cork& operator=(const Cork&) = delete;

 private:
  int descriptor_;
};

}  // namespace qw::probes
