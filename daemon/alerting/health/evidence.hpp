#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/core/model/leaders.hpp"
#include "daemon/core/model/replicas.hpp"

/// The measurements that a problem's JournalEntry quotes.
namespace qw::journal {

inline constexpr std::size_t kMaxText = 1000;

using Evidence = std::vector<std::pair<std::string, std::string>>;

/// "12", "0.25": as short as it is exact enough for a person.
std::string print_number(double value);
/// `family{label="value"}`, to name one series in evidence.
std::string series_name(std::string_view family, std::string_view label, std::string_view value);
/// Adds the pair where the value is known.
void add_evidence(Evidence& evidence, std::string_view name, const std::optional<double>& value);
Evidence evidence_of_leaders(const LeadershipRow& row);
Evidence evidence_of_replica(const ReplicaRow& row);
Evidence evidence_of_split(const LeadershipRow& row);
/// ", for at least 2s and at most 3s; 4kB were written only to the old leader". Empty without an overlap.
std::string describe_overlap(const LeadershipRow& row);
/// "for about 12 seconds". Empty unless the start of the overlap was observed.
std::string describe_length_of_overlap(const LeadershipRow& row);
/// "a, b and c"
std::string join_names(std::vector<std::string> names);

}  // namespace qw::journal
