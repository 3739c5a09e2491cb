#include "probes/common/certificates/certificate_watch.hpp"

#include <fmt/format.h>
#include <filesystem>
#include "daemon/core/base/error_codes.hpp"
#include "daemon/core/base/text.hpp"
#include "daemon/core/files/file_series.hpp"
#include "daemon/core/model/warnings.hpp"
#include "daemon/core/net/connection_limit.hpp"
#include "probes/wire/foreign_time.hpp"

namespace qw::probes {
namespace {

std::string habit_key(const net::Certificate& certificate) {
  return std::to_string(stable_hash(certificate.subject));
}

Result<net::Served> certificates_in(const std::string& path) {
  constexpr std::uintmax_t kMaxPemBytes = 1U << 20U;
  std::error_code problem;
  // The storage's reader refuses symbolic links, which certbot and Secret volumes use.
  const auto file = std::filesystem::canonical(path, problem);
  if (problem || std::filesystem::file_size(file, problem) > kMaxPemBytes)
    return fail(ErrorKind::config, problem ? problem.message() : "the file is larger than 1 MiB");
  std::string text;
  const auto read = storage::read_file(file, [&text](std::string_view block) { text += block; });
  if (!read) return std::unexpected(read.error());
  auto all = net::parse_certificates(text);
  if (!all) return std::unexpected(all.error());
  return net::Served{.chain = std::move(*all)};
}

/// The chain that expires first, with the defects of all. An address that fails is skipped, as clients do.
Result<net::Served> worst_of(const std::vector<Result<net::Served>>& all) {
  const auto expiry = [](const net::Served& handshake) {
    return std::pair(std::ranges::min_element(handshake.chain, {}, &net::Certificate::not_after)->not_after,
                     handshake.chain.front().not_after);
  };
  auto out = all.front();
  std::vector<net::CertificateDefect> defects;
  for (const auto& handshake : all) {
    if (!handshake) continue;
    defects.insert(defects.end(), handshake->defects.begin(), handshake->defects.end());
    if (!out || expiry(*handshake) < expiry(*out)) out = handshake;
  }
  if (out) out->defects = std::move(defects);
  return out;
}

Task<Result<net::Served>> read_every_address(net::Net& net, net::ServedQuestion question,
                                             std::shared_ptr<net::TlsContext> tls, SteadyTime deadline) {
  constexpr std::size_t kMaxHandshakes = 8;
  const auto addresses = co_await net.resolver().resolve(question.to.host, deadline);
  if (!addresses) co_return std::unexpected(addresses.error());
  if (addresses->size() < 2) co_return co_await net::read_served(net, question, tls, deadline);
  std::vector<std::string> sorted;
  for (const auto& address : *addresses) sorted.push_back(address.to_string());
  std::ranges::sort(sorted);
  sorted.resize(std::min(sorted.size(), kMaxHandshakes));
  std::vector<Task<Result<net::Served>>> tasks;
  for (const auto& address : sorted) {
    question.address = address;
    tasks.push_back(net::read_served(net, question, tls, deadline));
  }
  auto all = co_await async::all(std::move(tasks));
  for (std::size_t i = 0; i < all.size(); ++i) {
    auto& served = all[i];
    if (!served) continue;
    for (auto& defect : served->defects) defect.text += " (at " + sorted[i] + ")";
  }
  co_return worst_of(all);
}

/// Whether the server accepted the connection, but its handshake was not completed.
bool aborted_handshake(const Error& error) {
  return is_tls_failure(error) || (error.kind() == ErrorKind::timeout && error.step() > ErrorStep::connect);
}

class WithCertificates final : public Probe {
 public:
  WithCertificates(std::unique_ptr<Probe> probe, CertificateWatch watch)
      : probe_(std::move(probe)), watch_(std::move(watch)) {}

  Task<Result<Facts>> ask(Question question, SteadyTime deadline) override {
    const bool first_poll = question.only.empty() && question.about() == Look::About::members;
    auto facts = co_await probe_->ask(std::move(question), deadline);
    if (!first_poll || !facts || facts->responded.empty()) co_return facts;
    // A round trip shows that the member has an address of its own that was contacted.
    std::set<std::string> members;
    for (const auto& trip : facts->round_trips) members.insert(trip.member);
    for (const auto& failure : facts->unanswered) {
      if (failure.error.code() == codes::kCertificateExpired) members.insert(failure.member);
    }
    co_await watch_.poll(std::move(members), *facts, deadline);
    co_return facts;
  }

 private:
  std::unique_ptr<Probe> probe_;
  CertificateWatch watch_;
};

}  // namespace

CertificateWatch::CertificateWatch(const ProbeContext& context, std::shared_ptr<net::TlsContext> tls,
                                   Options options)
    : context_(context),
      tls_(std::move(tls)),
      options_(std::move(options)),
      sources_(context.memory.keep<Sources>()),
      habits_(context, "renewals") {}

Task<void> CertificateWatch::read_due(const std::set<std::string>& members, SteadyTime deadline) {
  const auto now = context_.clock.steady();
  if (std::exchange(first_poll_, false)) {
    // This watch may have replaced another one because a secret has changed.
    for (auto& [name, source] : *sources_) {
      source.next = {};
      source.handshakes.succeeded();
    }
  }
  const auto is_due = [&](const std::string& name) {
    auto& source = source_of(name);
    source.listed = now;
    return source.next <= now && now < deadline;
  };
  std::vector<Task<bool>> reads;
  for (const auto& member : members) {
    if (is_due(member)) reads.push_back(read_member(member, deadline));
  }
  for (const auto& file : options_.files) {
    if (is_due(file.value)) reads.push_back(read_file(file.value, (deadline - now) / 2));
  }
  std::erase_if(*sources_,
                [now](const auto& entry) { return now - entry.second.listed > std::chrono::hours(1); });
  co_await async::all(std::move(reads));
}

Task<CertificateWatch::Outcome> CertificateWatch::poll(std::set<std::string> members, Facts& into,
                                                       SteadyTime deadline) {
  co_await habits_.load();
  co_await read_due(members, deadline);
  std::vector<PlacedCertificate> all;
  Outcome outcome;
  for (const auto& member : members) {
    const auto& source = source_of(member);
    if (source.failure) outcome.unanswered.push_back(*source.failure);
    if (source.failure || source.served.chain.empty()) continue;
    outcome.responded.push_back({member});
    place(member, "leaf", all);
    if (options_.as_client) add_certificate_verdict(member, source.served, into);
  }
  for (const auto& file : options_.files) {
    const auto& source = source_of(file.value);
    if (source.failure) {
      const auto& error = source.failure->error;
      const bool timed_out = error.kind() == ErrorKind::timeout;
      outcome.file_timed_out |= timed_out;
      into.warnings.push_back(gap(GapPart::certificates,
                                  timed_out ? GapReason::timeout : GapReason::unreadable,
                                  file.value + ": " + error.message()));
    } else if (!source.served.chain.empty()) {
      outcome.file_read = true;
      place(file.value, "file", all);
    }
  }
  const auto now = context_.clock.steady();
  if (context_.last_rounds && now >= next_clocks_) {
    clocks_ = find_clock_offsets({members.begin(), members.end()}, context_.last_rounds(kAllSystems));
    next_clocks_ = now + options_.pause / 20;
  }
  if (!all.empty()) add_certificate_readings(all, clocks_, context_.clock.wall(), into);
  habits_.save(into);
  co_return outcome;
}

Task<bool> CertificateWatch::read_member(std::string member, SteadyTime deadline) {
  const auto address = net::HostPort::parse(member);
  if (!address) co_return false;
  const auto sent = context_.clock.steady();
  if (!source_of(member).handshakes.check(sent)) {
    source_of(member).next = sent + options_.pause / 10;
    co_return false;
  }
  auto& connections = source_of(member).connections;
  if (!connections) {
    connections = std::make_shared<net::LimitedRequest>(
        std::make_shared<net::ConnectionLimit>(context_.clock, net::ConnectionLimit::Mode::may_be_balanced));
  }
  std::vector<Task<Result<net::Served>>> tasks;
  for (const auto key_type : options_.key_types) {
    const net::ServedQuestion question{
        .to = *address, .greeting = options_.greeting, .key_type = key_type, .limited = connections};
    tasks.push_back(
        (options_.as_client ? read_every_address : net::read_served)(context_.net, question, tls_, deadline));
  }
  const auto by_key_type = co_await async::all(std::move(tasks));
  auto served = worst_of(by_key_type);
  for (std::size_t i = 0; i < by_key_type.size() && served; ++i) {
    const auto& handshake = by_key_type[i];
    if (handshake) continue;
    const std::string type = options_.key_types[i] == net::KeyType::rsa ? "RSA" : "ECDSA";
    served = std::unexpected(
        is_tls_failure(handshake.error())
            ? Error(ErrorKind::rejected,
                    "the server has no " + type + " certificate: install one, or remove 'dual_certificates'",
                    handshake.error().code())
                  .at(ErrorStep::tls)
            : handshake.error());
  }
  if (served) {
    source_of(member).handshakes.succeeded();
  } else if (options_.greeting == net::Greeting::mysql && aborted_handshake(served.error())) {
    source_of(member).handshakes.failed(served.error(), sent);
  }
  note(member, std::move(served), sent);
  co_return true;
}

Task<bool> CertificateWatch::read_file(std::string path, Nanoseconds timeout) {
  // With one lane, a hung mount occupies only one thread, however many files and rounds there are.
  const auto lane = fmt::format("certificates of {} {}", context_.target.system, context_.target.name);
  auto reading =
      async::run(context_.disk, [path] { return certificates_in(path); }, {.lane = lane, .timeout = timeout});
  auto served = co_await std::move(reading);
  note(path, std::move(served), context_.clock.steady());
  co_return true;
}

void CertificateWatch::note(const std::string& name, Result<net::Served> served, SteadyTime sent) {
  constexpr std::size_t kMaxHabits = 1000;
  auto& source = source_of(name);
  source.next = sent + options_.pause / 10;
  if (!served) {
    source.failure = {name, {sent, context_.clock.steady()}, served.error()};
    return;
  }
  const auto wall = context_.clock.wall();
  if (!source.served.chain.empty() &&
      served->chain.front().not_after > source.served.chain.front().not_after) {
    // A renewal in the last 1% of the lifetime was an emergency, so it is not remembered.
    const auto& old = source.served.chain.front();
    if (old.not_after - wall > (old.not_after - old.not_before) / 100 && habits_.values().size() < kMaxHabits)
      habits_.values()[habit_key(served->chain.front())] =
          std::to_string((old.not_after - wall) / std::chrono::seconds(1));
  }
  source.served = std::move(*served);
  source.failure.reset();
  if (source.served.chain.front().not_after - wall > expected_renewal(place_first(name, "")) + options_.pause)
    source.next = sent + options_.pause;
}

void CertificateWatch::place(const std::string& name, std::string_view part,
                             std::vector<PlacedCertificate>& into) {
  into.push_back(place_first(name, part));
  const auto& chain = source_of(name).served.chain;
  if (chain.size() < 2) return;
  // A file may have a CA beside its renewal, but a served chain needs all of its certificates.
  const auto* const authority = part == "file" ? first_authority_to_expire(chain)
                                               : &*std::ranges::min_element(chain.begin() + 1, chain.end(),
                                                                            {}, &net::Certificate::not_after);
  if (authority == nullptr) return;
  // An operator such as CloudNativePG issues its CA with the leaf's lifetime, and renews both equally late.
  const auto lifetime = [](const net::Certificate& certificate) {
    return certificate.not_after - certificate.not_before;
  };
  const bool is_short_lived = lifetime(*authority) <= lifetime(chain.front()) + std::chrono::days(1);
  into.push_back({name, "authority", *authority, is_short_lived ? options_.renew_before : std::nullopt});
}

PlacedCertificate CertificateWatch::place_first(const std::string& name, std::string_view part) {
  PlacedCertificate out{name, part, source_of(name).served.chain.front(), options_.renew_before};
  const auto habit = habits_.values().find(habit_key(out.certificate));
  if (habit != habits_.values().end())
    out.habit = parse_uint64(habit->second).transform(&wire::bounded_time<std::chrono::seconds>);
  return out;
}

ProbeMaker with_certificates(const config::TlsOptions& tls, ProbeMaker make,
                             CertificateWatch::Options options) {
  if (!tls.enabled) return make;
  if (tls.renew_before) options.renew_before = tls.renew_before;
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
