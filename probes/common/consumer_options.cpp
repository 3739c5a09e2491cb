#include "probes/common/consumer_options.hpp"

namespace qw::probes {

NameFilter read_name_filter(config::Fields& fields, std::string_view key, std::string_view doc) {
  std::vector<std::string> include, exclude;
  fields.object(key, doc, [&](config::Fields& inner) {
    inner.optional("include", &include,
                   "Patterns (RE2) of which one must match the whole name. Empty: every name.");
    inner.optional("exclude", &exclude, "Patterns (RE2) of which none may match the whole name.");
    if (const auto made = NameFilter::make(include, {}); !made)
      inner.check("include", false, made.error().message());
    if (const auto made = NameFilter::make({}, exclude); !made)
      inner.check("exclude", false, made.error().message());
  });
  return NameFilter::make(include, exclude).value_or(NameFilter());
}

QueueOptions read_queue_options(config::Fields& fields, std::vector<std::string> parked) {
  QueueOptions out;
  fields.optional("parked", &parked,
                  "Patterns (RE2) of the whole names of queues or groups that have no consumers on purpose.");
  const auto worked = NameFilter::make({}, parked);
  if (!worked) fields.check("parked", false, worked.error().message());
  out.worked = worked.value_or(NameFilter());
  fields.optional("consumer_window", &out.detail.window,
                  "Time over which consumers are judged. Make it longer than one job takes: who finishes "
                  "nothing for so long while messages wait hangs, or is gone.");
  fields.check("consumer_window",
               out.detail.window > Nanoseconds{} && out.detail.window <= std::chrono::days(7),
               "must be longer than 0, and 7d at most");
  std::uint64_t limit = out.detail.series_limit;
  fields.optional("series_limit", &limit,
                  "Series of all queues together; those in trouble go first, and the rest is counted.");
  fields.check("series_limit", limit <= 10'000'000, "must be at most 10000000");
  out.detail.series_limit = static_cast<std::uint32_t>(limit);
  return out;
}

}  // namespace qw::probes
