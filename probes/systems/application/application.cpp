// Measures which instances of an application say that they lead, whether a leader makes progress, and whether
// it holds its lock.
// Asks every instance itself for one path, and picks values out of its JSON or its metrics.
// Cannot see why a leader changed, nor what an instance does beside what it says.
#include <fmt/format.h>

#include "daemon/base/random.hpp"
#include "daemon/base/text.hpp"
#include "daemon/model/warnings.hpp"
#include "probes/common/certificates/certificate_watch.hpp"
#include "probes/common/members/member_metrics.hpp"
#include "probes/common/members/member_probe.hpp"
#include "probes/common/members/same_server.hpp"
#include "probes/common/readings.hpp"
#include "probes/systems/application/application_lock.hpp"

namespace qw::probes {
namespace {

using Part = ApplicationOptions::Part;

constexpr MetricFamily kActive{"quorumwatch_application_active", MetricType::gauge,
                               "1 if the instance is active, with `expect: all_active`. Taken from `leader` "
                               "if that is set; otherwise any response counts.",
                               "member"};
/// Of so many answers it is remembered who gave them.
constexpr std::size_t kInstancesKept = 8;

struct Said {
  std::vector<wire::Selection> parts;  ///< none: it is a standby that does not listen

  /// A value without a "*" holds for every scope.
  std::optional<std::string> value(Part part, std::string_view key = "") const {
    if (parts.empty()) return std::nullopt;
    auto found = parts[part].find(key);
    if (found == parts[part].end()) found = parts[part].find("");
    return found == parts[part].end() ? std::nullopt : std::optional(found->second);
  }
};

bool is_among(const std::optional<std::string>& value, const std::vector<std::string>& values) {
  return std::ranges::find(values, value) != values.end();
}

class Application final : public MemberProbe<HttpMember, Said> {
 public:
  Application(const ProbeContext& context, std::deque<HttpMember> members, const ApplicationOptions& options)
      : MemberProbe(context.clock, std::move(members)),
        options_(options),
        last_round_(context.last_round),
        same_(options.access) {
    if (options.lock && last_round_) lock_.emplace(*options.lock, options.access);
  }

  void inherit(Probe& before) override {
    auto* const other = dynamic_cast<Application*>(&before);
    if (!other) return;
    tenures_ = std::move(other->tenures_);
    if (lock_ && other->lock_) lock_->inherit(*other->lock_);
  }

 private:
  Task<Result<Answer<Said>>> query_member(HttpMember& member, bool is_confirmation,
                                          SteadyTime deadline) override {
    // The lock as it was before the claims: only so does it stand between two of them.
    if (lock_ && !is_confirmation) keeper_ = last_round_(options_.lock->target);
    // Only a new connection shows a load balancer.
    if (!options_.selectors[Part::instance].empty()) member.close();
    const auto sent = clock().steady();
    auto reply = co_await member.exchange(net::HttpRequest("GET", options_.path), deadline);
    if (!reply && options_.silent_standbys && reply.error().kind() == ErrorKind::refused)
      co_return Answer<Said>{member.name(), {sent, clock().steady()}, {}};
    if (!reply) co_return std::unexpected(reply.error());
    const auto refusal = member.refusal_in(*reply);
    const auto select = [selectors = options_.selectors](std::string_view body) {
      return wire::select_values(body, selectors);
    };
    auto parts = co_await member.read<std::vector<wire::Selection>>(std::move(reply->body), select);
    // Standbys answer 503 or 429 on purpose, and say in the body what they are.
    if (reply->status / 100 != 2 && (!parts || (*parts)[Part::leader].empty()))
      co_return std::unexpected(refusal);
    if (!parts) co_return std::unexpected(parts.error());
    member.cancel_backoff();
    Answer<Said> answer{member.name(), {reply->sent, reply->received}, {std::move(*parts)}};
    if (is_balanced(answer))
      co_return fail(ErrorKind::config,
                     "several instances respond at this address, so it is a Service or load balancer: list "
                     "each instance's own address");
    co_return answer;
  }

  /// An instance that is replaced does not come back after its successor.
  bool is_balanced(const Answer<Said>& answer) {
    const auto instance = answer.state.value(Part::instance);
    if (!instance) return false;
    auto& seen = instances_[answer.member];
    if (seen.size() == kInstancesKept) seen.erase(seen.begin());
    seen.push_back(*instance);
    std::set<std::string_view> different;
    for (std::size_t i = 0; i < seen.size(); ++i) {
      if (!different.insert(seen[i]).second && seen[i] != seen[i - 1]) return true;
    }
    return false;
  }

  Facts read(std::span<const Answer<Said>> answers) override {
    Facts facts;
    facts.traits = {.fencing = options_.fenced ? Fencing::fenced : Fencing::unfenced,
                    .settling = options_.settling,
                    .shared_epochs = true,
                    .failover_time = options_.failover_time,
                    .shows_causes = false,
                    .leader_reports_itself = true};
    for (const auto& answer : answers) {
      if (const auto instance = answer.state.value(Part::instance)) {
        same_.observe(answer.member, *instance);
        if (lock_) lock_->hear(answer.member, *instance);
      }
      options_.all_active ? add_activity(answer, facts) : add_claims(answer, facts);
    }
    for (const auto& answer : answers) add_serving(answer, facts);
    const auto says_nothing = [this](const Answer<Said>& one) {
      return claim_in(one.state, "") == Claim::unknown && one.state.parts[Part::leader].empty();
    };
    const auto& wanted = options_.selectors[Part::leader];
    if (!wanted.empty() && !answers.empty() && std::ranges::all_of(answers, says_nothing))
      facts.warnings.push_back(
          gap(GapPart::leadership, GapReason::missing,
              fmt::format("no response has a value for {}{}: check 'path' and 'leader', or set 'not_leader' "
                          "if instances omit the value while there is no leader",
                          wanted.pointer, wanted.metric)));
    return facts;
  }

  Claim claim_in(const Said& said, std::string_view key) const {
    if (said.parts.empty()) return Claim::not_leader;
    if (is_among(said.value(Part::not_leader, key), options_.not_leader_values)) return Claim::not_leader;
    const auto value = said.value(Part::leader, key);
    if (!value || !meets_only_if(said, key)) return Claim::unknown;
    return is_among(value, options_.leader_values) ? Claim::leader : Claim::not_leader;
  }

  bool meets_only_if(const Said& said, std::string_view key) const {
    return options_.selectors[Part::only_if].empty() ||
           is_among(said.value(Part::only_if, key), options_.only_if_values);
  }

  /// Why the instance is out of service for the scope under `key`; empty if it is in service.
  std::string find_fault(const Said& said, const std::string& key, const Facts& facts) const {
    const auto describe = [&](std::string_view option, Part part) {
      const auto& selector = options_.selectors[part];
      const auto value = said.value(part, key);
      return fmt::format("'{}' is not met: {}{} is {}", option, selector.pointer, selector.metric,
                         value ? "'" + sanitize(*value, 60) + "'" : "missing");
    };
    if (!meets_only_if(said, key)) return describe("only_if", Part::only_if);
    if (options_.selectors[Part::follower].empty() || claim_in(said, key) != Claim::not_leader ||
        is_among(said.value(Part::follower, key), options_.follower_values))
      return {};
    const auto scope = options_.selectors[Part::scope].empty() ? key : said.value(Part::scope, key);
    const bool has_leader = std::ranges::any_of(facts.claims, [&](const LeadershipClaim& claim) {
      return claim.claim == Claim::leader && claim.scope == scope;
    });
    return has_leader ? describe("follower", Part::follower) : "";
  }

  void add_serving(const Answer<Said>& answer, Facts& facts) const {
    const auto& said = answer.state;
    const auto& selectors = options_.selectors;
    if (said.parts.empty() || (selectors[Part::only_if].empty() && selectors[Part::follower].empty())) return;
    auto fault = selectors[Part::leader].stars() == 0 ? find_fault(said, "", facts) : "";
    for (const auto& [key, value] : said.parts[Part::leader]) {
      if (fault.empty()) fault = find_fault(said, key, facts);
    }
    Readings(facts).of("member", answer.member).add(kMemberServing, fault.empty(), fault);
  }

  void add_activity(const Answer<Said>& answer, Facts& facts) const {
    const auto claim = options_.selectors[Part::leader].empty() ? Claim::leader : claim_in(answer.state, "");
    if (claim != Claim::unknown)
      facts.readings.push_back({&kActive, {{"member", answer.member}}, claim == Claim::leader ? 1.0 : 0.0});
  }

  void add_claims(const Answer<Said>& answer, Facts& facts) const {
    if (options_.selectors[Part::leader].stars() == 0) return add_claim(answer, "", facts);
    if (answer.state.parts.empty()) return;
    for (const auto& [key, value] : answer.state.parts[Part::leader]) add_claim(answer, key, facts);
  }

  void add_claim(const Answer<Said>& answer, const std::string& key, Facts& facts) const {
    const auto& said = answer.state;
    const auto scope = options_.selectors[Part::scope].empty() ? key : said.value(Part::scope, key);
    if (!scope) return;
    LeadershipClaim claim;
    claim.member = answer.member;
    claim.asked = answer.asked;
    claim.scope = *scope;
    claim.votes = false;
    claim.claim = claim_in(said, key);
    claim.hears_leader = claim.claim == Claim::not_leader &&
                         is_among(said.value(Part::follower, key), options_.follower_values);
    // What others tell of these is old, or nothing.
    if (claim.claim == Claim::leader) {
      claim.tenure.epoch = said.value(Part::epoch, key).and_then(parse_uint64);
      claim.progress = said.value(Part::progress, key);
    }
    facts.claims.push_back(std::move(claim));
  }

  void finish(Facts& facts, bool is_confirmation) override {
    // Web frameworks cache their Date, and its whole seconds could never prove a clock right.
    facts.clocks.clear();
    // A confirmation probe covers one instance, so it cannot show whether another one is the leader.
    if (is_confirmation)
      std::erase_if(facts.readings, [](const Reading& one) { return one.family == &kMemberServing; });
    same_.join(facts);
    // Where no claim is unknown, a follower may hear from another follower.
    if (std::ranges::find(facts.claims, Claim::unknown, &LeadershipClaim::claim) == facts.claims.end()) {
      for (auto& claim : facts.claims) claim.hears_leader = false;
    }
    name_tenures(facts, is_confirmation);
    if (lock_ && !is_confirmation) lock_->add_claims(std::exchange(keeper_, nullptr).get(), facts);
  }

  /// Applications do not say which time in office it is. It is the same until the instance denies it, or
  /// until others lead while it is silent: it may have been restarted and elected again meanwhile.
  void name_tenures(Facts& facts, bool is_confirmation) {
    Tenures now;
    for (auto& claim : facts.claims) {
      auto& known = tenures_[claim.scope];
      auto& leaders = now[claim.scope];
      if (claim.claim == Claim::not_leader) known.erase(claim.member);
      if (claim.claim != Claim::leader) continue;
      auto& token = known[claim.member];
      if (token.empty()) token = random_name();
      leaders[claim.member] = claim.tenure.token = token;
    }
    if (is_confirmation || now.empty()) return;
    for (auto& [scope, leaders] : now) {
      if (leaders.empty()) leaders = std::move(tenures_[scope]);
    }
    tenures_ = std::move(now);
  }

  using Tenures = std::map<std::string, std::map<std::string, std::string>>;  ///< by scope and member
  ApplicationOptions options_;
  std::function<RoundPtr(const TargetId&)> last_round_;
  SameServer same_;
  std::optional<ApplicationLock> lock_;
  RoundPtr keeper_;
  Tenures tenures_;
  std::map<std::string, std::vector<std::string>> instances_;  ///< by member, the last one last
};

ProbeMaker read(config::Fields& fields) {
  const auto options = read_application_options(fields);
  const auto make = [options](const ProbeContext& context) -> Result<std::unique_ptr<Probe>> {
    auto members = HttpMember::make(context, options.access, options.token);
    if (!members) return std::unexpected(members.error());
    return std::make_unique<Application>(context, std::move(*members), options);
  };
  return with_certificates(options.access.tls, make);
}

constexpr const MetricFamily* kFamilies[]{&kActive, &kMemberServing};

constexpr KnownProgram kApplicationPrograms[] = {
    {.program = "vault",
     .listens_on = 8200,
     .probe_port = 8200,
     .advice = "Add the other nodes, `path` and `leader`. See `quorumwatch probes application`."},
};

}  // namespace

extern const ProbeKind kApplication;
const ProbeKind kApplication{
    .system = "application",
    .summary = "Any service whose instances report over HTTP whether they are the leader",
    .asks = "GET of one path on every instance. The response is JSON or Prometheus metrics.",
    .metrics = kFamilies,
    .read = read,
    .programs = kApplicationPrograms,
};

}  // namespace qw::probes
