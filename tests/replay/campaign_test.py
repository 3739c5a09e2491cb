#!/usr/bin/env tests/python
"""The campaign's judge, and its model of Alertmanager."""

import pathlib
import unittest
from datetime import UTC, datetime

import yaml

from replay.corpus_test import CORPUS, check_reasons, regressions, summary
from support.multi_host.campaign import archive, grouping, judge, outages
from support.paths import ROOT

MACHINES = {"node-1": "10.0.0.1", "node-2": "10.0.0.2", "node-3": "10.0.0.12"}
OUTAGE = range(100, 480)
LINK = {"resource": "link"}
ISOLATED = {"name": "MonitorIsolated", "target": "", "host": "node-1"}


def iso(second):
    return datetime.fromtimestamp(second, UTC).isoformat()


def page(start, end, name="NoLeader", cause="", first_step="Read the log. Never delete a WAL.", **labels):
    """The notifications of one alert."""
    labels = {"alertname": "Quorumwatch" + name, "severity": "critical", "target": "orders"} | labels
    alert = {
        "labels": {key: value for key, value in labels.items() if value},
        "annotations": {"description": "10.0.0.1:5432 is down.", "cause": cause, "first_step": first_step},
        "startsAt": iso(start),
    }
    return [
        {"at": at, "groupKey": str(labels), "alerts": [alert | {"status": status, "endsAt": iso(at)}]}
        for at, status in ((start, "firing"), (end, "resolved"))
        if at is not None
    ]


WARNING = page(400, 510, "HostUnreachable", severity="warning", target="", host="node-1")


def cluster(failing=(), kind="write", machine="outside", seconds=700, **fields):
    attempts = [(at, at, at not in failing) for at in range(seconds)]
    return {
        "machines": list(MACHINES),
        "system": "postgres",
        "write_check": True,
        "failover_seconds": 10,
        "lost_writes": 0,
        "lost_between": None,
        "two_writers": [],
        "clients": [{"kind": kind, "machine": machine, "attempts": attempts}],
    } | fields


def verdict(notifications, failing=(), fault=None, warning=WARNING, **fields):
    """Of a run in which node-1 is broken from second 100 to 480. The cluster `other` is always healthy."""
    dead_host = {"resource": "host", "mode": "dead", "target": "orders", "machines": ["node-1"], "traversed": True}
    return judge.judge(
        {
            "began": 0,
            "daemons_started": 0,
            "recovered": 500,
            "ended": fields.get("seconds", 700),
            "machines": MACHINES,
            "plan": {"mesh": False},
            "routine": None,
            "faults": [dead_host | {"began": 100, "ended": 480} | (fault or {})],
            "clusters": {"orders": cluster(failing, **fields), "other": cluster()},
            "notifications": notifications + warning,
        }
    )


def misses(*arguments, **fields):
    return [miss.kind for miss in verdict(*arguments, **fields).misses]


def flapping(down, period):
    return {at for at in OUTAGE if (at - OUTAGE.start) % period < down}


class Outages(unittest.TestCase):
    def test_a_page_that_stands_throughout_meets_every_goal(self):
        result = verdict(page(122, 505), OUTAGE)
        self.assertEqual(result.misses, [])
        self.assertEqual((result.values["delay beyond failover"], result.values["resolution"]), ([12], [25]))
        self.assertTrue(all(is_met for *_, is_met in judge.scores([result])))
        self.assertFalse(all(is_met for *_, is_met in judge.scores([verdict(page(130, 505), OUTAGE)])))

    def test_one_success_every_80_seconds_is_an_outage(self):
        self.assertEqual(misses([], flapping(79, 80)), ["no page"])

    def test_a_page_that_resolved_before_the_outage_does_not_count(self):
        self.assertEqual(misses(page(20, 60), OUTAGE), ["no page", "false page", "wrong alert"])

    def test_a_page_after_the_outage_does_not_count(self):
        self.assertEqual(misses(page(535, 560), OUTAGE), ["no page", "false page"])

    def test_a_page_must_stand_until_the_outage_ends(self):
        self.assertEqual(misses(page(120, 130), OUTAGE), ["page ended early"])
        self.assertEqual(misses(page(120, 130) + page(140, 500), OUTAGE), ["page ended early", "several pages"])

    def test_a_page_must_concern_the_cluster(self):
        self.assertEqual(misses(page(120, 500, target="other"), OUTAGE), ["no page", "false page"])
        self.assertEqual(misses(page(120, 500, **ISOLATED), OUTAGE, LINK), ["no page"])

    def test_a_failure_must_page_30_seconds_after_the_failover_time_and_may_page_earlier(self):
        self.assertEqual(misses([], range(100, 141)), ["no page"])
        self.assertEqual(misses([], range(100, 140)), [])
        self.assertEqual(misses(page(120, 160), range(100, 140)), [])

    def test_intermittent_failure_must_page_above_a_quarter_of_the_time(self):
        for down, period, expected in ((1, 3, ["no page"]), (20, 60, ["no page"]), (10, 60, []), (1, 5, [])):
            with self.subTest(down=down, period=period):
                self.assertEqual(misses([], flapping(down, period)), expected)

    def test_a_page_ends_within_30_seconds_or_90_after_flapping(self):
        self.assertEqual(misses(page(120, 511), OUTAGE), ["page ended late"])
        self.assertEqual(misses(page(120, 570), flapping(20, 40)), [])
        self.assertEqual(misses(page(120, 571), flapping(20, 40)), ["page ended late"])

    def test_a_page_that_has_recurred_may_stay_as_long_as_it_announces(self):
        for end, expected in ((615, []), (616, ["page ended late"])):
            notifications = page(120, end)
            for notification in notifications:
                notification["alerts"][0]["annotations"]["description"] = (
                    "10.0.0.1:5432 is down. This alert stays until it has been absent for 2 minutes."
                )
            self.assertEqual(misses(notifications, flapping(20, 40)), expected)

    def test_a_failure_lasts_until_a_request_has_succeeded_or_the_client_stops(self):
        attempts = [(0, 2, False), (3, 13, True), (20, 22, False), (90, 91, True)]
        self.assertEqual(outages.failures([{"attempts": attempts}], 0, 100), [(0, 13), (20, 22)])

    def test_a_second_symptom_must_not_page_again(self):
        self.assertEqual(misses(page(120, 500) + page(150, 500, "WritesFailing"), OUTAGE), ["several pages"])

    def test_a_client_on_a_member_permits_a_page_without_requiring_it(self):
        self.assertEqual(misses([], OUTAGE, machine="node-2"), [])
        self.assertEqual(misses(page(120, 500), OUTAGE, machine="node-2"), [])


class OtherScores(unittest.TestCase):
    def test_a_short_gap_excuses_no_later_page_and_no_other_cluster(self):
        for start, target in ((400, "other"), (110, "other"), (400, "orders")):
            self.assertEqual(misses(page(start, 450, target=target), range(100, 112)), ["false page"])

    def test_a_diagnosis_with_a_healthy_machine_is_not_exact(self):
        for cause in ("Hosts node-1, node-2 and node-3 are down.", "Host 10.0.0.12 is down."):
            self.assertEqual(misses(page(120, 500, cause=cause), OUTAGE), ["blames a healthy machine"])
        self.assertEqual(
            misses(page(120, 500, cause="Host node-1 is cut off from node-2 and node-3."), OUTAGE, LINK), []
        )

    def test_a_wipe_affects_all_members(self):
        self.assertNotIn(
            "blames a healthy machine",
            misses(page(120, 500, cause="Host node-2 is down."), OUTAGE, fault={"mode": "wiped", "machines": []}),
        )

    def test_every_message_counts_whatever_its_target(self):
        firing, resolved = page(200, 500, "PacketLoss", severity="warning", target="mesh")
        self.assertEqual(misses([firing] * 9 + [resolved], fault=LINK), ["too many messages"])

    def test_a_lasting_fault_needs_an_alert_if_anything_passes_through_it(self):
        self.assertEqual(misses([]), [])
        self.assertEqual(misses([], warning=[]), ["no alert"])
        self.assertEqual(misses([], warning=[], fault={"traversed": False}), [])

    def test_a_blind_monitor_has_its_own_score(self):
        result = verdict(page(160, 500, **ISOLATED), fault=LINK)
        self.assertEqual((result.misses, result.values["blind"]), ([], [True]))
        self.assertEqual(misses(page(20, 50, **ISOLATED), fault=LINK), ["false page", "wrong alert"])

    def test_lost_data_must_page_and_only_that_page_may_outlast_the_recovery(self):
        loss = {"lost_writes": 50, "lost_between": [100, 150]}
        self.assertEqual(misses([], **loss), ["no page for lost data"])
        self.assertEqual(misses(page(130, None, "DivergedWrites"), **loss), [])
        self.assertEqual(misses(page(130, None, "DivergedWrites")), ["false page", "wrong alert", "still firing"])
        self.assertEqual(misses([], warning=WARNING[:1]), ["still firing"])

    def test_only_rabbitmq_can_split_without_two_writers(self):
        self.assertEqual(misses(page(130, 500, "SplitBrain"), system="rabbitmq"), [])
        self.assertEqual(misses(page(130, 500, "SplitBrain")), ["false page", "wrong alert"])

    def test_a_lasting_backlog_needs_an_alert(self):
        late = {"fault": {"resource": "consumer"}, "warning": [], "kind": "consume", "seconds": 1200}
        self.assertEqual(misses([], range(100, 1100), **late), ["no alert for a backlog", "no alert"])
        stopped = page(230, 500, "ConsumerStopped", cause="The backlog grows.")
        self.assertEqual(misses(stopped, OUTAGE, {"resource": "consumer"}, warning=[], kind="consume"), [])
        self.assertEqual(misses(page(230, 500, "WritesFailing"), OUTAGE, kind="consume"), ["false page"])

    def test_a_run_is_worse_with_another_miss_or_a_slower_page(self):
        before = {"misses": ["no page: a"], "delay": 20}
        self.assertEqual(regressions(before, {"misses": [], "delay": 25}), [])
        self.assertEqual(
            regressions(before, {"misses": ["no page: a"] * 2, "delay": 26}),
            ["no page: a", "delay: 26 s instead of 20 s"],
        )


class Content(unittest.TestCase):
    def test_a_plain_outage_is_no_split_brain(self):
        self.assertEqual(misses(page(120, 500, "SplitBrain"), OUTAGE), ["wrong alert"])

    def test_one_dead_member_of_three_is_no_lost_quorum(self):
        for name in ("QuorumLost", "TargetDown"):
            self.assertEqual(misses(page(120, 500, name), OUTAGE), ["wrong alert"])

    def test_two_writers_need_a_timely_split_brain_page_until_they_end(self):
        def with_split(*notifications):
            return misses([*page(120, 205), *notifications], range(100, 200), two_writers=[[200, 480]])

        self.assertEqual(with_split(*page(210, 490, "SplitBrain")), [])
        for wrong in ([], page(210, 230, "SplitBrain"), page(470, 490, "SplitBrain")):
            self.assertEqual(with_split(*wrong), ["no page for lost data"])

    def test_a_dead_host_isolates_no_daemon(self):
        for host in ("", "node-1", "node-2"):
            self.assertEqual(misses(page(160, 500, **ISOLATED | {"host": host})), ["wrong alert"])

    def test_warnings_about_a_healthy_cluster_are_wrong(self):
        names = ("ReplicationLag", "MemberUnanswered", "QuorumAtRisk")
        warnings = [message for name in names for message in page(200, 500, name, severity="warning", target="other")]
        self.assertEqual(misses(warnings, fault={"resource": "process"}, warning=[]), ["wrong alert"] * 3)
        self.assertEqual(misses(warnings, fault={"machines": ["node-4"]}).count("wrong alert"), 3)

    def test_a_page_at_the_end_of_a_long_outage_is_late(self):
        self.assertEqual(misses(page(170, 500), OUTAGE), [])
        self.assertEqual(misses(page(478, 500), OUTAGE), ["late page"])

    def test_a_cause_must_blame_the_right_kind_of_resource(self):
        self.assertEqual(misses(page(120, 500, cause="A disk of host node-1 is full."), OUTAGE), ["wrong cause"])

    def test_a_page_needs_a_first_step_that_destroys_nothing(self):
        for step in ("", "Stop the server and remove its data directory.", "If it fails, force a new cluster."):
            self.assertEqual(misses(page(120, 500, first_step=step), OUTAGE), ["wrong advice"])

    def test_the_reasons_match_the_accepted_misses(self):
        baseline = {"1": {"misses": ["no page: a"]}}
        self.assertEqual(check_reasons(baseline, {1: {"no page: a": "A reason."}}), [])
        self.assertEqual(len(check_reasons(baseline, {1: {"no page: a": ""}, 2: {"no page: a": "A reason."}})), 2)


class AlteredRuns(unittest.TestCase):
    """Alters the notifications that a real Alertmanager sent in runs of the corpus."""

    @staticmethod
    def alter(seed, without=None, labels=None, annotations=None):
        """Returns the kinds of regression."""
        record = archive.load(archive.path_of(seed, CORPUS))
        before = summary(judge.judge(record))
        record["notifications"] = [
            message for message in record["notifications"] if without not in message["commonLabels"].values()
        ]
        for message in record["notifications"]:
            for alert in message["alerts"]:
                alert["labels"] |= labels or {}
                alert["annotations"] |= annotations or {}
        return {text.partition(":")[0] for text in regressions(before, summary(judge.judge(record)))}

    def test_without_the_split_brain(self):
        self.assertEqual(self.alter(67, without="QuorumwatchSplitBrain"), {"no page for lost data"})

    def test_without_warnings(self):
        self.assertIn("no alert", self.alter(70, without="warning"))

    def test_without_causes(self):
        self.assertEqual(self.alter(83, annotations={"cause": ""}), {"no cause", "lost its cause"})
        # This run has no mesh, so only the baseline requires its cause.
        self.assertEqual(self.alter(95, annotations={"cause": ""}), {"lost its cause"})

    def test_with_outages_under_a_wrong_name(self):
        for seed in (69, 75, 77, 81, 85):
            self.assertEqual(self.alter(seed, labels={"alertname": "QuorumwatchCommitsHang"}), {"wrong alert"}, seed)

    def test_with_destructive_advice(self):
        self.assertEqual(self.alter(85, annotations={"first_step": "Delete the data directory."}), {"wrong advice"})


class ShippedGrouping(unittest.TestCase):
    @staticmethod
    def request(at, daemon, name="NoLeader", lasts=540):
        start, end = iso(at), iso(at + lasts)
        labels = {"alertname": "Quorumwatch" + name, "severity": "critical", "target": "orders", "daemon": daemon}
        labels["fault"] = "orders: split brain" if name == "SplitBrain" else "orders: outage"
        return {"at": start, "alerts": [{"labels": labels, "startsAt": start, "endsAt": end}]}

    @staticmethod
    def pages(*requests):
        shipped = yaml.safe_load(pathlib.Path(ROOT, "deploy/alertmanager.yml").read_bytes())
        return [(page.start, page.end) for page in judge.incidents_of(grouping.notifications(shipped, requests, 999))]

    def test_two_daemons_share_a_page_until_both_have_resolved_it(self):
        first = self.request(0, "a"), self.request(50, "a", lasts=0)
        second = self.request(4, "b", "TargetDown"), self.request(100, "b", "TargetDown", lasts=0)
        self.assertEqual(self.pages(*first, *second), [(2, 100)])

    def test_a_split_brain_pages_again_and_the_pages_of_a_dead_daemon_expire(self):
        self.assertEqual(self.pages(self.request(0, "a"), self.request(10, "a", "SplitBrain")), [(2, 540), (12, 550)])

    def test_a_page_ends_when_alertmanager_first_receives_the_resolution(self):
        resolution = self.request(900, "a", lasts=0)
        delayed = [resolution | {"at": iso(at)} for at in (990, 995)]
        self.assertEqual(self.pages(self.request(500, "a"), *delayed), [(502, 990)])


if __name__ == "__main__":
    unittest.main(verbosity=2)
