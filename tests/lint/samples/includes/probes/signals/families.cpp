constexpr MetricFamily kShared{metric::kLeaders};
constexpr MetricFamily kRepeated{"quorumwatch_leaders"};  // BAD
constexpr MetricFamily kOwn{"quorumwatch_own", gauge, "Unlike quorumwatch_leaders, only this file names it."};
