#!/usr/bin/env -S PYTHONPATH=tests /usr/bin/python3 -B
"""The generator and the judge of the campaign of random faults."""

import collections
import unittest

from support.multi_host.campaign import judge, plan

MACHINES = {"node-1": "10.0.0.1", "node-2": "10.0.0.2", "node-3": "10.0.0.12"}


def alert(description, severity="critical", cause="", fingerprint="a", **labels):
    return {
        "status": "firing",
        "fingerprint": fingerprint,
        "labels": {"severity": severity, **labels},
        "annotations": {"description": description, "cause": cause},
    }


def misses(*notifications, outage=range(0), still_firing=(), lost_writes=0, resource="host"):
    """Of a run in which node-1 is broken from second 100 to 480. Each notification is (second, alert)."""
    record = {
        "plan": {"seed": 1, "write_check": True, "routine": None},
        "began": 0,
        "daemons_started": 0,
        "recovered": 500,
        "ended": 620,
        "machines": MACHINES,
        "faults": [
            {
                "resource": resource,
                "mode": "dead",
                "timing": "steady",
                "machines": ["node-1"],
                "began": 100,
                "ended": 480,
            }
        ],
        "clusters": {
            "orders": {
                "machines": list(MACHINES),
                "attempts": [(at, at not in outage) for at in range(620)],
                "lost_writes": lost_writes,
            }
        },
        "still_firing": list(still_firing),
        "notifications": [{"at": at, "alerts": [notification]} for at, notification in notifications],
    }
    return [miss.partition(":")[0] for miss in judge.judge(record).misses]


WARNING = (400, alert("Host node-1 is down. Affected targets: postgres orders.", "warning", host="node-1"))


class Judge(unittest.TestCase):
    def test_a_warning_that_names_the_machine_is_enough_while_clients_are_served(self):
        self.assertEqual(misses(WARNING), [])
        self.assertEqual(misses(), ["no alert for the steady dead host"])
        self.assertEqual(
            misses((130, alert("10.0.0.1:5432 is down.", target="orders"))), ["paged although clients were served"]
        )

    def test_an_outage_or_a_loss_needs_a_page_for_its_cluster(self):
        outage = range(100, 480)
        self.assertEqual(misses((130, alert("10.0.0.1:5432 is down.", target="orders")), outage=outage), [])
        self.assertEqual(misses(WARNING, outage=outage), ["no page for an outage of orders of 381 s"])
        self.assertEqual(
            misses((130, alert("node-1 is down.", target="other")), outage=outage),
            ["no page for an outage of orders of 381 s"],
        )
        self.assertEqual(misses(WARNING, lost_writes=3), ["no page for 3 writes that orders lost in a split brain"])

    def test_a_longer_address_is_another_machine(self):
        wrong = alert("A member is down.", "warning", cause="Host 10.0.0.12 is down.", target="orders")
        self.assertEqual(misses(WARNING, (410, wrong | {"fingerprint": "b"})), ["blames a healthy machine"])

    def test_only_notifications_with_a_new_alert_count(self):
        self.assertEqual(misses(*[WARNING] * 3), [])
        self.assertEqual(
            misses(*((400, WARNING[1] | {"fingerprint": name}) for name in "abc")), ["3 notifications for orders"]
        )

    def test_only_a_report_of_lost_data_may_outlast_the_recovery(self):
        page = (130, alert("2 kB were written only to node-1.", target="orders"))
        self.assertEqual(misses(page, lost_writes=1, still_firing=[page[1]]), [])
        self.assertEqual(misses(WARNING, still_firing=[WARNING[1]]), ["still firing"])


class Generator(unittest.TestCase):
    def test_a_seed_determines_its_plan(self):
        self.assertEqual(plan.draw(7), plan.draw(7))
        self.assertNotEqual(plan.draw(7).clusters, plan.draw(8).clusters)

    def test_the_plans_cover_every_fault_system_and_routine(self):
        plans = [plan.draw(seed) for seed in range(2000)]
        faults = [fault for drawn in plans for fault in drawn.faults]
        self.assertEqual(
            {(fault.resource, fault.mode) for fault in faults},
            {(resource, mode) for resource, modes in plan.MODES.items() for mode in modes},
        )
        self.assertEqual({fault.system for fault in faults}, set(plan.SYSTEMS))
        self.assertEqual({drawn.routine for drawn in plans}, {None, *plan.ROUTINES})
        self.assertTrue(all(fault.system in drawn.clusters for drawn in plans for fault in drawn.faults))
        shares = collections.Counter(len(drawn.faults) for drawn in plans)
        for count in (0, 2):
            self.assertAlmostEqual(shares[count] / len(plans), 0.2, delta=0.03)


if __name__ == "__main__":
    unittest.main(verbosity=2)
