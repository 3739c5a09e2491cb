#include "daemon/commands/find_members.hpp"

#include <fmt/format.h>

#include <boost/asio/io_context.hpp>
#include <ostream>

#include "daemon/members/watch.hpp"

namespace qw {
namespace {

Task<void> find_into(members::Watch& watch, config::Config& config) {
  const auto found = co_await watch.prepare(config);
  watch.adopt(found);
}

}  // namespace

void find_members(std::vector<config::TargetConfig>& targets, std::ostream& err) {
  asio::io_context io(1);
  const SystemClock clock;
  net::Resolver resolver(io.get_executor(), {});
  async::WorkerPool pool(1);
  members::Watch watch({.clock = clock, .resolver = resolver, .pool = pool},
                       {.changed = {}, .news = [&err](const members::News& news) {
                          err << fmt::format("quorumwatch: {} {}: service discovery is incomplete: {}\n",
                                             news.id.system, news.id.name, news.text);
                        }});
  config::Config config;
  config.targets = std::move(targets);
  async::TaskGroup tasks(io.get_executor(), [&err](std::string_view task, const std::string& what) {
    err << fmt::format("quorumwatch: {}: {}\n", task, what);
  });
  tasks.spawn("members", find_into(watch, config));
  while (tasks.size() > 0) io.run_one();
  targets = std::move(config.targets);
}

}  // namespace qw
