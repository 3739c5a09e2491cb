#pragma once
#include <string>
#include <string_view>
#include "daemon/alerting/evaluation/rule_service.hpp"
#include "daemon/core/async/slots.hpp"
#include "daemon/history/changes/problem_list.hpp"
#include "daemon/web/api/query_api.hpp"
#include "daemon/web/pages/alert_view.hpp"
#include "daemon/web/server/explain_request.hpp"

namespace qw::exporting {

/// Serves the HTTP requests about rules and alerts.
class AlertHandlers {
 public:
  AlertHandlers(RuleService& service, const Clock& clock, async::WorkerPool& pool,
                rules::SuppressionOf suppression)
      : service_(&service), clock_(&clock), pool_(&pool), suppression_(std::move(suppression)) {}

  /// /api/v1/rules and /api/v1/alerts, in Prometheus' format.
  Task<net::ServerReply> all_rules(std::string query) const;
  Task<net::ServerReply> active_alerts() const;
  /// Why an alert fires or not: /api/v1/explain, and the same as a page at /alert/NAME.
  Task<net::ServerReply> explain(std::string query);
  Task<net::ServerReply> alert_page(std::string alert, journal::ProblemList problems);
  /// /graph: where the links of Prometheus' templates lead.
  net::ServerReply graph(std::string_view query) const;
  /// For the status page; `name`: of the alerts that are wanted, empty for all.
  status::AlertViews alerts(std::string_view name = "", const status::DeliveryOf& delivery = nullptr) const;

 private:
  Task<Result<std::string>> explanation(std::string alert, ExplainSubject subject);
  Task<Result<std::string>> consumer_explanation(ExplainSubject subject, bool lists_problems);
  /// Users may leave out the prefix of the shipped alerts.
  std::string full_name(const std::string& alert) const;
  bool is_disabled(std::string_view alert) const;
  std::string unknown_alert_text(std::string_view alert) const;

  RuleService* service_;
  const Clock* clock_;
  async::WorkerPool* pool_;
  rules::SuppressionOf suppression_;
  std::shared_ptr<async::Slots> explaining_ = std::make_shared<async::Slots>(1);
};

/// The settings with which queries return the same results as the rules.
QuerySettings query_settings(const RuleService& service);

}  // namespace qw::exporting
