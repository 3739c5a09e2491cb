#include "daemon/alerting/notify/silence_watch.hpp"

#include <boost/json.hpp>
#include <chrono>

#include "daemon/alerting/notify/json_parts.hpp"
#include "daemon/core/base/bounded_json.hpp"

namespace qw::notify {
namespace {

namespace json = boost::json;

constexpr Nanoseconds kEvery = std::chrono::seconds(15);
/// Enough for thousands of silenced alerts.
constexpr std::size_t kMaxReply = 16 << 20;

Labels labels_of(const json::value* value) {
  std::vector<Labels::Pair> out;
  const auto* object = value ? value->if_object() : nullptr;
  if (!object) return {};
  for (const auto& label : *object) {
    if (const auto* text = label.value().if_string())
      out.emplace_back(std::string(label.key()), std::string(text->data(), text->size()));
  }
  return Labels(std::move(out));
}

}  // namespace

Result<std::set<Labels>> read_silenced(std::string_view body) {
  const auto root = parse_bounded_json(body);
  const auto* list = root ? root->if_array() : nullptr;
  if (!list) return fail(ErrorKind::protocol, "the response is not a list of alerts");
  std::set<Labels> out;
  for (const auto& alert : *list) {
    const auto* status = find(alert, "status");
    const auto* by = status ? find(*status, "silencedBy") : nullptr;
    if (by && by->is_array() && !by->get_array().empty()) out.insert(labels_of(find(alert, "labels")));
  }
  return out;
}

SilenceWatch::SilenceWatch(net::Net& net, const Clock& clock, HttpEndpoint endpoint)
    : clock_(clock), endpoint_(std::move(endpoint)), client_(net, clock, endpoint_.url.to, endpoint_.tls, [] {
        net::HttpClient::Options options;
        options.max_body = kMaxReply;
        return options;
      }()) {}

Task<void> SilenceWatch::run() {
  while (true) {
    const bool slept = co_await async::sleep_until(clock_.steady() + kEvery);
    if (!slept) co_return;
    net::HttpRequest request(
        "GET", endpoint_.url.path + "/api/v2/alerts?active=false&inhibited=false&unprocessed=false");
    request.headers = endpoint_.headers();
    auto reply = co_await client_.exchange(std::move(request), clock_.steady() + endpoint_.timeout);
    // The notifier reports an Alertmanager that fails. The last known silences stay in effect.
    if (!reply || reply->status != 200) continue;
    if (auto silenced = read_silenced(reply->body)) silenced_ = std::move(*silenced);
  }
}

}  // namespace qw::notify
