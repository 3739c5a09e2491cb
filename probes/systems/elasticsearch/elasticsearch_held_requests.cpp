#include "probes/systems/elasticsearch/elasticsearch_held_requests.hpp"

#include <optional>
#include <utility>

#include "probes/common/background_job.hpp"

namespace qw::probes::elasticsearch {
namespace {

/// A request that is lost must not hide a recovery for longer.
constexpr Nanoseconds kLongestHeldRequest = std::chrono::minutes(5);

bool may_be_queued(const Result<net::HttpReply>& reply) {
  return !reply && reply.error().kind() == ErrorKind::timeout && reply.error().step() == ErrorStep::request;
}

Task<void> hold_request(std::shared_ptr<HttpMember> member, net::HttpRequest request, SteadyTime deadline,
                        std::shared_ptr<Result<net::HttpReply>> into) {
  auto reply = co_await member->exchange(std::move(request), deadline);
  *into = std::move(reply);
}

}  // namespace

struct HeldRequests::Held {
  std::shared_ptr<Result<net::HttpReply>> reply;  ///< the earlier timeout, until the job ends
  std::optional<BackgroundJob> job;
};

void HeldRequests::observe(const std::string& member, std::string view) {
  auto& known = members_[member];
  if (known.view != view) known = {.view = std::move(view), .endpoints = {}};
}

Task<Result<net::HttpReply>> HeldRequests::exchange(HttpMember& member, net::HttpRequest request,
                                                    SteadyTime deadline) {
  const auto endpoint = net::endpoint_of(request);
  auto held = members_[member.name()].endpoints[endpoint];
  // A reply that arrived between two calls is outdated.
  if (held && held->job && held->job->has_ended()) held = nullptr;

  if (held) {
    const bool is_new = !held->job;
    if (is_new) {
      held->job.emplace(
          executor_, *clock_, "held request",
          hold_request(member.clone(), request, clock_->steady() + kLongestHeldRequest, held->reply));
    }
    co_await held->job->wait(deadline);
    if (is_new || !held->job->has_ended()) co_return *held->reply;
  }

  auto reply = co_await member.exchange(std::move(request), deadline);
  held = may_be_queued(reply) ? std::make_shared<Held>() : nullptr;
  if (held) held->reply = std::make_shared<Result<net::HttpReply>>(reply);
  members_[member.name()].endpoints[endpoint] = std::move(held);
  co_return reply;
}

}  // namespace qw::probes::elasticsearch
