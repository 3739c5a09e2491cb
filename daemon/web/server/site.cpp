#include "daemon/web/server/site.hpp"

#include <algorithm>
#include <mutex>
#include <set>
#include <utility>

#include "daemon/alerting/rules/builtin_rules.hpp"
#include "daemon/core/base/gzip.hpp"
#include "daemon/core/base/percent.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/model/metric_names.hpp"
#include "daemon/history/journal/report.hpp"
#include "daemon/web/metrics/own_samples.hpp"
#include "daemon/web/pages/page.hpp"
#include "daemon/web/server/auth.hpp"
#include "daemon/web/server/form.hpp"
#include "daemon/web/server/live_page.hpp"
#include "daemon/web/server/shared_builds.hpp"

namespace qw::exporting {
namespace {

using net::ServerReply;
using net::ServerRequest;

enum class Page : std::uint8_t { text, open_metrics, targets };

constexpr std::string_view kTargetPages = "/target/";
/// A page of so many is written and packed within a millisecond.
constexpr std::size_t kSeriesOnLoop = 1'000;

/// Writes /metrics in one format, on any thread.
class MetricsPage {
 public:
  explicit MetricsPage(PageFormat format) : format_(format), own_(format) {}

  std::string write(const store::Snapshot& snapshot, SelfMetrics& self, SteadyTime now, bool essential_only) {
    auto families = self.collect();
    std::unique_lock lock(mutex_);
    const auto own = own_.read_for_page(families);
    lock.unlock();
    self.leave({.at = now, .families = std::move(families)});
    return write_page(snapshot, own, format_, essential_only);
  }

 private:
  PageFormat format_;
  std::mutex mutex_;  ///< guards own_: the packed page and the plain one may be written at once
  OwnSamples own_;
};

ServerReply with_header(ServerReply reply, std::string name, std::string value) {
  reply.headers.emplace_back(std::move(name), std::move(value));
  return reply;
}

ServerReply refusal(BasicAuth::Verdict verdict) {
  switch (verdict) {
    case BasicAuth::Verdict::too_many:
      return with_header(net::text_reply(429, "too many failed attempts\n"), "Retry-After", "1");
    case BasicAuth::Verdict::busy:
      return with_header(net::text_reply(503, "busy\n"), "Retry-After", "1");
    case BasicAuth::Verdict::bad:
    case BasicAuth::Verdict::good:
      break;
  }
  return with_header(net::text_reply(401, "unauthorized\n"), "WWW-Authenticate",
                     "Basic realm=\"quorumwatch\"");
}

std::string_view type_of(Page page) {
  switch (page) {
    case Page::text:
      return content_type(PageFormat::text);
    case Page::open_metrics:
      return content_type(PageFormat::open_metrics);
    case Page::targets:
      break;
  }
  return "application/json";
}

ServerReply html_reply(LivePage::Body body, bool compressed) {
  ServerReply reply;
  reply.body = std::move(body);
  reply.content_type = "text/html; charset=utf-8";
  reply.headers.emplace_back("Vary", "Accept-Encoding");
  reply.headers.emplace_back("Cache-Control", "no-store");
  reply.headers.emplace_back("Content-Security-Policy", status::kPolicy);
  reply.headers.emplace_back("Referrer-Policy", "same-origin");
  if (compressed) reply.headers.emplace_back("Content-Encoding", "gzip");
  return reply;
}

/// "/target/redis/sessions"; the name may hold anything.
std::optional<TargetId> target_of(std::string_view path) {
  if (!path.starts_with(kTargetPages)) return std::nullopt;
  path.remove_prefix(kTargetPages.size());
  const auto slash = path.find('/');
  if (slash == std::string_view::npos) return std::nullopt;
  return TargetId{.system = std::string(path.substr(0, slash)), .name = std::string(path.substr(slash + 1))};
}

bool is_recorded_by_shipped_rule(std::string_view name) {
  static const auto kNames = [] {
    constexpr std::string_view kKey = "- record: ";
    std::set<std::string_view> names;
    for (const auto& file : builtin_rule_files()) {
      for (const auto line : split(file.text, '\n')) {
        if (const auto text = trim(line); text.starts_with(kKey)) names.insert(text.substr(kKey.size()));
      }
    }
    return names;
  }();
  return kNames.contains(name);
}

/// Removes the series that a Prometheus server with the same rules produces itself.
store::SnapshotPtr for_export(const store::Snapshot& snapshot, bool with_alerts) {
  const auto is_internal = [with_alerts](const Sample& sample) {
    const auto name = sample.series->family->name;
    if (name.starts_with(metric::kFoldedPrefix)) return true;
    if (name.starts_with("ALERTS")) return !with_alerts;
    const bool doubles_alerts =
        name.starts_with("quorumwatch:elections:") || name.starts_with("quorumwatch:restarts:");
    return (doubles_alerts || !with_alerts) && is_recorded_by_shipped_rule(name);
  };
  auto out = std::make_shared<store::Snapshot>(snapshot);
  for (auto& round : out->derived) {
    if (std::ranges::none_of(round->samples, is_internal)) continue;
    auto rest = std::make_shared<Round>(*round);
    std::erase_if(rest->samples, is_internal);
    rest->layout = nullptr;
    round = std::move(rest);
  }
  return out;
}

}  // namespace

struct Site::Impl {
  Impl(store::Store& store_, promql::StoreIndex& index, SelfMetrics& self_, async::WorkerPool& pool,
       Sources sources_)
      : store(store_),
        self(self_),
        workers(pool),
        sources(std::move(sources_)),
        auth(pool),
        builds(pool),
        queries(store_, index, pool),
        live(store_, pool, sources.view, sources.machines) {}

  Task<ServerReply> page(Page which, ServerRequest request);
  Task<ServerReply> some_targets(store::Snapshot wanted);
  SharedBuilds::Plan plan(Page which, bool compressed);

  store::Store& store;
  SelfMetrics& self;
  async::WorkerPool& workers;
  Sources sources;
  BasicAuth auth;
  SharedBuilds builds;
  QueryApi queries;
  LivePage live;
  // Shared with the jobs of workers.
  std::shared_ptr<MetricsPage> text = std::make_shared<MetricsPage>(PageFormat::text);
  std::shared_ptr<MetricsPage> open_metrics = std::make_shared<MetricsPage>(PageFormat::open_metrics);
  std::vector<BasicAuthUser> users;
  bool alerts = true;
  bool essential_only = false;
};

Site::Site(store::Store& store, promql::StoreIndex& index, SelfMetrics& self, async::WorkerPool& pool,
           Sources sources)
    : impl_(std::make_unique<Impl>(store, index, self, pool, std::move(sources))) {}

Site::~Site() = default;

void Site::set_users(std::vector<BasicAuthUser> users) {
  if (users != impl_->users) impl_->live.close_streams();
  impl_->users = users;
  impl_->auth.set_users(std::move(users));
}

void Site::export_essential_only(bool essential_only) {
  impl_->essential_only = essential_only;
}

void Site::show_alerts(bool shown) {
  impl_->alerts = shown;
}

Task<std::optional<ServerReply>> Site::refuse(const ServerRequest& request) {
  const auto verdict = co_await impl_->auth.check(request.authorization, request.peer_ip);
  if (verdict == BasicAuth::Verdict::good) co_return std::nullopt;
  co_return refusal(verdict);
}

QueryApi& Site::queries() {
  return impl_->queries;
}

Task<ServerReply> Site::metrics(ServerRequest request) {
  const auto format = negotiate_format(request.accept);
  return impl_->page(format == PageFormat::text ? Page::text : Page::open_metrics, std::move(request));
}

Task<ServerReply> Site::targets(ServerRequest request) {
  const Form form(request.query, "");
  if (form.get("system").empty() && form.get("target").empty())
    return impl_->page(Page::targets, std::move(request));
  store::Snapshot wanted = *impl_->store.snapshot();
  std::erase_if(
      wanted.rounds, [system = form.get("system"), name = form.get("target")](const RoundPtr& round) {
        return (!system.empty() && round->target.system != system) || !journal::is_about(round->target, name);
      });
  return impl_->some_targets(std::move(wanted));
}

Task<ServerReply> Site::Impl::some_targets(store::Snapshot wanted) {
  const SystemClock clock;
  auto write = [snapshot = std::move(wanted), wall = clock.wall(), now = clock.steady()] {
    GzipWriter writer;
    write_targets_json(snapshot, wall, now, [&](std::string_view piece) { writer.add(piece); });
    return writer.finish_if_large();
  };
  auto writing = async::run(&workers, std::move(write), {.lane = "lists"});
  auto body = co_await std::move(writing);
  if (!body) co_return timeout_reply(body.error());
  auto reply = net::json_reply(200, std::move(*body));
  reply.unpacked_size = unpacked_size(*reply.body);
  co_return reply;
}

Task<ServerReply> Site::Impl::page(Page which, ServerRequest request) {
  const bool compressed = accepts_gzip(request.accept_encoding);
  const unsigned key = static_cast<unsigned>(which) * 2 + (compressed ? 1 : 0);
  const auto generation = store.snapshot()->generation;
  std::function<SharedBuilds::Plan()> planned = [this, which, compressed] { return plan(which, compressed); };
  auto body = co_await builds.get(key, generation, std::move(planned));
  if (!body) co_return timeout_reply(body.error());
  ServerReply reply;
  reply.body = std::move(*body);
  if (!compressed) reply.unpacked_size = unpacked_size(*reply.body);
  reply.content_type = type_of(which);
  reply.headers.emplace_back("Vary", "Accept, Accept-Encoding");
  reply.headers.emplace_back("Cache-Control", "no-store");
  if (compressed) reply.headers.emplace_back("Content-Encoding", "gzip");
  co_return reply;
}

/// What the worker needs, taken on the loop.
SharedBuilds::Plan Site::Impl::plan(Page which, bool compressed) {
  if (sources.refresh) sources.refresh();
  auto snapshot = store.snapshot();
  if (which != Page::targets) snapshot = for_export(*snapshot, alerts);
  const SystemClock clock;
  const auto generation = snapshot->generation;
  if (which == Page::targets) {
    return {generation,
            [snapshot = std::move(snapshot), wall = clock.wall(), now = clock.steady(), compressed] {
              GzipWriter writer;
              write_targets_json(*snapshot, wall, now, [&](std::string_view piece) { writer.add(piece); });
              // For a client that takes no gzip, the server unpacks a large reply as it is sent.
              return compressed ? writer.finish() : writer.finish_if_large();
            }};
  }
  auto write = [&own = self, metrics = which == Page::text ? text : open_metrics,
                snapshot = std::move(snapshot), essential = essential_only,
                now = clock.steady()] { return metrics->write(*snapshot, own, now, essential); };
  SharedBuilds::Plan out(
      generation, [write = std::move(write), compressed] { return compressed ? gzip(write()) : write(); });
  out.small = store.series() <= kSeriesOnLoop;
  return out;
}

Task<ServerReply> Site::status_page(ServerRequest request) {
  const bool compressed = accepts_gzip(request.accept_encoding);
  auto body = co_await impl_->live.page(compressed);
  co_return body ? html_reply(std::move(*body), compressed) : timeout_reply(body.error());
}

Task<ServerReply> Site::target_page(ServerRequest request) {
  const bool compressed = accepts_gzip(request.accept_encoding);
  auto id = target_of(request.path);
  Result<LivePage::Body> body;
  const Form form(request.query, "");
  status::TargetQuery query{.range = std::string(form.get("range")), .raw = !form.get("raw").empty()};
  if (id) body = co_await impl_->live.target(std::move(*id), std::move(query), compressed);
  if (!body) co_return timeout_reply(body.error());
  if (!*body) {
    const auto path = percent_encode(request.path, "/");
    co_return page_reply(404,
                         status::missing_page("This daemon has no such target.", path, SystemClock().wall()));
  }
  co_return html_reply(std::move(*body), compressed);
}

Task<ServerReply> Site::list_page(status::List list, ServerRequest request, status::StopPredictor predict) {
  constexpr std::size_t kLongestSearch = 256;
  const bool compressed = accepts_gzip(request.accept_encoding);
  const Form form(request.query, "");
  status::ListQuery query{.list = list,
                          .text = std::string(trim(form.get("q").substr(0, kLongestSearch))),
                          .team = std::string(form.get("team").substr(0, kLongestSearch))};
  auto body = co_await impl_->live.list(std::move(query), std::move(predict), compressed);
  co_return body ? html_reply(std::move(*body), compressed) : timeout_reply(body.error());
}

status::View Site::view() {
  return impl_->live.view();
}

std::shared_ptr<const status::History> Site::history() const {
  return impl_->live.history();
}

Task<ServerReply> Site::events(ServerRequest request) {
  auto stream = co_await impl_->live.open(std::move(request.query));
  if (!stream) {
    co_return with_header(net::text_reply(503, "too many status page viewers\n"), "Retry-After", "10");
  }
  ServerReply reply;
  reply.content_type = "text/event-stream";
  reply.headers.emplace_back("Cache-Control", "no-store");
  // Proxies that would wait until they have a whole page must not.
  reply.headers.emplace_back("X-Accel-Buffering", "no");
  reply.stream = std::move(stream);
  co_return reply;
}

Task<void> Site::keep_page_live() {
  co_await impl_->live.run();
}

void Site::hurry_page() {
  impl_->live.hurry();
}

ServerReply page_reply(unsigned code, std::string html) {
  auto reply = net::reply(code, "text/html; charset=utf-8", std::move(html));
  reply.headers.emplace_back("Cache-Control", "no-store");
  return with_header(std::move(reply), "Content-Security-Policy", std::string(status::kPolicy));
}

ServerReply timeout_reply(const Error& error) {
  return net::text_reply(503, "the response timed out: " + error.message() + "\n");
}

ServerReply asset(std::string_view text, std::string_view type) {
  return with_header(net::reply(200, type, std::string(text)), "Cache-Control",
                     "private, max-age=31536000, immutable");
}

}  // namespace qw::exporting
