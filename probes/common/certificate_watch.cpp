#include "probes/common/certificate_watch.hpp"

#include <filesystem>
#include "daemon/base/text.hpp"
#include "daemon/model/warnings.hpp"
#include "daemon/storage/file_series.hpp"
#include "probes/wire/foreign_time.hpp"

namespace qw::probes {
namespace {

std::string habit_key(const net::Certificate& one) {
  return std::to_string(stable_hash(one.subject));
}

Result<std::vector<net::Certificate>> certificate_in(const std::string& path) {
  constexpr std::uintmax_t kMostPemBytes = 1U << 20U;
  std::error_code problem;
  if (std::filesystem::file_size(path, problem) > kMostPemBytes)
    return fail(ErrorKind::config, problem ? problem.message() : "the file is larger than 1 MiB");
  std::string text;
  const auto read = storage::read_file(path, [&text](std::string_view block) { text += block; });
  if (!read) return std::unexpected(read.error());
  const auto one = net::parse_certificate(text);
  if (!one) return std::unexpected(one.error());
  return std::vector{*one};
}

class WithCertificates final : public Probe {
 public:
  WithCertificates(std::unique_ptr<Probe> probe, CertificateWatch watch)
      : probe_(std::move(probe)), watch_(std::move(watch)) {}

  Task<Result<Facts>> ask(Question question, SteadyTime deadline) override {
    const bool first_look = question.only.empty() && question.about() == Look::About::members;
    auto facts = co_await probe_->ask(std::move(question), deadline);
    // Readings would pass for an answer.
    if (!first_look || !facts || facts->round_trips.empty()) co_return facts;
    std::set<std::string> members;
    for (const auto& trip : facts->round_trips) members.insert(trip.member);
    for (const auto& one : facts->unanswered) {
      if (one.error.message().contains("certificate has expired")) members.insert(one.member);
    }
    co_await watch_.ask(std::move(members), *facts, deadline);
    co_return facts;
  }

  void inherit(Probe& before) override {
    auto* const other = dynamic_cast<WithCertificates*>(&before);
    probe_->inherit(other != nullptr ? *other->probe_ : before);
    if (other != nullptr) watch_.inherit(other->watch_);
  }

 private:
  std::unique_ptr<Probe> probe_;
  CertificateWatch watch_;
};

}  // namespace

CertificateWatch::CertificateWatch(const ProbeContext& context, std::shared_ptr<net::TlsContext> tls,
                                   Options options)
    : context_(context), tls_(std::move(tls)), options_(std::move(options)), habits_(context, "renewals") {}

void CertificateWatch::inherit(CertificateWatch& before) {
  habits_.values() = before.habits_.values();
  sources_ = before.sources_;
  for (auto& [name, source] : sources_) source.next = {};
}

Task<std::vector<Unanswered>> CertificateWatch::ask(std::set<std::string> members, Facts& into,
                                                    SteadyTime deadline) {
  co_await habits_.load();
  const auto now = context_.clock.steady();
  std::erase_if(sources_, [now](const auto& one) {
    return one.second.next != SteadyTime() && now - one.second.next > std::chrono::hours(1);
  });
  std::vector<Task<bool>> reads;
  for (const auto& member : members) {
    if (sources_[member].next <= now && now < deadline) reads.push_back(read_member(member, deadline));
  }
  for (const auto& file : options_.files) {
    if (sources_[file.value].next <= now) reads.push_back(read_file(file.value));
  }
  co_await async::all(std::move(reads));

  std::vector<PlacedCertificate> all;
  std::vector<Unanswered> silent;
  for (const auto& member : members) {
    const auto& [chain, failure, next] = sources_[member];
    if (failure) silent.push_back(*failure);
    if (failure || chain.empty()) continue;
    all.push_back(place_first(member, "leaf"));
    if (chain.size() > 1)
      all.push_back(
          {member, "authority",
           *std::ranges::min_element(chain.begin() + 1, chain.end(), {}, &net::Certificate::not_after)});
  }
  for (const auto& file : options_.files) {
    if (const auto& failure = sources_[file.value].failure) {
      into.warnings.push_back(
          gap(GapPart::certificates, GapReason::unreadable, file.value + ": " + failure->error.message()));
    } else {
      all.push_back(place_first(file.value, "file"));
    }
  }
  if (context_.last_rounds && now >= next_clocks_) {
    clocks_ = find_clock_offsets({members.begin(), members.end()}, context_.last_rounds());
    next_clocks_ = now + options_.pause / 20;
  }
  if (!all.empty()) add_certificate_readings(all, clocks_, context_.clock.wall(), into);
  co_await habits_.save(into);
  co_return silent;
}

Task<bool> CertificateWatch::read_member(std::string member, SteadyTime deadline) {
  const auto address = net::HostPort::parse(member);
  if (!address) co_return false;
  const auto sent = context_.clock.steady();
  auto chain = co_await net::read_served(context_.net, *address, tls_, options_.greeting, deadline);
  note(member, std::move(chain), sent);
  co_return true;
}

Task<bool> CertificateWatch::read_file(std::string path) {
  const auto read = std::make_shared<Result<std::vector<net::Certificate>>>();
  co_await context_.work([read, path] { *read = certificate_in(path); });
  note(path, std::move(*read), context_.clock.steady());
  co_return true;
}

void CertificateWatch::note(const std::string& name, Result<std::vector<net::Certificate>> chain,
                            SteadyTime sent) {
  constexpr std::size_t kMostHabits = 1000;
  auto& source = sources_[name];
  source.next = sent + options_.pause / 10;
  if (!chain) {
    source.failure = {name, {sent, context_.clock.steady()}, chain.error()};
    return;
  }
  const auto wall = context_.clock.wall();
  if (!source.chain.empty() && chain->front().not_after > source.chain.front().not_after) {
    // A renewal in the last hundredth of its life was a rescue.
    const auto& old = source.chain.front();
    if (old.not_after - wall > (old.not_after - old.not_before) / 100 &&
        habits_.values().size() < kMostHabits)
      habits_.values()[habit_key(chain->front())] =
          std::to_string((old.not_after - wall) / std::chrono::seconds(1));
  }
  source.chain = std::move(*chain);
  source.failure.reset();
  if (source.chain.front().not_after - wall > expected_renewal(place_first(name, "")) + options_.pause)
    source.next = sent + options_.pause;
}

PlacedCertificate CertificateWatch::place_first(const std::string& name, std::string_view part) {
  PlacedCertificate out{name, part, sources_[name].chain.front(), options_.renew_before};
  const auto habit = habits_.values().find(habit_key(out.certificate));
  if (habit != habits_.values().end())
    out.habit = parse_uint64(habit->second).transform(&wire::bounded_time<std::chrono::seconds>);
  return out;
}

ProbeMaker with_certificates(const config::TlsOptions& tls, ProbeMaker make,
                             CertificateWatch::Options options) {
  if (!tls.enabled) return make;
  return [tls, inner = std::move(make),
          how = std::move(options)](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    auto probe = inner(context);
    if (!probe) return probe;
    auto trusted = ProbeContext::tls(tls);
    if (!trusted) return std::unexpected(trusted.error());
    return std::make_unique<WithCertificates>(std::move(*probe),
                                              CertificateWatch(context, std::move(*trusted), how));
  };
}

}  // namespace qw::probes
