// Any text as the answer of an application: no crash, and no scope that is unfit for a label.
#include <cstdint>
#include <cstdlib>

#include "daemon/core/base/text.hpp"
#include "probes/wire/selection.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  using qw::wire::Selector;
  for (const auto& selector :
       {Selector{.pointer = "/*/role"}, Selector{.metric = "up", .labels = {{"name", "*"}}},
        Selector{.pointer = "/*/groups/*/depth", .keeps_keys = true},
        Selector{.metric = "up", .labels = {{"name", "*"}, {"group", "*"}}, .second_label = "group"}}) {
    const auto found = qw::wire::select_values(text, {&selector, 1});
    if (!found) continue;
    for (const auto& [scope, value] : found->front()) {
      if (!qw::is_valid_utf8(scope)) std::abort();
      if (qw::split(scope, qw::wire::kKeySeparator).size() > selector.stars()) std::abort();
    }
  }
  return 0;
}
