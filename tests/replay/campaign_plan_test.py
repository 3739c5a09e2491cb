#!/usr/bin/env tests/python
"""The plans of the campaign of random faults, and what a run derives from its clients."""

import collections
import gzip
import json
import tempfile
import unittest

from support.multi_host.campaign import archive, overload, plan
from support.multi_host.campaign.clients import Write, two_writer_periods, waiting_seconds

PLANS = [plan.draw(seed) for seed in range(2000)]
FAULTS = [fault for drawn in PLANS for fault in drawn.faults]


class Plans(unittest.TestCase):
    def test_a_seed_determines_its_plan(self):
        self.assertEqual(plan.draw(7), plan.draw(7))
        self.assertNotEqual(plan.draw(7).clusters, plan.draw(8).clusters)

    def test_the_plans_cover_every_fault_system_size_and_routine(self):
        self.assertEqual({(fault.resource, fault.mode) for fault in FAULTS}, {*plan.HARMFUL, *plan.SURVIVABLE})
        self.assertEqual({fault.system for fault in FAULTS}, set(plan.SYSTEMS))
        self.assertEqual({len(homes) for drawn in PLANS for homes in drawn.clusters.values()}, {1, 2, 3, 5})
        self.assertEqual({drawn.routine for drawn in PLANS}, {None, *plan.ROUTINES})
        self.assertTrue(all(fault.system in drawn.clusters for drawn in PLANS for fault in drawn.faults))
        self.assertAlmostEqual(sum(len(drawn.faults) == 2 for drawn in PLANS) / len(PLANS), 0.11, delta=0.03)

    def test_any_60_consecutive_seeds_have_every_system_and_30_harmful_plans(self):
        for first in range(200):
            plans = PLANS[first : first + 60]
            kinds = collections.Counter(drawn.kind for drawn in plans)
            self.assertEqual(kinds, {"harm": 30, "survivable": 15, "routine": 15})
            self.assertEqual({system for drawn in plans for system in drawn.clusters}, set(plan.SYSTEMS))

    def test_a_harmful_fault_lasts_long_enough_to_require_a_page(self):
        for drawn in (drawn for drawn in PLANS if drawn.kind == "harm"):
            fault = drawn.faults[0]
            failover = plan.failover_seconds(fault.system, len(drawn.clusters[fault.system]))
            required = 75 if fault.timing == "flapping" else failover + 30
            self.assertGreater(sum(seconds for _, seconds in fault.episodes), required, drawn)

    def test_no_flapping_period_is_common_enough_to_fit_a_constant_to(self):
        periods = collections.Counter(sum(episode) for fault in FAULTS for episode in fault.episodes[1:])
        self.assertLess(max(periods.values()) / periods.total(), 0.06)


def writes_to(member, seconds):
    return [Write(at, at, member) for at in seconds]


class Experience(unittest.TestCase):
    def test_only_overlapping_writes_show_two_writers(self):
        old = writes_to("a", [*range(1, 20), *range(60, 70)])
        self.assertEqual(two_writer_periods(old + writes_to("b", range(20, 60))), [])
        self.assertEqual(two_writer_periods(old + writes_to("b", range(10, 60))), [[10, 19]])

    def test_a_backlog_is_as_old_as_the_first_message_after_the_consumers_position(self):
        writes, progress = writes_to("a", range(1, 31)), [(5, 5), (40, 30)]
        self.assertEqual([waiting_seconds(writes, progress, at) for at in (3, 5, 25, 100)], [2, 0, 19, 0])

    def test_a_stall_or_a_failure_before_the_fault_spoils_a_run(self):
        def evidence(failed_at, stall):
            clusters = {"orders": {"clients": [{"attempts": [(failed_at, failed_at + 2, False)]}]}}
            record = {"began": 0, "faults": [{"began": 30}], "routine": None, "clusters": clusters}
            return overload.evidence(record | {"longest_stalls": {"daemons": stall}})

        self.assertEqual(evidence(29, 0.5), [])
        self.assertEqual(evidence(10, 0.5), ["a client of orders failed before the first fault"])
        self.assertEqual(evidence(29, 1.9), ["the daemons waited 1.9 s for the CPU"])

    def test_an_archive_has_the_same_addresses_in_all_files_and_placeholders_for_secrets(self):
        record = {"seed": 7, "machines": {"node-1": "10.9.8.1"}}
        recorded = {"monitor": gzip.compress(b"responded member=10.9.8.1:5432\n")}
        settings = json.dumps({"members": ["10.9.8.1"], "password_file": "postgres.password"})
        with tempfile.TemporaryDirectory() as directory:
            archive.save(directory, record, recorded, {"monitor.yml": settings})
            path = archive.path_of(7, directory)
            self.assertEqual(archive.load(path)["machines"], {"node-1": "10.0.0.1"})
            files = archive.files(path)
        self.assertEqual(files["monitor.rec"], b"responded member=10.0.0.1:5432\n")
        self.assertEqual(json.loads(files["monitor.yml"])["members"], ["10.0.0.1"])
        self.assertEqual(files["postgres.password"], b"placeholder")


if __name__ == "__main__":
    unittest.main(verbosity=2)
