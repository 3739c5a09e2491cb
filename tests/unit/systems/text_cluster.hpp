#pragma once
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <any>
#include <array>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "config/config.hpp"
#include "probes/target.hpp"
#include "tests/support/cpp/round_values.hpp"

namespace qw::probes {

/// Answers by question, of which only the first line counts, or what stands before its query; another one is
/// met by the end of the connection.
using Words = std::map<std::string, std::string, std::less<>>;

/// An answer that is never sent: the connection stays open until the client gives up.
inline constexpr const char* kNoReply = "(no reply)";

/// A whole reply of a member that speaks HTTP.
inline std::string http(std::string_view body, std::string_view status = "200 OK") {
  return fmt::format("HTTP/1.1 {}\r\nContent-Length: {}\r\nConnection: close\r\n\r\n{}", status, body.size(),
                     body);
}

/// Members that answer one question a connection in plain text, and a target that asks them.
class TextCluster {
 public:
  /// `options`: further keys of the target. Throws the first thing that is wrong with them.
  TextCluster(const ProbeKind& kind, std::vector<Words> members, std::string options = "")
      : kind_(kind),
        options_(std::move(options)),
        words_(std::move(members)),
        tasks_(io_.get_executor(), [](std::string_view, const std::string& what) { ADD_FAILURE() << what; }) {
    for (std::size_t i = 0; i < words_.size(); ++i) listen();
    target_ = std::make_unique<Target>(TargetId{.system = std::string(kind_.system), .name = "t"},
                                       make(names_, options_), clock_);
    auto words = words_.begin();
    for (auto& listening : listening_) tasks_.spawn("member", serve(listening, *words++));
    run_round();
  }
  ~TextCluster() {
    tasks_.cancel();
    turn([this] { return tasks_.size() == 0; });
  }
  TextCluster(const TextCluster&) = delete;
  TextCluster& operator=(const TextCluster&) = delete;

  /// What it says, which may be changed.
  Words& member(std::size_t i) { return words_[i]; }
  const std::string& name(std::size_t i) const { return names_[i]; }

  /// From the next round on, the target has only these members, as after a change of discovered members.
  void set_members(const std::vector<std::size_t>& members) {
    std::vector<std::string> names;
    for (const auto i : members) names.push_back(names_[i]);
    target_->exchange_probe(make(names, options_));
  }

  void run_round() {
    async::TaskGroup rounds(io_.get_executor(),
                            [](std::string_view, const std::string& what) { ADD_FAILURE() << what; });
    rounds.spawn("round", measure());
    turn([&rounds] { return rounds.size() == 0; });
  }
  /// Runs a round that also reports the requirements.
  void list_risks() {
    target_->list_risks({});
    run_round();
  }
  /// The last one.
  const Round& round() const { return round_; }
  std::optional<double> value(std::string_view family, std::string_view label = "",
                              std::string_view is = "") const {
    return probes::value(round_, family, label, is);
  }
  /// All of the last round, in one text.
  std::string warnings() const {
    std::string out;
    for (const auto& warning : round_.facts->warnings) out += warning.text + "\n";
    return out;
  }
  /// Every other target has just found this.
  void set_other(Facts facts) {
    Round other;
    other.facts = std::move(facts);
    other_ = std::make_shared<const Round>(std::move(other));
  }
  SteadyTime now() const { return clock_.steady(); }

 private:
  void listen() {
    auto& listening =
        listening_.emplace_back(io_, asio::ip::tcp::endpoint(asio::ip::address_v4::loopback(), 0));
    names_.push_back("127.0.0.1:" + std::to_string(listening.local_endpoint().port()));
  }
  static Task<void> serve(asio::ip::tcp::acceptor& listening, const Words& words) {
    constexpr auto kToken = asio::as_tuple(asio::use_awaitable);
    while (true) {
      auto accepted = co_await listening.async_accept(kToken);
      auto& [refused, socket] = accepted;
      if (refused) co_return;
      std::array<char, 1024> question{};
      auto received = co_await socket.async_read_some(asio::buffer(question), kToken);
      const std::string_view whole(question.data(), std::get<1>(received));
      auto answer = words.find(whole.substr(0, whole.find('\r')));
      if (answer == words.end()) answer = words.find(whole.substr(0, whole.find('?')));
      if (answer == words.end()) continue;
      if (answer->second == kNoReply) {
        co_await socket.async_read_some(asio::buffer(question), kToken);
        continue;
      }
      co_await asio::async_write(socket, asio::buffer(answer->second), kToken);
    }
  }

  Task<void> measure() { round_ = co_await target_->measure(clock_.steady() + std::chrono::seconds(2)); }

  std::unique_ptr<Probe> make(const std::vector<std::string>& names, const std::string& options) {
    const config::Kind table{.system = kind_.system, .summary = "", .read = [this](config::Fields& fields) {
                               return std::any(kind_.read(fields));
                             }};
    std::string text = "targets: [{system: " + std::string(kind_.system) + ", name: t, members: [";
    for (const auto& name : names) text += name + ", ";
    text += "], " + options + "}]";
    auto loaded = config::load_text(text, "test.yml", std::span(&table, 1));
    if (!loaded.problems.empty()) throw std::runtime_error(loaded.problems.front().print());
    auto probe = std::any_cast<ProbeMaker>(loaded.config.targets.at(0).plan)(
        {.net = net_,
         .clock = clock_,
         .last_round = [this](const TargetId&) { return other_; },
         .memory = memory_});
    if (!probe) throw std::runtime_error(probe.error().message());
    return std::move(*probe);
  }

  template <class Done>
  void turn(Done done) {
    while (!done()) {
      io_.restart();
      io_.run_one();
    }
  }

  const ProbeKind& kind_;
  std::string options_;
  std::vector<Words> words_;
  ProbeMemory memory_ = ProbeMemory::for_new_target();
  asio::io_context io_{1};
  SystemClock clock_;
  net::Resolver resolver_{io_.get_executor(), {}};
  net::Net net_{io_.get_executor(), resolver_};
  std::list<asio::ip::tcp::acceptor> listening_;
  std::vector<std::string> names_;
  std::unique_ptr<Target> target_;
  Round round_;
  RoundPtr other_;
  async::TaskGroup tasks_;
};

/// The first thing that is wrong with these keys of a target; empty: nothing.
inline std::string problem_with(const ProbeKind& kind, const std::string& options) {
  try {
    const TextCluster single(kind, {{}}, options);
  } catch (const std::runtime_error& problem) {
    return problem.what();
  }
  return "";
}

}  // namespace qw::probes
