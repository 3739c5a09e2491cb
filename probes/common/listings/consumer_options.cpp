#include "probes/common/listings/consumer_options.hpp"

namespace qw::probes {

NameFilter read_name_filter(config::Fields& fields, std::string_view key, std::string_view doc) {
  std::vector<std::string> include, exclude;
  fields.object(key, doc, [&](config::Fields& inner) {
    inner.optional("include", &include,
                   "RE2 patterns, one of which must match the whole name. If empty, all names are included.");
    inner.optional("exclude", &exclude, "RE2 patterns. A name that fully matches any of them is excluded.");
    if (const auto made = NameFilter::make(include, {}); !made)
      inner.check("include", false, made.error().message());
    if (const auto made = NameFilter::make({}, exclude); !made)
      inner.check("exclude", false, made.error().message());
  });
  return NameFilter::make(include, exclude).value_or(NameFilter());
}

QueueOptions read_queue_options(config::Fields& fields, std::vector<std::string> parked) {
  QueueOptions out;
  fields.optional(
      "parked", &parked,
      "RE2 patterns that match the whole names of queues or groups that intentionally have no consumers.");
  const auto worked = NameFilter::make({}, parked);
  if (!worked) fields.check("parked", false, worked.error().message());
  out.worked = worked.value_or(NameFilter());
  out.parked_is_set = fields.is_set("parked");
  fields.optional("consumer_window", &out.detail.window,
                  "Window over which consumers are evaluated. Set it longer than the longest job: a consumer "
                  "with a backlog that finishes nothing for this long counts as stalled or gone.");
  fields.check("consumer_window",
               out.detail.window > Nanoseconds{} && out.detail.window <= std::chrono::days(7),
               "must be greater than 0 and at most 7d");
  std::uint64_t limit = out.detail.series_limit;
  fields.optional("series_limit", &limit,
                  "Maximum number of series for all queues. Unhealthy queues are exported first, and the "
                  "rest are only counted.");
  fields.check("series_limit", limit <= 10'000'000, "must be at most 10000000");
  out.detail.series_limit = static_cast<std::uint32_t>(limit);
  return out;
}

}  // namespace qw::probes
