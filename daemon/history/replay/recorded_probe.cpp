#include "daemon/history/replay/recorded_probe.hpp"

#include "daemon/history/recording/reader.hpp"

namespace qw::replay {

Task<Result<Facts>> RecordedProbe::ask(probes::Question question, SteadyTime /*deadline*/) {
  const auto& looks = round_->looks;
  if (looks.empty()) co_return fail(ErrorKind::internal, round_->reason);
  const auto member = question.only.empty() ? std::string() : question.only.front();
  for (auto i = next_; i < looks.size(); ++i) {
    if (looks[i].about != question.about() || looks[i].member != member) continue;
    next_ = i + 1;
    clock_.advance(next_ == looks.size() ? round_->finished : looks[i].ended);
    co_return recording::take_poll(*round_, i);
  }
  co_return fail(ErrorKind::internal, "the recording does not contain this probe");
}

}  // namespace qw::replay
