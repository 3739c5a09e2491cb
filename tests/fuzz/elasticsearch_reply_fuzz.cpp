// Any bytes as a reply of Elasticsearch: no crash, and no count beyond what the reply can hold.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "probes/systems/elasticsearch/wire/elasticsearch_reply.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace es = qw::wire::elasticsearch;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto state = es::parse_state(text); state && state->voters.size() + state->nodes.size() > size)
    std::abort();
  if (const auto node = es::parse_node(text); node && node->id.empty()) std::abort();
  static_cast<void>(es::parse_health(text));
  static_cast<void>(es::parse_index_health(text));
  if (const auto stage = es::parse_flood_stage(text); stage && stage->limit_of(100) > 100) std::abort();
  static_cast<void>(es::parse_shards(text));
  static_cast<void>(es::parse_error_reason(text));
  return 0;
}
