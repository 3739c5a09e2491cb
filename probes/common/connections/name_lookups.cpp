#include "probes/common/connections/name_lookups.hpp"

#include <utility>

#include "daemon/core/model/fact_members.hpp"

namespace qw::probes {
namespace {

class NameLookupProbe final : public Probe {
 public:
  NameLookupProbe(std::unique_ptr<Probe> probe, net::Resolver& resolver)
      : probe_(std::move(probe)), resolver_(&resolver) {}

  Task<Result<Facts>> ask(Question question, SteadyTime deadline) override {
    const bool is_first_poll = question.about() == Look::About::members && question.only.empty();
    auto facts = co_await probe_->ask(std::move(question), deadline);
    if (!facts || !is_first_poll) co_return facts;
    for (const auto& responded : facts->responded) {
      if (resolver_->fails_to_refresh(host_of(responded.member)))
        facts->observations.push_back(
            {.member = responded.member, .step = Step::resolve, .outcome = Outcome::timed_out});
    }
    co_return facts;
  }

 private:
  std::unique_ptr<Probe> probe_;
  net::Resolver* resolver_;
};

}  // namespace

std::unique_ptr<Probe> with_name_lookups(std::unique_ptr<Probe> probe, const ProbeContext& context) {
  return std::make_unique<NameLookupProbe>(std::move(probe), context.net.resolver());
}

}  // namespace qw::probes
