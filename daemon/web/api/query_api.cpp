#include "daemon/web/api/query_api.hpp"

#include <fmt/format.h>

#include <atomic>
#include <boost/asio/error.hpp>
#include <boost/system/system_error.hpp>
#include <new>
#include <optional>
#include <unordered_set>
#include <utility>

#include "daemon/core/async/slots.hpp"
#include "daemon/core/async/spare_memory.hpp"
#include "daemon/core/base/gzip.hpp"
#include "daemon/web/api/gather.hpp"
#include "daemon/web/api/query_json.hpp"
#include "daemon/web/api/query_request.hpp"
#include "daemon/web/metrics/page.hpp"

namespace qw::exporting {
namespace {

using net::ServerReply;
using net::ServerRequest;

constexpr std::string_view kPrefix = "/api/v1/";
constexpr std::string_view kLabel = "label/";
constexpr std::string_view kValues = "/values";

/// So many queries hold data at a time; the others wait for their turn. The pool must have more threads, or
/// slow queries would block /metrics.
constexpr std::size_t kMostAtWork = 2;

/// NAME of "label/NAME/values".
std::optional<std::string_view> label_of(std::string_view rest) {
  if (!rest.starts_with(kLabel) || !rest.ends_with(kValues) || rest.size() < kLabel.size() + kValues.size())
    return std::nullopt;
  return rest.substr(kLabel.size(), rest.size() - kLabel.size() - kValues.size());
}

ServerReply error_reply(const ApiError& error) {
  return net::json_reply(error.status, error_json(error.type, error.message));
}

using FormPtr = std::shared_ptr<const Form>;

/// What a worker makes of what was taken out of the store; it owns all that it needs.
struct Outcome {
  unsigned status = 200;
  std::string body;
  std::shared_ptr<MemoryClaim> memory = nullptr;  ///< of the body, until it has been sent

  void fail(const ApiError& error) {
    status = error.status;
    body = error_json(error.type, error.message);
  }
  void take(Result<std::string> written) {
    if (!written) return fail(api_error(written.error()));
    body = std::move(*written);
  }
};

struct Evaluation {
  Evaluation(QueryRequest request_, std::shared_ptr<const promql::Gathered> source_)
      : request(std::move(request_)), source(std::move(source_)) {}
  QueryRequest request;
  std::shared_ptr<const promql::Gathered> source;

  void run(Outcome& into) const {
    constexpr std::size_t kBytesOfPoint = 16, kBytesOfSeries = 64, kMostKeptBytes = 8U << 20U;
    into.memory = std::make_shared<MemoryClaim>();
    if (into.memory->try_add((source->points() * kBytesOfPoint) + (source->series() * kBytesOfSeries)))
      answer(into);
    if (into.memory->is_refused())
      into.fail(
          ApiError(503, "unavailable",
                   "not enough memory for this query beside the probes and the other queries; try again, or "
                   "select fewer series"));
    // The heap would keep the freed labels, and replies do not reuse them.
    if (into.memory->bytes() > into.body.size() + kMostKeptBytes) trim_heap();
    into.memory->resize(into.body.size());
  }

  void answer(Outcome& into) const {
    const auto& times = request.times;
    auto options = request.options;
    options.memory = into.memory.get();
    auto result = request.range ? evaluate_range(*request.expr, *source, times, options)
                                : evaluate(*request.expr, *source, times.start, options);
    if (!result) return into.fail(api_error(result.error()));
    into.take(answer_json(*result, request.text, request.limit, options.memory));
  }
};

}  // namespace

struct QueryApi::Impl {
  Impl(store::Store& store_, promql::StoreIndex& index_, async::WorkerPool& pool_)
      : store(store_), index(index_), pool(pool_) {}

  Task<ServerReply> query(FormPtr form, bool range, bool compressed);
  Task<ServerReply> find(FormPtr form, std::string rest, bool compressed);
  /// `extra` is added to the pool's timeout.
  Task<ServerReply> work(std::function<void(Outcome&)> job, bool compressed, Nanoseconds extra = {});
  Nanoseconds offset() const;

  store::Store& store;
  promql::StoreIndex& index;
  async::WorkerPool& pool;
  QuerySettings settings;
  std::size_t in_flight = 0;
  std::shared_ptr<async::Slots> at_work = std::make_shared<async::Slots>(kMostAtWork);
};

QueryApi::QueryApi(store::Store& store, promql::StoreIndex& index, async::WorkerPool& pool)
    : impl_(std::make_unique<Impl>(store, index, pool)) {}
QueryApi::~QueryApi() = default;

void QueryApi::configure(QuerySettings settings) {
  impl_->settings = std::move(settings);
}

Task<ServerReply> QueryApi::answer(ServerRequest request) {
  const auto rest = std::string_view(request.path).substr(kPrefix.size());
  const bool post = request.method == "POST";
  const auto form =
      std::make_shared<const Form>(request.query, post ? std::string_view(request.body) : std::string_view());
  const bool compressed = accepts_gzip(request.accept_encoding);
  if (rest == "status/buildinfo") co_return net::json_reply(200, buildinfo_json());
  if (impl_->in_flight >= impl_->settings.max_in_flight)
    co_return error_reply(ApiError(503, "unavailable", "too many concurrent queries"));
  ++impl_->in_flight;
  const std::shared_ptr<void> guard(nullptr, [this](void*) { --impl_->in_flight; });
  try {
    if (rest == "query" || rest == "query_range")
      co_return co_await impl_->query(form, rest == "query_range", compressed);
    co_return co_await impl_->find(form, std::string(rest), compressed);
  } catch (const std::bad_alloc&) {
    // What it had is free again: nobody else has to suffer for it.
  }
  co_return error_reply(ApiError(503, "unavailable", "not enough memory for this query"));
}

/// Wall minus steady time, as it is now: so that "now" of who asks is now here, whatever the clock did
/// before.
Nanoseconds QueryApi::Impl::offset() const {
  const SystemClock clock;
  return clock.wall().time_since_epoch() - clock.steady().time_since_epoch();
}

Task<ServerReply> QueryApi::Impl::query(FormPtr form, bool range, bool compressed) {
  const SystemClock clock;
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(clock.wall().time_since_epoch());
  // Regular expressions can take milliseconds to compile, and a text may have many.
  auto parse = [form, range, now = now.count(), settings = settings] {
    return read_query(*form, range, now, settings);
  };
  auto read = co_await async::run(&pool, std::move(parse));
  if (!read) co_return error_reply(api_error(read.error()));
  auto& request = *read;
  if (!request) co_return error_reply(request.error());
  const auto deadline = clock.steady() + request->timeout;
  const auto turn = co_await at_work->acquire();
  if (!turn) throw boost::system::system_error(asio::error::operation_aborted);
  const auto gathered = make_gathered(pool);
  const auto fits =
      co_await gather(index, offset(), asks_of(*request->expr, request->times, request->options),
                      settings.max_points, *gathered);
  if (!fits) co_return error_reply(api_error(fits.error()));

  // The worker sees it when nobody waits for the answer any more.
  const auto abandoned = std::make_shared<std::atomic<bool>>(false);
  const std::shared_ptr<void> guard(nullptr, [abandoned](void*) { abandoned->store(true); });
  request->options.expired = [abandoned, deadline] {
    return abandoned->load(std::memory_order_relaxed) || SystemClock().steady() >= deadline;
  };
  const auto evaluation = std::make_shared<const Evaluation>(std::move(*request), gathered);
  std::function<void(Outcome&)> job = [evaluation](Outcome& into) { evaluation->run(into); };
  co_return co_await work(std::move(job), compressed, evaluation->request.timeout);
}

/// labels, label/NAME/values, series and metadata.
Task<ServerReply> QueryApi::Impl::find(FormPtr form, std::string rest, bool compressed) {
  if (rest == "metadata") {
    const auto limit = read_limit(*form);
    if (!limit) co_return error_reply(limit.error());
    std::function<void(Outcome&)> job =
        [snapshot = store.snapshot(), metric = std::string(form->get("metric")),
         limit = *limit](Outcome& into) { into.body = metadata_json(*snapshot, metric, limit); };
    co_return co_await work(std::move(job), compressed);
  }
  auto parse = [form, whole = rest == "series"] { return read_series_request(*form, whole); };
  const auto read = co_await async::run(&pool, std::move(parse));
  if (!read) co_return error_reply(api_error(read.error()));
  const auto& request = *read;
  if (!request) co_return error_reply(request.error());
  const promql::StoreSource source(index, offset());
  std::vector<SeriesPtr> found;
  std::unordered_set<const Series*> known;
  const auto all = std::vector<std::vector<store::Matcher>>(1);
  for (const auto& matchers : request->matchers.empty() ? all : request->matchers) {
    for (auto& series : source.series(matchers, request->start, request->end)) {
      if (request->matchers.size() <= 1 || known.insert(series.get()).second)
        found.push_back(std::move(series));
    }
  }
  std::function<void(Outcome&)> job =
      [found = std::move(found), added = index.added(), limit = request->limit, all_names = rest == "labels",
       whole = rest == "series", label = std::string(label_of(rest).value_or(""))](Outcome& into) {
        std::set<std::string, std::less<>> names;
        std::set<Labels> series;
        for (const auto& each : found) {
          auto labels = promql::with_name(*each, added);
          if (whole) {
            series.insert(std::move(labels));
            continue;
          }
          for (const auto& [name, value] : labels) {
            if (all_names) names.insert(name);
            if (!all_names && name == label) names.insert(value);
          }
        }
        into.take(whole ? series_json(series, limit) : names_json(names, limit));
      };
  co_return co_await work(std::move(job), compressed);
}

Task<ServerReply> QueryApi::Impl::work(std::function<void(Outcome&)> job, bool compressed,
                                       Nanoseconds extra) {
  auto run = [job = std::move(job), compressed] {
    Outcome out;
    job(out);
    if (compressed) out.body = gzip(out.body);
    return out;
  };
  auto running = async::run(&pool, std::move(run), {.timeout = pool.timeout() + extra});
  auto outcome = co_await std::move(running);
  if (!outcome) co_return error_reply(api_error(outcome.error()));
  auto reply = net::json_reply(outcome->status, std::move(outcome->body));
  if (outcome->memory) {
    const auto* const body = reply.body.get();
    outcome->memory->resize(body->size());
    reply.body = {body, [owner = reply.body, claim = outcome->memory](const std::string*) {}};
  }
  reply.headers.emplace_back("Vary", "Accept-Encoding");
  if (compressed) reply.headers.emplace_back("Content-Encoding", "gzip");
  co_return reply;
}

}  // namespace qw::exporting
