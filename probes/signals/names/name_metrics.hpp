#pragma once
#include "daemon/core/model/metric.hpp"
#include "daemon/core/model/metric_names.hpp"

namespace qw::signals {

inline constexpr MetricFamily kDnsBehind{
    metric::kDnsBehindSeconds,
    MetricType::gauge,
    "How long the server is known to have returned a stale answer; 0 if the answer is correct. An answer is "
    "stale if it is not the leader's address, or shares no address with the authoritative servers that have "
    "the highest SOA serial (or, without authoritative servers, most resolvers).",
    "member name",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::replication,
     .severity = journal::Severity::warning,
     .what = "name_behind",
     .label = "name",
     .text = "DNS record is out of date"}};
inline constexpr MetricFamily kDnsTtl{
    "quorumwatch_dns_ttl_seconds", MetricType::gauge,
    "Highest TTL that any server recently returned for the address record, or for any record of the CNAME "
    "chain with `failover_changes: cname`. Clients may cache a stale address for this long.",
    "name"};
inline constexpr MetricFamily kDnsBudget{"quorumwatch_dns_failover_budget_seconds", MetricType::gauge,
                                         "The configured `failover_budget`.", "name"};
inline constexpr MetricFamily kDnsFailoverAge{
    "quorumwatch_dns_failover_age_seconds", MetricType::gauge,
    "Time since the leader of the target in `follows` changed. Absent until a change is observed.", "name"};
inline constexpr MetricFamily kDnsAnswers{"quorumwatch_dns_different_answers", MetricType::gauge,
                                          "Number of distinct address sets that the resolvers return.",
                                          "name"};
inline constexpr MetricFamily kDnsStale{
    metric::kDnsStaleAnswersTotal,
    MetricType::counter,
    "Stale answers with a TTL of 0, which a cache returns after the record has expired.",
    "member name",
    {.when = journal::FaultWhen::rises,
     .kind = journal::Kind::replication,
     .severity = journal::Severity::warning,
     .what = "stale_answer",
     .label = "name",
     .text = "DNS server returned a stale answer after its TTL expired"}};
inline constexpr MetricFamily kDnsMissing{
    metric::kDnsNameMissing,
    MetricType::gauge,
    "1 if no resolver returns an address for the name. Absent if no server of the target responds.",
    "name",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::target,
     .severity = journal::Severity::critical,
     .alert = "QuorumwatchDnsNameMissing",
     .what = "name_missing",
     .label = "name",
     .text = "DNS name does not resolve"}};
inline constexpr MetricFamily kDnsConflict{
    "quorumwatch_dns_authoritative_conflict",
    MetricType::gauge,
    "1 if two authoritative servers return answers that have nothing in common. Absent if fewer than two "
    "respond.",
    "name",
    {.when = journal::FaultWhen::not_zero,
     .kind = journal::Kind::replication,
     .severity = journal::Severity::warning,
     .alert = "QuorumwatchDnsServersDisagree",
     .what = "name_conflict",
     .label = "name",
     .text = "authoritative servers disagree"}};

inline constexpr const MetricFamily* kNameFamilies[] = {&kDnsBehind,   &kDnsTtl,        &kDnsBudget,
                                                        &kDnsAnswers,  &kDnsStale,      &kDnsMissing,
                                                        &kDnsConflict, &kDnsFailoverAge};

}  // namespace qw::signals
