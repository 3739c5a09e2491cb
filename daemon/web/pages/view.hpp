#pragma once
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "daemon/alerting/causes/cause.hpp"
#include "daemon/core/base/time.hpp"
#include "daemon/core/model/machines.hpp"
#include "daemon/core/series/store.hpp"
#include "daemon/history/journal/incident_record.hpp"
#include "daemon/peers/placement/placement.hpp"
#include "daemon/web/pages/alert_view.hpp"

namespace qw::status {

struct History;  // history.hpp
struct Week;     // week.hpp

/// What a sparkline shows: the last values of one series, in order of time.
using Trend = std::vector<store::Point>;
using Trends = std::unordered_map<SeriesPtr, Trend, SameSeries, SameSeries>;
using EventsPtr = std::shared_ptr<const std::vector<journal::Event>>;

/// All that a page is made of, taken at one instant; nothing in it changes while a worker reads it.
struct View {
  store::SnapshotPtr snapshot;
  AlertViews alerts;
  journal::ProblemList problems;   ///< completed by list_alerts()
  EventsPtr events;                ///< in order of time; null: there is no journal
  placement::Standings placement;  ///< of targets that one daemon at a time asks
  Trends trends;
  WallTime wall;
  SteadyTime now;
  causes::Causes causes = {};                        ///< the current ones
  std::shared_ptr<const History> history = nullptr;  ///< null until the first sample
  std::shared_ptr<const Week> week = nullptr;
  journal::OpenIncidents incidents = std::make_shared<const std::vector<journal::IncidentRecord>>();
  std::string_view delivery_note = {};  ///< a literal that says why alerts are not delivered
  std::string heartbeat_note = {};      ///< says from which Alertmanagers the watchdog is withheld
  std::string alertmanager_url = {};    ///< of the Alertmanager that responded last
  /// Sentences about files that are not in effect, such as after a failed reload.
  std::vector<std::string> configuration_warnings = {};
  MachinesPtr machines = std::make_shared<const Machines>();
};

}  // namespace qw::status
