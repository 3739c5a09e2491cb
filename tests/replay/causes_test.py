#!/usr/bin/env tests/python
"""One fault, one page: the recordings of tests/support/multi_host, replayed through the built-in rules."""

import datetime
import gzip
import json
import pathlib
import re
import subprocess
import tempfile
import unittest

from support.conformance import cell
from support.multi_host import recordings
from support.multi_host.estate import LAYOUTS, configuration, write_configuration
from support.multi_host.faults import FAULTS, differences, name_of, wrong_wording
from support.paths import DAEMON, ROOT

ALERT_ROW = re.compile(r"^  (Quorumwatch\w+)((?: \w+=\S+)*) +(?:[a-z]+ (\w+) +)?(\d{4}-\S+)", re.M)
CAUSE_ROW = re.compile(r"^  [a-z_]+ +\d{4}-\S+ +\S+ +(.+)", re.M)


def replay(fault, host, **changes):
    return replay_with(
        configuration(recordings.ADDRESS, host, FAULTS[fault].setup) | changes, recordings.load(fault, host)
    )


def replay_with(settings, recorded):
    with tempfile.TemporaryDirectory() as folder:
        config, recording = pathlib.Path(folder, "quorumwatch.yml"), pathlib.Path(folder, "rec")
        write_configuration(config, settings)
        recording.write_bytes(recorded)
        return subprocess.run(
            [DAEMON, "replay", f"--config.file={config}", recording], stdout=subprocess.PIPE, text=True, check=True
        ).stdout


def alerts_in(output):
    """The labels of each time that an alert fired."""
    return [
        {"alertname": name, "target": target, **dict(pair.split("=", 1) for pair in labels.split())}
        for name, labels, target, _ in ALERT_ROW.findall(output)
    ]


def names_in(output):
    return [name_of(labels) for labels in alerts_in(output) if name_of(labels)]


class Causes(unittest.TestCase):
    def test_each_fault_has_exactly_its_alerts_and_its_cause(self):
        for name, fault in FAULTS.items():
            for layout, (hosts, _) in LAYOUTS.items():
                with self.subTest(fault=name, layout=layout):
                    outputs = [replay(name, host) for host in hosts]
                    # Alertmanager merges equal alerts of several daemons.
                    distinct = {
                        json.dumps(labels, sort_keys=True): name_of(labels)
                        for output in outputs
                        for labels in alerts_in(output)
                    }
                    # Replay prints no annotations, so only tests/deep/multi_host checks the text of alerts.
                    causes = [summary for output in outputs for summary in CAUSE_ROW.findall(output)]
                    self.assertEqual(
                        differences(fault, layout, distinct.values()) + wrong_wording(fault, layout, causes),
                        [],
                        "\n".join(outputs),
                    )

    def test_large_packets_that_are_lost_between_two_sites_are_one_fault(self):
        """Five daemons ran with the chart's defaults. Neither site could fetch the other's observations."""
        for host in ("node-1", "node-4"):
            with self.subTest(host=host):
                recorded = recordings.load("mtu", host, pathlib.Path(ROOT, "tests/replay/two_sites"))
                output = replay_with({"targets": []}, recorded)
                self.assertEqual(
                    [(labels["alertname"], labels.get("kind")) for labels in alerts_in(output)],
                    [("QuorumwatchLinkFault", "several_paths")],
                    output,
                )
                self.assertEqual(
                    CAUSE_ROW.findall(output),
                    [
                        "The network drops large packets (an MTU black hole) between (node-1, node-2, node-3) and "
                        "(node-4, node-5)."
                    ],
                )

    def test_no_healthy_cluster_of_the_conformance_suite_has_a_cause(self):
        healthy = [
            (column.name, scenario)
            for column in cell.RECORDINGS.iterdir()
            for scenario in ("idle", "load")
            if cell.path(column.name, scenario).exists()
        ]
        self.assertGreater(len(healthy), 10)
        for column, scenario in healthy:
            with self.subTest(column=column, scenario=scenario):
                self.assertNotRegex(
                    replay_with({"targets": []}, cell.load(column, scenario).watched.encode()), r"\n  CAUSE "
                )

    def test_disabling_the_alert_of_a_cause_loses_no_page(self):
        for change in ({"enabled": False}, {"labels": {"severity": "warning"}}, {"for": "1h"}):
            for fault, alert, pages in (
                ("monitor-cut-off", "MonitorIsolated", {"TargetDown control", "TargetDown orders"}),
                ("lossy-host", "LinkFault", {"HeavyPacketLoss mesh"}),
                ("password", "ProbingBlocked", {"TargetDown sessions", "TargetDown orders"}),
                ("clock", "HostClockSkewed", {"ClockSkewed sessions", "ClocksApart ntp"}),
            ):
                with self.subTest(alert=alert, change=change):
                    overrides = {"HeavyPacketLoss": {"labels": {"severity": "critical"}}, alert: change}
                    self.assertLessEqual(pages, set(names_in(replay(fault, "monitor", rules={"overrides": overrides}))))

    def test_each_affected_team_gets_the_alert(self):
        targets = configuration(recordings.ADDRESS, "monitor")["targets"]
        for target in targets:
            target["labels"] = {"team": "data" if target["system"] in ("redis", "postgres") else "platform"}
        alerts = alerts_in(replay("power-loss", "monitor", targets=targets))
        self.assertEqual(
            sorted(alert["team"] for alert in alerts if alert["alertname"] == "QuorumwatchHostUnreachable"),
            ["data", "platform"],
        )


class CampaignRuns(unittest.TestCase):
    """The recordings of runs of tests/deep/campaign that showed a fault, by seed."""

    def replay(self, seed, host):
        hosts = {f"node-{number}": [f"10.0.0.{number}"] for number in range(1, 6)}
        return replay_with(
            {"targets": [], "hosts": hosts},
            recordings.load(seed, host, pathlib.Path(ROOT, "tests/replay/campaign")),
        )

    def test_a_host_that_keeps_restarting_is_not_also_reported_for_its_servers(self):
        # A KRaft controller lags for some seconds before the third episode.
        output = self.replay(207, "monitor")
        self.assertEqual(set(names_in(output)) - {"ReplicationLag events"}, {"HostUnreachable node-1"})
        self.assertNotRegex(output, "HostUnreachable .* ongoing")

    def test_a_wrong_password_for_one_cluster_is_one_alert_with_a_cause(self):
        output = self.replay(217, "node-1")
        self.assertEqual(names_in(output), ["TargetDown orders"])
        self.assertEqual(
            CAUSE_ROW.findall(output),
            ["Several members respond, but reject the login or the TLS handshake of quorumwatch."],
        )

    def test_a_member_that_hangs_again_and_again_is_reported_as_soon_as_a_dead_one(self):
        # Fewer than 25% of the probes fail in 311. In 319, they exceed that share only after 4 minutes.
        for seed, host, target in ((311, "node-1", "sessions"), (319, "monitor", "bus")):
            with self.subTest(seed=seed):
                output = self.replay(seed, host)
                self.assertEqual(names_in(output), [f"MemberUnanswered {target}"])
                first_failure = re.search(r"(\S+Z) +(?:\S+Z|ongoing) +\S+: probe failed", output)[1]
                delay = datetime.datetime.fromisoformat(ALERT_ROW.search(output)[4]) - datetime.datetime.fromisoformat(
                    first_failure
                )
                self.assertLess(delay, datetime.timedelta(minutes=6))

    def test_a_missed_episode_does_not_interrupt_the_alert_for_a_flapping_link(self):
        output = self.replay(402, "node-2")
        # Each time, a partition acknowledges no writes until the broker leaves the ISR. These failures add up.
        self.assertEqual(names_in(output), ["HostUnreachable node-1", "WritesFailing events"])
        self.assertRegex(output, r"QuorumwatchHostUnreachable +1 time")

    def test_a_daemon_is_isolated_although_a_member_on_its_host_replicates_over_another_network(self):
        self.assertEqual(names_in(self.replay(427, "node-1")), ["MonitorIsolated node-1"])

    def test_a_daemon_that_becomes_isolated_stops_blaming_the_last_host_that_it_lost(self):
        names = names_in(self.replay(1217, "node-1"))
        self.assertIn("MonitorIsolated node-1", names)
        self.assertNotIn("HostUnreachable node-3", names)
        self.assertFalse({"QuorumLost catalog", "TargetDown mesh"} & set(names))

    def test_a_leader_that_other_daemons_reach_does_not_page_before_its_path_is_diagnosed(self):
        # The path drops large packets. A page would be due before any peer has fetched the failure.
        self.assertEqual(names_in(self.replay(8118, "node-3")), ["LinkFault node-1/node-3"])

    def test_a_slow_path_that_a_single_daemon_cannot_measure_is_reported_as_slow_service(self):
        self.assertEqual(names_in(self.replay(212, "monitor")), ["ServiceSlow control"])

    def test_rapid_elections_are_not_reported_again_after_they_have_ended(self):
        self.assertNotRegex(self.replay(501, "node-4"), "UnplannedElections .* ongoing")

    def test_a_cluster_that_regains_its_quorum_only_for_moments_pages_once(self):
        # Clients were not served from 10:10:00 to 10:15:04.
        output = self.replay(522, "monitor")
        (page,) = re.findall(r"Quorumwatch(?:WritesFailing|QuorumLost|NoLeader) .* \S+T(\S+)Z +\S+T(\S+)Z", output)
        self.assertTrue("10:10:10" < page[0] < "10:11:05" and "10:15:00" < page[1] < "10:15:45", page)

    def test_a_member_whose_disk_hangs_again_and_again_is_reported(self):
        self.assertEqual(names_in(self.replay(702, "node-1")), ["ReadsFailing control"])


class Thinning(unittest.TestCase):
    def test_every_observation_is_kept_with_its_times_rounded_inwards(self):
        recorded = b"observation subject=10.9.8.1:5432 since=-1250000000 at=199999999\nobservation subject=10.9.8.1:5432 since=1 at=-1\n"
        with tempfile.TemporaryDirectory() as folder:
            recordings.save("fault", {"monitor": gzip.compress(recorded * 5)}, {"node-1": "10.9.8.1"}, folder)
            self.assertEqual(
                recordings.load("fault", "monitor", folder).splitlines(),
                [
                    b"observation subject=10.0.0.1:5432 since=-1200000000 at=100000000",
                    b"observation subject=10.0.0.1:5432 since=100000000 at=-100000000",
                ]
                * 5,
            )


if __name__ == "__main__":
    unittest.main(verbosity=2)
