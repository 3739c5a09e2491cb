#pragma once
#include <functional>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "daemon/alerting/rules/rule_group.hpp"

namespace qw::rules {

/// The labels of the alert that a rule raises for `source`.
Labels alert_labels(const Rule& rule, const Labels& source,
                    const std::function<std::string(const Template&)>& expanded);
/// Sets the annotation `host` of an alert about the daemon's own machine. With the same configuration on
/// every machine, nothing else shows which of them it is about.
void name_own_machine(std::string_view machine, std::string_view alert, const Labels& labels,
                      Labels& annotations);

/// Expands the templates of one alerting rule in one evaluation. The labels identify the alerts, and come
/// first. The annotations follow in batches, and the caller may stop after any batch without losing an alert.
class AlertTexts {
 public:
  /// A rule with up to this many alerts refreshes all annotations in every evaluation.
  static constexpr std::size_t kFewAlerts = 100;
  enum class Refresh : std::uint8_t { all, in_rotation };

  AlertTexts(const ActiveGroup& group, std::size_t rule, Refresh refresh = Refresh::in_rotation);

  /// Expands the labels, and selects the alerts that need new annotations. It can be repeated.
  void identify(const promql::Vector& result, const promql::Source& source, const promql::Options& options);
  /// The number of alerts that still need new annotations.
  std::size_t remaining() const { return due_.size() - done_; }
  /// Expands the annotations of the next alerts. It can be repeated with a more complete source. Returns
  /// false if `options.expired` has ended it.
  bool expand_batch(std::size_t size, const promql::Source& source, const promql::Options& options);
  void accept_batch();
  /// The remaining alerts keep their annotations. New ones get those that need no query.
  ActiveGroup::Prepared finish(const promql::Source& source, const DataHealth& health);

  /// All steps, for a caller without a deadline.
  ActiveGroup::Prepared run(const promql::Vector& result, const promql::Source& source,
                            const DataHealth& health);

 private:
  class Expander;
  enum class Urgency : std::uint8_t { firing, pending, refresh, none };
  struct Due {
    Urgency urgency;
    std::size_t candidate;
    bool is_new;
  };
  struct Expanded {
    Labels annotations;
    std::size_t failures = 0;
  };
  Urgency urgency_of(const AlertStates::Entry* old, double value, std::size_t alerts) const;

  const ActiveGroup* group_;
  std::size_t number_;
  const Rule* rule_;
  Refresh refresh_;
  std::vector<AlertStates::Candidate> candidates_;
  std::vector<Due> due_;  ///< the most urgent first
  std::size_t done_ = 0, failures_ = 0;
  std::vector<Expanded> batch_;
  std::unordered_map<std::string, std::shared_ptr<const promql::Expr>> parsed_;  ///< the batch's queries
};

}  // namespace qw::rules
