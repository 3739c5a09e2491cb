#include "daemon/web/metrics/journal_metrics.hpp"

#include <array>

#include "daemon/web/metrics/own_registry.hpp"

namespace qw::exporting {
namespace {

using enum MetricType;

constexpr MetricFamily kBytes{"quorumwatch_journal_bytes", gauge, "Size of the journal files in bytes.", ""};
constexpr MetricFamily kDropped{"quorumwatch_journal_events_dropped_total", counter,
                                "Journal events dropped because they could not be written or queued.", ""};
constexpr MetricFamily kLeftOut{
    "quorumwatch_journal_events_left_out_total", counter,
    "Changes omitted from the journal because they exceeded the limit per probe round or repeated too often.",
    ""};
constexpr MetricFamily kWritten{"quorumwatch_journal_events_written_total", counter,
                                "Events written to the journal on disk.", ""};
constexpr MetricFamily kSkipped{"quorumwatch_journal_lines_skipped_total", counter,
                                "Truncated or corrupt journal lines skipped at startup.", ""};
constexpr MetricFamily kErrors{"quorumwatch_journal_write_errors_total", counter,
                               "Failed journal writes. They are retried.", ""};
constexpr std::array kFamilies{kBytes, kDropped, kLeftOut, kWritten, kSkipped, kErrors};

}  // namespace

struct JournalMetrics::Impl {
  explicit Impl(prometheus::Registry& registry)
      : bytes(add_gauge(registry, kBytes).Add({})),
        dropped(add_counter(registry, kDropped).Add({})),
        left_out(add_counter(registry, kLeftOut).Add({})),
        written(add_counter(registry, kWritten).Add({})),
        skipped(add_counter(registry, kSkipped).Add({})),
        errors(add_counter(registry, kErrors).Add({})) {}

  prometheus::Gauge& bytes;
  prometheus::Counter &dropped, &left_out, &written, &skipped, &errors;
};

JournalMetrics::JournalMetrics(prometheus::Registry& registry) : impl_(std::make_unique<Impl>(registry)) {}
JournalMetrics::~JournalMetrics() = default;

void JournalMetrics::set(const Totals& totals) {
  impl_->bytes.Set(static_cast<double>(totals.bytes));
  raise_to(impl_->dropped, totals.dropped);
  raise_to(impl_->left_out, totals.left_out);
  raise_to(impl_->written, totals.written);
  raise_to(impl_->skipped, totals.skipped);
  raise_to(impl_->errors, totals.errors);
}

std::vector<MetricFamily> JournalMetrics::families() {
  return {kFamilies.begin(), kFamilies.end()};
}

}  // namespace qw::exporting
