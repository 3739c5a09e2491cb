// Any bytes as a peer's list of nodes or of rules: what is accepted can be written and read again.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "daemon/peers/api_rules_reader.hpp"
#include "probes/network/nodes/wire/node_list.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto list = qw::wire::parse_node_list(text)) {
    const auto again = qw::wire::parse_node_list(qw::wire::print_node_list(*list));
    if (!again || *again != *list) std::abort();
  }
  const auto state = qw::exporting::read_alerts_of_rules(text, qw::WallTime(std::chrono::years(57)));
  if (state && !qw::rules::decode_state(qw::rules::encode_state(*state))) std::abort();
  return 0;
}
