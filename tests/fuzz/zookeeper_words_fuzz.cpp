// Any text as the answer to a four-letter word: no crash, and no count that no line has.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "probes/systems/zookeeper/wire/zookeeper_words.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto state = qw::wire::parse_zookeeper_srvr(text);
  if (state && state->mode && !text.contains("Mode: ")) std::abort();
  const auto followers = qw::wire::parse_zookeeper_mntr(text);
  if (followers.voters && !text.contains("zk_quorum_size")) std::abort();
  const auto timeout = qw::wire::parse_zookeeper_conf(text).election_timeout;
  if (timeout && *timeout <= qw::Nanoseconds(0)) std::abort();
  if (qw::wire::parse_zookeeper_ensemble(text).servers.size() > 255) std::abort();
  return 0;
}
