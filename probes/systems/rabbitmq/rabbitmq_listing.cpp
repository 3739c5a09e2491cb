#include "probes/systems/rabbitmq/rabbitmq_listing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "daemon/core/net/url.hpp"
#include "probes/common/listings/background_listing.hpp"

namespace qw::probes {
namespace {

/// RabbitMQ refuses a request line of more than 8,000 bytes.
constexpr std::size_t kLongestNameRegex = 2000;

class RabbitmqRequests {
 public:
  RabbitmqRequests(HttpMember& node, const Clock& clock, const RabbitmqPlan& plan, RabbitmqListing& into)
      : node_(node), clock_(clock), plan_(plan), into_(into) {}

  Task<void> run() {
    into_.vhosts = plan_.vhosts;
    // The filter depends on the virtual hosts. Without one, the queues get the time first.
    const bool filters = !plan_.prefixes.empty();
    if (plan_.layout && filters) co_await fetch_vhosts();
    const auto regex = filters && into_.vhosts ? rabbitmq_name_regex(plan_.prefixes, into_.vhosts->all) : "";
    if (!regex.empty()) filter_ = "&use_regex=true&name=" + net::encode_part(regex);
    const bool named = co_await fetch_by_name();
    if (!named)
      into_.error = co_await fetch_pages(fmt::format("columns={}", wire::kRabbitmqColumns), into_.queues);
    if (into_.error) co_return;
    if (plan_.layout && !filters) co_await fetch_vhosts();
    if (plan_.layout || !std::ranges::includes(plan_.exchanges, into_.exchanges)) co_await fetch_bindings();
    // With the metrics collector off, the queues themselves still report how many messages are ready.
    if (plan_.totals &&
        std::ranges::none_of(into_.queues, [](const auto& queue) { return queue.ready.has_value(); }))
      co_await fetch_pages("disable_stats=true&enable_queue_totals=true", into_.totals);
  }

 private:
  SteadyTime deadline() const {
    return plan_.deadline.value_or(clock_.steady() + BackgroundListing::kRequestTimeout);
  }

  void add(wire::RabbitmqQueue queue, const RequestTimes& times, RabbitmqQueueList& to) {
    // It always holds one message, and has no consumer.
    if (queue.name == wire::kRabbitmqWriteCheck) return;
    queue.requested = times.sent;
    queue.received = times.received;
    note_dead_letter_exchange(queue, into_.exchanges);
    to.push_back(std::move(queue));
  }

  /// Returns false if the queues must be listed. Only the list distinguishes a deleted queue from one whose
  /// node is down.
  Task<bool> fetch_by_name() {
    for (const auto& [vhost, name] : plan_.names) {
      auto response = co_await node_.get(fmt::format("/api/queues/{}/{}?columns={}", net::encode_part(vhost),
                                                     net::encode_part(name), wire::kRabbitmqColumns),
                                         &wire::parse_rabbitmq_queue, deadline());
      if (response) {
        add(std::move(response->value), response->times, into_.queues);
      } else if (response.error().kind() == ErrorKind::timeout) {
        into_.error = response.error();
        co_return true;
      } else {
        into_.queues.clear();
        co_return false;
      }
    }
    co_return !plan_.names.empty();
  }

  Task<std::optional<Error>> fetch_pages(std::string query, RabbitmqQueueList& to) {
    for (std::uint64_t page = 1; page == 1 || page <= std::min(into_.pages, kRabbitmqMostPages); ++page) {
      auto response = co_await node_.get(
          fmt::format("/api/queues?page={}&page_size={}&{}{}", page, kRabbitmqPageSize, query, filter_),
          &wire::parse_rabbitmq_queues, deadline());
      if (!response) co_return response.error();
      if (response->value.queues.size() > kRabbitmqPageSize)
        co_return Error(ErrorKind::protocol, "a page has more queues than were requested");
      into_.pages = response->value.pages;
      for (auto& queue : response->value.queues) add(std::move(queue), response->times, to);
    }
    co_return std::nullopt;
  }

  Task<void> fetch_vhosts() {
    const auto started = clock_.steady();
    auto all = co_await node_.stream("/api/vhosts?columns=name", wire::stream_rabbitmq_vhosts(), deadline());
    if (!all) co_return;
    // Every virtual host has exchanges, but they are hidden from a user without permissions on it.
    const auto seen = co_await node_.stream("/api/exchanges?disable_stats=true&columns=vhost",
                                            wire::stream_rabbitmq_vhosts(), deadline());
    if (!seen) co_return;
    auto vhosts = std::make_shared<RabbitmqVhosts>();
    std::ranges::set_difference(all->value, seen->value, std::back_inserter(vhosts->hidden));
    std::erase(vhosts->hidden, wire::kRabbitmqCheckVhost);
    vhosts->all = std::move(all->value);
    into_.vhosts = std::move(vhosts);
    into_.layout_took += clock_.steady() - started;
  }

  Task<void> fetch_bindings() {
    if (into_.exchanges.empty()) co_return;
    auto response =
        co_await node_.stream("/api/bindings", wire::stream_rabbitmq_bindings(into_.exchanges), deadline());
    into_.bindings_failed = !response;
    if (!response) co_return;
    into_.bindings = std::move(response->value);
    into_.layout_took += response->times.received - response->times.sent;
  }

  HttpMember& node_;
  const Clock& clock_;
  const RabbitmqPlan& plan_;
  RabbitmqListing& into_;
  std::string filter_;
};

}  // namespace

void note_dead_letter_exchange(const wire::RabbitmqQueue& queue, wire::RabbitmqExchanges& into) {
  if (queue.dead_letter_exchange && !queue.dead_letter_exchange->empty())
    into.insert({queue.vhost, *queue.dead_letter_exchange});
}

Task<void> list_rabbitmq_queues(std::shared_ptr<HttpMember> node, const Clock* clock, RabbitmqPlan plan,
                                std::shared_ptr<RabbitmqListing> into) {
  RabbitmqRequests requests(*node, *clock, plan, *into);
  co_await requests.run();
}

std::string rabbitmq_name_regex(const std::vector<std::string>& prefixes,
                                const std::set<std::string>& vhosts) {
  std::set<std::string> starts(prefixes.begin(), prefixes.end());
  for (const auto& vhost : vhosts) {
    if (vhost == "/") continue;
    const auto qualifier = vhost + "/";
    for (const auto& prefix : prefixes) {
      if (qualifier.starts_with(prefix)) return "";
      if (prefix.starts_with(qualifier)) starts.insert(prefix.substr(qualifier.size()));
    }
  }
  if (starts.empty() || starts.contains("")) return "";
  // Of the characters in a prefix only the dot is special, and it matches itself too.
  std::string regex;
  for (const auto& start : starts) regex += (regex.empty() ? "^" : "|^") + start;
  return regex.size() > kLongestNameRegex ? "" : regex;
}

}  // namespace qw::probes
