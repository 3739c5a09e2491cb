// Any text as the answer of an application: no crash, and no scope that is unfit for a label.
#include <algorithm>
#include <cstdint>
#include <cstdlib>

#include "daemon/core/base/text.hpp"
#include "probes/wire/selection.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  using qw::wire::Combine;
  using qw::wire::Selector;
  static const auto kNames = *qw::NameFilter::make({}, {"skip.*"});
  for (const auto& selector :
       {Selector{.pointer = "/*/role"}, Selector{.metric = "up", .labels = {{"name", "*"}}},
        Selector{.pointer = "/*/groups/*/depth", .keeps_keys = true},
        Selector{.pointer = "/*/groups/*/depth", .names = kNames, .name_pointer = "/*/groups/*/name"},
        Selector{.metric = "up", .labels = {{"name", "*"}, {"group", "*"}}, .second_label = "group"},
        Selector{.metric = "up", .labels = {{"name", "*"}}, .combine = Combine::sum, .names = kNames},
        Selector{.metric = "up", .combine = Combine::highest},
        Selector{.metric = "up", .combine = Combine::worst, .accepted = {"1"}}}) {
    const auto found = qw::wire::select_each(text, {&selector, 1});
    if (!found) continue;
    const auto& [values, status] = found->front();
    if (values.size() > qw::wire::kMaxSelected) std::abort();
    if ((!values.empty() && !status.has_listing) || (status.is_partial && !status.problem)) std::abort();
    for (const auto& [scope, value] : values) {
      if (!qw::is_valid_utf8(scope)) std::abort();
      if (qw::split(scope, qw::wire::kKeySeparator).size() > std::max(selector.stars(), 1UZ)) std::abort();
      if (selector.combine == Combine::sum && scope.starts_with("skip") && !kNames.wants(scope)) std::abort();
    }
  }
  return 0;
}
