#include "daemon/alerting/templates/go_format.hpp"

#include <fmt/format.h>

#include <chrono>
#include <cmath>
#include <format>

#include "daemon/alerting/promql/literals.hpp"

namespace qw::rules {
namespace {

using std::chrono::floor;

std::string print_labels(const Labels& labels) {
  std::string out = "map[";
  for (const auto& [name, value] : labels) {
    if (out.size() > 4) out += ' ';
    out += name + ':' + value;
  }
  return out + ']';
}

}  // namespace

std::string go_float(double value, char verb, int precision) {
  if (!std::isfinite(value)) return promql::print_value(value);
  if (verb == 'e')
    return precision < 0 ? promql::print_scientific(value) : std::format("{:.{}e}", value, precision);
  if (verb == 'f')
    return precision < 0 ? promql::print_decimal(value) : std::format("{:.{}f}", value, precision);
  return precision < 0 ? promql::print_value(value) : std::format("{:.{}g}", value, precision);
}

std::string go_time(const TemplateTime& time) {
  const auto at =
      std::chrono::sys_time<std::chrono::milliseconds>(std::chrono::milliseconds(time.milliseconds));
  const auto day = floor<std::chrono::days>(at);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(at - day);
  std::string out = fmt::format("{:04}-{:02}-{:02} {:02}:{:02}:{:02}", static_cast<int>(date.year()),
                                static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                                clock.hours().count(), clock.minutes().count(), clock.seconds().count());
  if (const auto rest = clock.subseconds().count(); rest != 0) {
    auto fraction = fmt::format(".{:03}", rest);
    while (fraction.ends_with('0')) fraction.pop_back();
    out += fraction;
  }
  return out + " +0000 UTC";
}

std::string go_duration(const TemplateDuration& duration) {
  const auto ns = duration.nanoseconds;
  if (ns == 0) return "0s";
  const std::string sign = ns < 0 ? "-" : "";
  const auto left = ns < 0 ? 0 - static_cast<std::uint64_t>(ns) : static_cast<std::uint64_t>(ns);
  const auto with_fraction = [](std::uint64_t amount, std::uint64_t unit) {
    auto out = std::to_string(amount / unit);
    if (amount % unit == 0) return out;
    auto fraction = std::to_string(unit + amount % unit).substr(1);
    while (fraction.ends_with('0')) fraction.pop_back();
    return out + '.' + fraction;
  };
  if (left < 1'000) return sign + std::to_string(left) + "ns";
  if (left < 1'000'000) return sign + with_fraction(left, 1'000) + "µs";
  if (left < 1'000'000'000) return sign + with_fraction(left, 1'000'000) + "ms";
  constexpr std::uint64_t kMinute = 60'000'000'000;
  std::string out = with_fraction(left % kMinute, 1'000'000'000) + "s";
  const auto minutes = left / kMinute;
  if (minutes > 0) out = std::to_string(minutes % 60) + "m" + out;
  if (minutes >= 60) out = std::to_string(minutes / 60) + "h" + out;
  return sign + out;
}

std::string go_print(const TemplateValue& value) {
  struct Printer {
    std::string operator()(const TemplateValue::Nil&) const { return "<nil>"; }
    std::string operator()(bool held) const { return held ? "true" : "false"; }
    std::string operator()(std::int64_t held) const { return std::to_string(held); }
    std::string operator()(double held) const { return go_float(held, 'g', -1); }
    std::string operator()(const std::string& held) const { return held; }
    std::string operator()(const std::shared_ptr<const Labels>& held) const { return print_labels(*held); }
    std::string operator()(const QuerySamplePtr& held) const {
      return "{" + print_labels(held->labels) + " " + go_float(held->value, 'g', -1) + "}";
    }
    /// Go prints addresses here, which say nothing.
    std::string operator()(const std::shared_ptr<const QuerySamples>& held) const {
      std::string out = "[";
      for (const auto& sample : *held) {
        if (out.size() > 1) out += ' ';
        out += operator()(sample);
      }
      return out + "]";
    }
    std::string operator()(const std::shared_ptr<const TemplateArguments>& held) const {
      std::string out = "map[";
      for (const auto& [name, of] : *held) {
        if (out.size() > 4) out += ' ';
        out += name + ':' + go_print(of);
      }
      return out + "]";
    }
    std::string operator()(const std::shared_ptr<const TemplateData>& held) const {
      return fmt::format("{{{} {} {} {}}}", print_labels(held->labels),
                         print_labels(held->external_labels ? *held->external_labels : Labels()),
                         held->external_url, go_float(held->value, 'g', -1));
    }
    std::string operator()(const TemplateTime& held) const { return go_time(held); }
    std::string operator()(const TemplateDuration& held) const { return go_duration(held); }
  };
  return std::visit(Printer(), value.value);
}

std::string go_print(std::span<const TemplateValue> values) {
  std::string out;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const bool spaced = i > 0 && !values[i].as<std::string>() && !values[i - 1].as<std::string>();
    if (spaced) out += ' ';
    out += go_print(values[i]);
  }
  return out;
}

std::string go_println(std::span<const TemplateValue> values) {
  std::string out;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (i > 0) out += ' ';
    out += go_print(values[i]);
  }
  return out + '\n';
}

}  // namespace qw::rules
