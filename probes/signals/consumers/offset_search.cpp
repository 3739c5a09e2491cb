#include "probes/signals/consumers/offset_search.hpp"

#include <algorithm>
#include <cmath>

namespace qw::signals {
namespace {

using std::chrono::milliseconds;

// Systems stamp messages in milliseconds.
constexpr Nanoseconds kResolution = milliseconds(1);
constexpr Nanoseconds kFloor = milliseconds(500);
// A clock that is ahead by more is no clock that is ahead: single stamps from the future must not widen the
// error of all others. Messages that were kept back, or copied with their stamps, can be old.
constexpr Nanoseconds kMostLate = std::chrono::seconds(10);
constexpr Nanoseconds kMostEarly = std::chrono::hours(24);
// Stamped no longer ago, a message has come no earlier: so far stamps are those of arrival.
constexpr Nanoseconds kFresh = std::chrono::minutes(1);
constexpr Nanoseconds kFineStamp = std::chrono::minutes(10);

WallTime whole_milliseconds(WallTime t) {
  return std::chrono::floor<milliseconds>(t);
}

}  // namespace

void OffsetTruths::add(const OffsetAt& answer, std::uint64_t end, std::uint32_t look) {
  const auto at = answer.question.at;
  const auto offset = answer.offset.value_or(end);
  // Where no message is that young, the next one may still be stamped before it.
  const auto timestamp = answer.timestamp.value_or(answer.offset ? at : WallTime::min());
  const auto lately = answer.asked_wall - kFresh;
  fresh_ |= answer.offset && answer.timestamp && *answer.timestamp >= lately;
  if (!fresh_ && at >= lately) stale_ = answer.asked_wall;
  if (at <= kBeforeAll) {
    oldest_ = offset;
    if (!answer.offset) return;
  }
  const auto place = std::ranges::lower_bound(truths_, std::pair(offset, at), {},
                                              [](const Truth& t) { return std::pair(t.offset, t.at); });
  if (place != truths_.end() && place->offset == offset && place->at == at) {
    *place = {.offset = offset, .at = at, .timestamp = timestamp, .used = look};
    return;
  }
  truths_.insert(place, {.offset = offset, .at = at, .timestamp = timestamp, .used = look});
  if (truths_.size() > kMostTruths) truths_.erase(std::ranges::min_element(truths_, {}, &Truth::used));
}

OffsetTruths::Bracket OffsetTruths::bracket(std::uint64_t offset, WallTime latest, std::uint32_t look) {
  Bracket found;
  Truth* lower = nullptr;
  Truth* searched = nullptr;
  Truth* upper = nullptr;
  for (auto& truth : truths_) {
    if (truth.offset > offset) {
      if (truth.at > kBeforeAll && (!found.until || truth.at < *found.until)) {
        found.until = truth.at;
        upper = &truth;
      }
      continue;
    }
    const bool believed = truth.timestamp <= latest;
    if (believed && truth.timestamp > WallTime::min() && (!found.from || truth.timestamp > *found.from)) {
      found.from = truth.timestamp;
      lower = &truth;
    }
    const auto beyond = believed ? std::max(truth.timestamp, truth.at) : truth.at;
    if (!found.searched || beyond > *found.searched) {
      found.searched = beyond;
      searched = &truth;
    }
    // It is the message itself, and all before it are stamped before it.
    if (believed && truth.offset == offset && truth.timestamp > WallTime::min()) {
      const auto after = truth.timestamp + kResolution;
      if (!found.until || after < *found.until) {
        found.until = after;
        upper = &truth;
      }
    }
  }
  for (auto* truth : {lower, searched, upper}) {
    if (truth) truth->used = look;
  }
  return found;
}

void OffsetTruths::compare(const EndHistory& history, const OffsetAt& answer, const ClockTie& tie) {
  if (!answer.offset || !answer.timestamp) return;
  const auto passed = history.passed(*answer.offset);
  if (!passed) return;
  const auto stamped = *answer.timestamp;
  const auto before = tie.wall(passed->before);
  if (stamped > before && stamped <= before + kMostLate)
    late_ = std::max(late_, Nanoseconds(stamped - before));
  if (!passed->after) return;
  const auto after = tie.wall(*passed->after);
  if (stamped < after) early_ = std::max(early_, std::min(kMostEarly, Nanoseconds(after - stamped)));
}

void OffsetTruths::truncate(std::uint64_t end) {
  std::erase_if(truths_, [end](const Truth& truth) { return truth.offset >= end; });
}

Nanoseconds tolerance(Nanoseconds age) {
  return std::max(kFloor, age / 25);
}

namespace {

/// Retention goes by stamps to the minute, however old they are.
Nanoseconds wanted_width(Nanoseconds age, bool by_stamp) {
  return by_stamp ? std::min(kFineStamp, 2 * tolerance(age)) : 2 * tolerance(age);
}

}  // namespace

std::optional<Dated> date(const LogTimes& log, std::uint64_t offset, SteadyTime now, std::uint32_t look,
                          std::size_t* near) {
  const auto passed = log.history.passed(offset, near);
  if (!passed) return std::nullopt;
  Dated dated{.earliest = passed->after.value_or(SteadyTime::min()),
              .latest = passed->before,
              .about = passed->about,
              .by = passed->after ? DatedBy::history : DatedBy::at_least};
  const auto& [history, truths, tie, producers_stamp] = log;
  if (!truths || !tie) return dated;
  const auto stamps = truths->bracket(offset, tie->wall(passed->before) + truths->late(), look);
  const auto from = stamps.from ? tie->steady(*stamps.from) - truths->late() : SteadyTime::min();
  auto until = stamps.until ? tie->steady(*stamps.until) + truths->early() : SteadyTime::max();
  const bool may_be_old = log.stamps_may_be_old();
  if (may_be_old) {
    if (stamps.from && stamps.until && until - from <= wanted_width(now - from, true)) dated.stamped = from;
    until = SteadyTime::max();
  }
  // Stamps that contradict what we saw ourselves are not believed.
  if (from > dated.latest || until < dated.earliest || until < from) return dated;
  const bool narrowed = from > dated.earliest || until < dated.latest;
  dated.earliest = std::max(dated.earliest, from);
  dated.latest = std::min(dated.latest, until);
  if (dated.earliest == SteadyTime::min()) return dated.about = dated.latest, dated;
  const bool narrow = dated.latest - dated.earliest <= 2 * tolerance(now - dated.latest);
  // It was there at our first look, and has an old stamp: that may be all that there is to know.
  if (narrowed && (narrow || passed->after || !may_be_old)) dated.by = DatedBy::bisection;
  if (narrowed && narrow) {
    dated.about = dated.earliest + (dated.latest - dated.earliest) / 2;  // so the error is half of it at most
  } else if (passed->after) {
    dated.about = std::clamp(dated.about, dated.earliest, dated.latest);
  } else {
    dated.about = dated.latest;  // the search is not at its end: what is sure
  }
  return dated;
}

std::optional<WallTime> next_question(const LogTimes& log, std::uint64_t offset, SteadyTime now,
                                      std::uint32_t look) {
  const auto& [history, truths, tie, producers_stamp] = log;
  const auto passed = history.passed(offset);
  if (!passed) return std::nullopt;
  const bool may_be_old = log.stamps_may_be_old();
  if (may_be_old && truths && tie) {
    const auto wall = tie->wall(now);
    if (!truths->stale() || wall - *truths->stale() >= kFresh)
      return whole_milliseconds(wall - kFresh * 3 / 4);
  }
  // When an old stamp was made, our own history does not say.
  const auto after = may_be_old ? std::nullopt : passed->after;
  if (after && passed->before - *after <= 2 * tolerance(now - passed->before)) return std::nullopt;
  // Stamps that are further off than our own looks are apart tell nothing new.
  if (after && truths && (truths->early() + truths->late()) * 2 > passed->before - *after)
    return std::nullopt;
  const bool knows_oldest = truths && truths->oldest();
  if (!tie) return knows_oldest ? std::nullopt : std::optional(kBeforeAll);

  auto until = tie->wall(passed->before);
  std::optional<WallTime> from;
  if (after) from = tie->wall(*after);
  if (truths) {
    const auto stamps = truths->bracket(offset, until + truths->late(), look);
    if (stamps.until) until = std::min(until, *stamps.until);
    if (stamps.searched) from = std::max(from, stamps.searched);
  }
  if (!from) return knows_oldest ? std::nullopt : std::optional(kBeforeAll);

  // Each answer should halve the error in proportion to the age: days are as near as minutes then.
  const auto youngest = std::max(kFloor, Nanoseconds(tie->wall(now) - until));
  const auto eldest = Nanoseconds(tie->wall(now) - *from);
  if (until - *from <= wanted_width(youngest, may_be_old)) return std::nullopt;
  auto age = youngest + (eldest - youngest) / 2;
  if (eldest > 2 * youngest) {
    age = Nanoseconds(static_cast<Nanoseconds::rep>(std::sqrt(static_cast<double>(youngest.count())) *
                                                    std::sqrt(static_cast<double>(eldest.count()))));
  }
  const auto at = whole_milliseconds(tie->wall(now) - age);
  if (at <= *from || at >= until) return std::nullopt;
  return at;
}

}  // namespace qw::signals
