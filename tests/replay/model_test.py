#!/usr/bin/env tests/python
"""Checks the simulator's model against recordings of real servers, and runs the scenarios of past faults."""

import re
import subprocess
import unittest
from pathlib import Path

from support.conformance import cell, replaying, scenarios
from support.paths import BUILD, ROOT

# What each column of tests/support/conformance does to its cluster.
FAULTS = {
    "etcd.outage": ["crash part=0", "crash part=1"],
    "etcd.partition": ["partitioned of=0"],
    "etcd.hung": ["hang part=2"],
    "kafka.outage": ["crash part=0", "crash part=1"],
    "kafka.killed": ["crash part=2"],
    "postgres.outage": ["crash part=0"],
    "postgres.partition": ["partitioned of=0", "promotion"],
    "postgres.password": ["wrong_password"],
    "postgres.disk_full_checked": ["disk_full"],
    "postgres.hung": ["hang part=2"],
    "redis.outage": ["crash part=0", "sentinel_crash part=0", "sentinel_crash part=1"],
    "redis.partition": ["partitioned of=0"],
    "redis.password": ["wrong_password"],
    "redis.rolling_restart": ["rolling_restart"],
}
# Later, lag pages depend on whether the recording's client kept writing.
SECONDS = 300


def recorded_pages(system, name):
    recorded = cell.load(system, name)
    replayed = replaying.in_simulated_time(recorded, recorded.watched, scenarios.SCENARIOS[name].slowdown)
    end = replayed.time_of(recorded.broken) + SECONDS
    return {alert.name for alert in replayed.alerts if alert.severity == "critical" and alert.start < end}


def simulate(scenario):
    done = subprocess.run([f"{BUILD}/tests/simulate", scenario], capture_output=True, text=True, check=False)
    if done.returncode not in (0, 1):
        raise AssertionError(done.stderr)
    return done.stdout


def simulated_pages(system, name, faults):
    lines = [f"{system} hosts=0,1,2 write_check={name.endswith('_checked'):d}"]
    lines += [f"{fault} at=60 for={SECONDS}" for fault in faults]
    return set(re.findall(r"(?m)^ *\d+  page +(\w+)", simulate(";".join(lines))))


def scenarios_in(file):
    return re.findall(r"(?m)^\w.*", Path(ROOT, "tests/simulator", file).read_text(encoding="utf-8"))


class Model(unittest.TestCase):
    def test_raises_the_pages_of_real_servers(self):
        for recording, faults in FAULTS.items():
            with self.subTest(recording):
                system, name = recording.split(".")
                self.assertEqual(simulated_pages(system, name, faults), recorded_pages(system, name))

    def check_scenarios(self, file, expected):
        for scenario in scenarios_in(file):
            with self.subTest(scenario):
                timeline = simulate(scenario)
                self.assertRegex(timeline, rf"\d  {expected} ")
                self.assertNotIn("FAILED", timeline)

    def test_past_faults_of_paging_stay_fixed(self):
        self.check_scenarios("regressions.txt", "page")

    def test_past_false_pages_stay_fixed(self):
        """The checker fails a page without a reason."""
        self.check_scenarios("false_pages.txt", "truth")

    def test_past_faults_of_the_status_stay_fixed(self):
        self.check_scenarios("only_warnings.txt", "ticket")

    def test_routine_work_notifies_nobody(self):
        for scenario in scenarios_in("quiet.txt"):
            with self.subTest(scenario):
                timeline = simulate(scenario)
                self.assertTrue(timeline.startswith("daemons "), timeline)
                self.assertNotRegex(timeline, r"\d  (page|ticket|unsent) |FAILED")

    def test_the_views_agree_with_a_lowered_severity_and_with_one_member_down(self):
        faults = "consumer_stopped at=60 for=400; crash part=2 at=60 for=400"
        timeline = simulate(f"lowered alert=ConsumerStopped; kafka hosts=0,1,2; {faults}")
        self.assertRegex(timeline, r"ticket +ConsumerStopped")
        self.assertNotIn("FAILED", timeline)


if __name__ == "__main__":
    unittest.main()
