#pragma once
#include <string>
#include <string_view>
#include <utility>

#include "probes/common/connections/http_member.hpp"
#include "probes/systems/elasticsearch/elasticsearch_held_requests.hpp"
#include "probes/systems/elasticsearch/wire/elasticsearch_reply.hpp"

namespace qw::probes::elasticsearch {

template <class T>
struct Reply {
  T value;
  RequestTimes times;
  WallTime wall_sent;
  WallTime wall_received;
};

/// A denial is long, so only its reason is shown. Other reasons can quote documents, and are never shown.
inline Error refusal_of(const HttpMember& member, net::HttpReply reply) {
  if (reply.status == 401 || reply.status == 403) {
    if (auto reason = wire::elasticsearch::parse_error_reason(reply.body)) reply.body = std::move(*reason);
  }
  return member.refusal_in(reply);
}

/// Like HttpMember::get(), but with the wall times, and with the errors of refusal_of().
template <class T>
Task<Result<Reply<T>>> request(HttpMember& member, std::string_view path,
                               Result<T> (*parse)(std::string_view), SteadyTime deadline,
                               HeldRequests* held = nullptr) {
  const std::string api(
      path.substr(0, path.starts_with("/_cluster/state") ? path.find("/version") : path.find('?')));
  net::HttpRequest get("GET", std::string(path));
  auto sending =
      held ? held->exchange(member, std::move(get), deadline) : member.exchange(std::move(get), deadline);
  auto reply = co_await std::move(sending);
  if (!reply) co_return std::unexpected(reply.error().within(api));
  if (reply->status != 200) co_return std::unexpected(refusal_of(member, std::move(*reply)).within(api));
  auto value = co_await member.read<T>(std::move(reply->body), parse);
  if (!value) co_return std::unexpected(value.error().within(api));
  co_return Reply<T>{std::move(*value), RequestTimes{reply->sent, reply->received}, reply->wall_sent,
                     reply->wall_received};
}

}  // namespace qw::probes::elasticsearch
