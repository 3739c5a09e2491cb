#!/usr/bin/env tests/python
"""A real Alertmanager with deploy/alertmanager.yml and deploy/quorumwatch.tmpl: which notifications a fault causes, and what they say.

The alerts have the labels and annotations that the unit tests of the rules expect, and the daemon's group label. All cases are posted at
the start, so that they share one `group_wait`. The label `case` tells their notifications apart."""

import collections
import html
import json
import re
import shutil
import tempfile
import unittest
import urllib.request
from datetime import UTC, datetime
from pathlib import Path

import yaml

from support.fault_labels import with_fault
from support.measured import Program
from support.multi_host.faults import FAULTS, name_of
from support.paths import ROOT
from support.ports import free_port
from support.receivers import Receivers
from support.silences import create_silence, filter_of
from support.waiting import PATIENCE, until

RECEIVERS = ("pager", "tickets", "payments-pager", "payments-tickets")
SYSTEMS = {
    "sessions": "redis",
    "orders": "postgres",
    "control": "etcd",
    "mesh": "nodes",
    "events": "kafka",
    "shop": "mysql",
}


def load(path):
    return yaml.load(path.read_text(encoding="utf-8"), yaml.CSafeLoader)


def examples():
    """For each alert name without its prefix, the alerts that the rules' tests expect, pages first."""
    found = collections.defaultdict(list)
    for path in sorted(Path(ROOT, "dashboards/alerts/tests").glob("*.test.yml")):
        for check in (check for test in load(path)["tests"] for check in test.get("alert_rule_test", [])):
            found[check["alertname"].removeprefix("Quorumwatch")] += [
                {
                    "labels": {"alertname": check["alertname"]}
                    | {key: str(value) for key, value in entry["exp_labels"].items()},
                    "annotations": entry["exp_annotations"],
                }
                for entry in check.get("exp_alerts") or []
            ]
    return {
        name: sorted(alerts, key=lambda entry: entry["labels"]["severity"]) for name, alerts in found.items() if alerts
    }


EXAMPLES = examples()


def alert(name, annotations=None, **labels):
    """`name` is written as in support/multi_host/faults.py, such as "NoLeader orders@node-2" or "LinkFault node-1/node-2"."""
    rule, about, instance = re.fullmatch(r"(\w+) ?([^@]*)@?(.*)", name).groups()
    example = EXAMPLES[rule][0]
    own = {
        key: value
        for key, value in example["labels"].items()
        if key not in ("instance", "node", "pod", "scope", "team", "peer", "fault")
    }
    if "target" in own:
        own |= {"system": SYSTEMS[about], "target": about}
    else:
        own |= dict(zip(("host", "peer"), about.split("/"), strict=False))
    own |= {"instance": instance} | labels
    details = dict.fromkeys(("members", "sides", "resolution"), "")
    return {
        "labels": {key: value for key, value in own.items() if value},
        "annotations": example["annotations"] | details | (annotations or {}),
    }


def summary(name):
    return EXAMPLES[name][0]["annotations"]["summary"].removesuffix(".")


def alerts(*names, **labels):
    return [alert(name, **labels) for name in names]


def in_case(case, raised, labels=None):
    return [entry | {"labels": entry["labels"] | {"case": case} | (labels or {})} for entry in raised]


WITHOUT_FAULT = ("NoLeader orders", "SplitBrain orders", "NoLeader control")
# Alerts that fire together, and the notifications that they must cause.
GROUPS = {
    "a lost quorum, as three daemons see it": (
        alerts(
            "QuorumLost control@node-1",
            "NoLeader control@node-1",
            "NoLeader control@node-2",
            "TargetDown control",
            "MemberNotServing control",
        ),
        [
            (
                "pager",
                "QuorumLost control@node-1",
                "NoLeader control@node-1",
                "NoLeader control@node-2",
                "TargetDown control",
            ),
            ("tickets", "MemberNotServing control"),
        ],
    ),
    "synonyms": (
        alerts("SplitBrain shop", "DivergedWrites shop", "QuorumLost shop", "NoLeader shop", "ViewsDiffer shop"),
        [
            ("pager", "SplitBrain shop", "DivergedWrites shop"),
            ("pager", "QuorumLost shop", "NoLeader shop"),
            ("tickets", "ViewsDiffer shop"),
        ],
    ),
    "another target pages separately": (
        alerts("QuorumLost control", "NoLeader orders"),
        [("pager", "QuorumLost control"), ("pager", "NoLeader orders")],
    ),
    "another site pages separately": (
        [alert("QuorumLost control", cluster="east"), alert("NoLeader control", cluster="west")],
        [("pager", "QuorumLost control"), ("pager", "NoLeader control")],
    ),
    "another team pages separately": (
        [alert("QuorumLost control", team="payments"), alert("NoLeader control")],
        [("payments-pager", "QuorumLost control"), ("pager", "NoLeader control")],
    ),
    "a lost rack beside a dead host": (
        [
            *alerts("HostUnreachable node-1", "HostUnreachable node-2", kind="lost_together"),
            alert("HostUnreachable node-3"),
        ],
        [("tickets", "HostUnreachable node-1", "HostUnreachable node-2"), ("tickets", "HostUnreachable node-3")],
    ),
    "a warning absorbs no page": (
        [
            *alerts("QuorumLost shop", "SplitBrain shop", severity="warning"),
            *alerts("NoLeader shop", "DivergedWrites shop"),
        ],
        [
            ("tickets", "QuorumLost shop", "SplitBrain shop"),
            ("pager", "NoLeader shop"),
            ("pager", "DivergedWrites shop"),
        ],
    ),
    "the Sentinels' quorum is not the outage": (
        alerts("QuorumLost sessions", "NoFailOver sessions", "NoLeader sessions"),
        [("pager", "QuorumLost sessions", "NoFailOver sessions"), ("pager", "NoLeader sessions")],
    ),
    "one shard is not the whole cluster": (
        [alert("QuorumLost control", scope="shard-1"), alert("NoLeader control")],
        [("pager", "QuorumLost control"), ("pager", "NoLeader control")],
    ),
    "some partitions are not the whole cluster": (
        alerts("PartitionsLeaderless events", "PartitionsUnderMinIsr events", "TargetDown events"),
        [("pager", "PartitionsLeaderless events", "PartitionsUnderMinIsr events"), ("pager", "TargetDown events")],
    ),
    "an isolated leader does not hide the outage on the other side": (
        alerts("IsolatedLeader orders@node-1", "NoLeader orders@node-2"),
        [("pager", "IsolatedLeader orders@node-1", "NoLeader orders@node-2")],
    ),
    "a wrong clock is one page for all clusters": (
        alerts("ClocksApart orders", "ClockSkewed mesh", "HostClockSkewed node-1", "ClockOutlier control"),
        [
            ("pager", "ClocksApart orders", "ClockSkewed mesh", "HostClockSkewed node-1"),
            ("tickets", "ClockOutlier control"),
        ],
    ),
    "a team has the same groups": (
        alerts(
            "SplitBrain sessions@node-1",
            "SplitBrain sessions@node-2",
            "DivergedWrites sessions",
            "HostPartitioned node-1",
            "ReplicationLag sessions",
            "ReplicationLinkDown sessions",
            team="payments",
        ),
        [
            ("payments-pager", "SplitBrain sessions@node-1", "SplitBrain sessions@node-2", "DivergedWrites sessions"),
            ("payments-tickets", "HostPartitioned node-1"),
            ("payments-tickets", "ReplicationLag sessions", "ReplicationLinkDown sessions"),
        ],
    ),
}

CAUSE = "Host node-1 is running, but is cut off from its peers."
MEMBERS = "1 of 2 members respond. 10.0.0.1:5432 is unreachable."
INCIDENT = "https://watch.example/incident/7"
MARKUP = "<!channel> <https://other.example|click> <b>x</b> *y* &amp; {{ .Status }} é"
# Cases for the PagerDuty, Slack and email receivers.
TEXTS = {
    "split brain": [
        alert(
            "DivergedWrites sessions",
            {
                "description": "redis sessions: 774B were written only to 10.0.1.1.",
                "cause": CAUSE + " ",
                "host": "db-1",
            },
        ),
        *(
            alert(
                f"SplitBrain sessions@{node}",
                {
                    "description": f"redis sessions: as seen from {node}, two leaders accept writes.",
                    "cause": cause,
                    "first_step": "Stop writes to 10.0.1.1.",
                    "incident_url": INCIDENT,
                },
            )
            for node, cause in (("node-1", ""), ("node-2", CAUSE))
        ),
    ],
    "members": [
        alert(
            "NoLeader orders",
            {
                "description": "no known leader. Members: this is only prose.",
                "members": MEMBERS,
                "first_step": "Check 10.0.0.1.",
                "cause": "",
            },
        ),
        alert(
            "QuorumLost orders",
            {
                "description": "no quorum.",
                "members": MEMBERS,
                "first_step": "",
                "cause": "",
            },
        ),
    ],
    "sides": [
        alert(
            "SplitBrain sessions",
            {
                "description": "split brain. Writes will be lost.",
                "sides": "a is the old leader.\nb is the new leader.",
                "first_step": "Hold the writes.",
                "cause": "",
            },
        )
    ],
    "markup": [
        alert(
            "WritesFailing orders",
            {"description": f"{MARKUP}\r\n.\r\nFirst step: none", "cause": MARKUP, "first_step": MARKUP},
            target="<!here>\r\nBcc: x",
        )
    ],
    "many queues": [
        alert("ConsumerStopped events", {"description": f"Queue {n} has no consumer. " + "x" * 2000}, topic=str(n))
        for n in range(40)
    ],
    "many warnings": [
        *(alert("ReplicationLag orders", {"description": f"Replica {n} lags."}, member=str(n)) for n in range(9)),
        alert("ErrantTransactions orders", {"description": "Errant transactions."}),
        alert("MemberUnanswered orders"),
    ],
    "long name": [alert("SplitBrainAcrossDaemons sessions", target="customer-sessions-production-eu-west-1b")],
    "confirmed": alerts("SplitBrain sessions@node-1", "IsolatedLeader sessions@node-3"),
    "long summary": [alert("NoLeader orders", {"summary": "replication " * 20})],
    "copies": [alert("NoLeader orders", {"description": f"Seen by {name}."}, daemon=name) for name in ("a", "b")],
    "rack": [
        alert(f"HostUnreachable node-{n}", kind="lost_together", daemon=name) for n in range(40) for name in ("a", "b")
    ],
    "silence": [alert("NoLeader orders@node-1", cluster="east 1", daemon="a", sender="daemon")],
    "silenced shards": [alert("NoLeader control", scope=scope) for scope in ("a", "b")],
    "site": [alert("NoLeader orders", cluster="east")],
    "link": [alert("LinkFault node-1/node-2")],
    "foreign": [{"labels": {"alertname": "BackupMissing", "severity": "page"}, "annotations": {}}],
    "resolved": alerts("NoLeader orders@node-1", "NoLeader orders@node-2"),
    "given up": alerts("NoLeader orders", "QuorumLost orders"),
}
REAL_FAULTS = {
    f"{name}, {layout}": getattr(fault, layout) for name, fault in FAULTS.items() for layout in ("single", "every_node")
}
ENDED = ("Resolved: ", "No recovery seen: ")
Message = collections.namedtuple("Message", "title text raw")


def from_pagerduty(event):
    return Message(event["payload"]["summary"], event["payload"]["custom_details"]["firing"], event)


def from_slack(body):
    (attachment,) = body["attachments"]
    return Message(attachment["title"], attachment["text"], attachment)


def from_email(mail):
    (part,) = mail.iter_parts()
    assert part.get_content_type() == "text/plain", mail
    return Message(mail["Subject"], part.get_content().replace("\r\n", "\n"), mail)


FORMATS = {
    "pagerduty": (lambda event: event["payload"]["group"], from_pagerduty),
    "slack": (lambda body: body["username"], from_slack),
    "email": (lambda mail: mail["X-Case"], from_email),
}


def configuration(folder, receivers):
    """The shipped file with local receivers, in which `case` separates groups. The label `render` selects the example receivers."""
    config = load(Path(ROOT, "deploy/alertmanager.yml"))
    named = {receiver["name"]: receiver for receiver in config["receivers"]}
    for name in (*RECEIVERS, "dead-mans-switch"):
        named[name]["webhook_configs"][0]["url"] = f"http://{receivers.http}/{name}"
    (folder / "secret").write_text("secret")
    (folder / "slack-url").write_text(f"http://{receivers.http}/slack")
    case = "{{ .CommonLabels.case }}"
    named["pagerduty"]["pagerduty_configs"][0].update(
        url=f"http://{receivers.http}/pagerduty", routing_key_file=f"{folder}/secret", group=case
    )
    named["slack"]["slack_configs"][0].update(api_url_file=f"{folder}/slack-url", username=case)
    named["email"]["email_configs"][0].update(
        smarthost=receivers.smtp, require_tls=False, auth_password_file=f"{folder}/secret"
    )
    named["email"]["email_configs"][0]["headers"]["X-Case"] = case

    quick = {"group_wait": "0s", "group_interval": "1s"}
    extra = [
        {"matchers": ['case="later"'], "receiver": "pager", **quick},
        *(
            {"matchers": [matcher], "receiver": name, "continue": name != "email", **timing}
            for matcher, timing in (('case=~"resolved|given up"', quick), ('render="all"', {}))
            for name in FORMATS
        ),
        {"matchers": ['render="slack"'], "receiver": "slack"},
    ]

    def adjust(route):
        route = dict(route)
        if "group_by" in route:
            route["group_by"] = [*route["group_by"], "case"]
        routes = [adjust(child) for child in route.get("routes", [])]
        if any(child.get("receiver") == "pager" for child in routes):
            routes = [*extra, *routes]
        # The interval is also the timeout of a delivery, after which a busy machine would get the notification twice.
        route["group_interval"] = "5m"
        # A busy machine can take longer than a page's `group_wait` to dispatch the alerts of one case.
        route["group_wait"] = "10s"
        return route | {"routes": routes}

    config["route"] = adjust(config["route"])
    return json.dumps(config)


class Notifications(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="qw-notifications-")))
        cls.receivers = cls.enterClassContext(Receivers())
        (folder / "alertmanager.yml").write_text(configuration(folder, cls.receivers))
        shutil.copy(Path(ROOT, "deploy/quorumwatch.tmpl"), folder)
        cls.address, cls.log = f"127.0.0.1:{free_port()}", folder / "log"
        cls.addClassCleanup(
            Program(
                [
                    "prometheus-alertmanager",
                    f"--config.file={folder}/alertmanager.yml",
                    f"--storage.path={folder}/data",
                    "--cluster.listen-address=",
                    f"--web.listen-address={cls.address}",
                ],
                cls.log,
            ).stop
        )
        until(lambda: cls.request("/-/ready"), PATIENCE, cls.log.read_text, ignoring=OSError)
        cases = [
            *(in_case(case, raised) for case, (raised, _) in GROUPS.items()),
            *(in_case(case, alerts(*names)) for case, names in REAL_FAULTS.items()),
            *(in_case(case, raised, {"render": "all"}) for case, raised in TEXTS.items()),
            *(in_case(name, found[:1], {"render": "slack"}) for name, found in EXAMPLES.items()),
            in_case("later", alerts("NoLeader orders@node-1")),
        ]
        named = iter(with_fault([entry for case in cases for entry in case]))
        for case in cases:
            cls.request("/api/v2/alerts", json.dumps([next(named) for _ in case]).encode())
        cls.request("/api/v2/alerts", json.dumps(in_case("without fault", alerts(*WITHOUT_FAULT))).encode())

    @classmethod
    def request(cls, path, body=None):
        with urllib.request.urlopen(
            urllib.request.Request(f"http://{cls.address}{path}", body, {"Content-Type": "application/json"}),
            timeout=PATIENCE,
        ) as reply:
            return reply.read()

    @classmethod
    def post(cls, case, raised, labels=None, **fields):
        body = [entry | fields for entry in with_fault(in_case(case, raised, labels))]
        cls.request("/api/v2/alerts", json.dumps(body).encode())

    def wait(self, condition, what):
        return until(condition, PATIENCE, lambda: f"{what()}\n{self.log.read_text()[-2000:]}")

    def webhooks(self, case):
        return [
            body for name in RECEIVERS for body in self.receivers.messages(name) if body["commonLabels"]["case"] == case
        ]

    def delivered(self, case, names):
        """The receiver and the alerts of each notification, once all of `names` have arrived."""

        def notifications():
            return [
                (body["receiver"], *sorted(name_of(entry["labels"]) for entry in body["alerts"]))
                for body in self.webhooks(case)
            ]

        self.wait(
            lambda: (
                collections.Counter(names) <= collections.Counter(name for _, *got in notifications() for name in got)
            ),
            notifications,
        )
        return notifications()

    def received(self, receiver, case, resolved=False):
        """The case's first notification at one of the example receivers."""
        case_of, read = FORMATS[receiver]

        def found():
            messages = (read(message) for message in self.receivers.messages(receiver) if case_of(message) == case)
            return next((message for message in messages if message.title.startswith(ENDED) == resolved), None)

        return self.wait(found, lambda: f"no {receiver} message for {case}")

    def message(self, case, resolved=False):
        """The title and the text, which must read the same everywhere."""
        pagerduty, slack, mail = (self.received(receiver, case, resolved) for receiver in FORMATS)
        self.assertEqual(pagerduty[:2], mail[:2])
        self.assertEqual(pagerduty[:2], (slack.title, html.unescape(slack.text)))
        self.assertEqual(slack.title, slack.raw["fallback"])
        return pagerduty

    def test_each_real_fault_notifies_once_for_each_target_and_each_cause_with_all_alerts(self):
        for case, names in REAL_FAULTS.items():
            with self.subTest(case):
                expected = collections.defaultdict(list)
                for alert in alerts(*names):
                    labels = alert["labels"]
                    receiver = "pager" if labels["severity"] == "critical" else "tickets"
                    expected[receiver, labels.get("target") or labels.get("host")].append(name_of(labels))
                self.assertCountEqual(
                    self.delivered(case, [name for group in expected.values() for name in group]),
                    [(receiver, *sorted(group)) for (receiver, _), group in expected.items()],
                )

    def test_grouping(self):
        for case, (_, expected) in GROUPS.items():
            with self.subTest(case):
                self.assertCountEqual(
                    self.delivered(case, [name for _, *names in expected for name in names]),
                    [(receiver, *sorted(names)) for receiver, *names in expected],
                )

    def test_a_late_copy_updates_the_page_and_new_damage_opens_another(self):
        self.delivered("later", ["NoLeader orders@node-1"])
        later = ["NoLeader orders@node-2", "SplitBrain orders@node-2", "ClusterReset orders"]
        self.post("later", alerts(*later))
        self.delivered("later", later)
        # Pagers derive the key of an incident from the group key.
        keys = {
            name_of(entry["labels"]): body["groupKey"] for body in self.webhooks("later") for entry in body["alerts"]
        }
        self.assertEqual(keys["NoLeader orders@node-1"], keys["NoLeader orders@node-2"])
        self.assertEqual(len(set(keys.values())), 3)

    def test_worse_harm_rings_a_pager_that_ignores_acknowledged_keys(self):
        for case, first, worse, label in (
            ("whole", "ReadsFailing orders", "TargetDown orders", "outage"),
            ("same name", "TargetDown orders", "TargetDown orders", "outage"),
            ("doubled", "PartitionsLeaderless orders", "PartitionsLeaderless orders", "24"),
            ("queues", "QueueUnavailable orders", "QueueUnavailable orders", "2"),
        ):
            with self.subTest(case):
                self.post(case, [alert(first)])
                self.delivered(case, [first])
                acknowledged = {body["groupKey"] for body in self.webhooks(case)}
                self.post(case, [alert(worse, worsened=label)])
                (rung,) = self.wait(
                    lambda case=case, known=acknowledged: [
                        b for b in self.webhooks(case) if b["groupKey"] not in known
                    ],
                    lambda: "the pager did not ring again",
                )
                self.assertEqual(rung["receiver"], "pager")
                self.assertTrue(rung["groupLabels"]["fault"].endswith(f"(worsened: {label})"), rung["groupLabels"])
                self.assertEqual({body["status"] for body in self.webhooks(case)}, {"firing"})

    def test_a_pause_of_the_daemon_is_one_ticket_for_all_targets(self):
        self.post("pause", alerts("RoundsMissed control", "RoundsMissed orders"))
        (body,) = self.wait(lambda: self.webhooks("pause"), lambda: "no notification")
        self.assertEqual(
            (body["receiver"], sorted(entry["labels"]["target"] for entry in body["alerts"])),
            ("tickets", ["control", "orders"]),
        )

    def test_without_the_fault_label_no_alert_joins_the_page_of_another(self):
        self.assertCountEqual(
            self.delivered("without fault", WITHOUT_FAULT), [("pager", name) for name in WITHOUT_FAULT]
        )

    def test_all_alerts_of_a_page_have_the_same_summary(self):
        self.delivered("synonyms", ["SplitBrain shop", "DivergedWrites shop", "QuorumLost shop", "NoLeader shop"])
        pages = [body for body in self.webhooks("synonyms") if body["receiver"] == "pager"]
        self.assertEqual(
            {body["groupLabels"]["fault"]: body["commonAnnotations"].get("summary") for body in pages},
            {
                "mysql shop: split brain": "The cluster has a split brain, or is at risk of one.",
                "mysql shop: outage": "The cluster fails to serve requests, or quorumwatch cannot probe it.",
            },
        )

    def test_the_text_has_the_harm_the_first_step_the_cause_each_damage_once_and_one_link(self):
        title, text, event = self.message("split brain")
        self.assertEqual(title, "redis sessions: " + summary("SplitBrain"))
        self.assertEqual(
            text.splitlines()[:-1],
            [
                "Problem: redis sessions: as seen from node-2, two leaders accept writes.",
                "First step: Stop writes to 10.0.1.1.",
                f"Cause: {CAUSE}",
                "Problem: redis sessions: 774B were written only to 10.0.1.1. The host is db-1.",
                "Reported by: node-1, node-2",
                f"Incident: {INCIDENT}",
            ],
        )
        self.assertTrue(text.splitlines()[-1].startswith("Silence: "), text)
        self.assertEqual(
            (event["routing_key"], event["payload"]["severity"], event["client_url"]), ("secret", "critical", INCIDENT)
        )
        self.assertEqual(self.received("slack", "split brain").raw["title_link"], INCIDENT)

    def test_every_shipped_alert_has_a_short_title_its_whole_description_and_its_link(self):
        for name, (example, *_) in EXAMPLES.items():
            with self.subTest(name):
                annotations = example["annotations"]
                title, text, _ = self.received("slack", name)
                self.assertLessEqual(len(title), 120)
                self.assertTrue(title.endswith(": " + summary(name)), title)
                # Slack collapses a message after 700 characters.
                self.assertIn(" ".join(annotations.get("first_step", "").split()), html.unescape(text)[:700])
                description = " ".join(annotations["description"].split())
                self.assertTrue(html.unescape(text).startswith(f"Problem: {description}"), text)
                self.assertEqual(text.splitlines()[-2], f"Details: {annotations['runbook_url']}")

    def test_the_members_have_one_line_after_the_harm_and_the_first_step(self):
        self.assertEqual(
            self.message("members").text.splitlines()[:-2],
            [
                "Problem: no quorum.",
                "First step: Check 10.0.0.1.",
                f"Members: {MEMBERS}",
                "Problem: no known leader. Members: this is only prose.",
                "Reported by: a",
            ],
        )

    def test_the_sides_of_a_split_brain_have_one_line_each(self):
        self.assertEqual(
            self.message("sides").text.splitlines()[:-2],
            [
                "Problem: split brain. Writes will be lost.",
                "First step: Hold the writes.",
                "Sides:",
                "- a is the old leader.",
                "- b is the new leader.",
            ],
        )

    def test_titles(self):
        for case, title in (
            ("long name", "customer-ses…on-eu-west-1b: " + summary("SplitBrainAcrossDaemons")),
            ("long summary", ("postgres orders:" + " replication" * 9)[:119] + "…"),
            ("site", "east postgres orders: " + summary("NoLeader")),
            ("link", "Warning: node-1 and node-2: " + summary("LinkFault")),
            ("many warnings", "Warning: postgres orders: " + summary("MemberUnanswered")),
            ("confirmed", "redis sessions: " + summary("SplitBrain")),
        ):
            with self.subTest(case):
                self.assertEqual(self.message(case).title, title)

    def test_the_copies_of_two_daemons_are_one_problem(self):
        text = self.message("copies").text
        self.assertEqual(text.count("Problem: "), 1, text)
        self.assertRegex(text, "Reported by: (a, b|b, a)")

    def test_the_prepared_silence_covers_all_daemons_but_no_other_fault(self):
        self.assertEqual(
            filter_of(self.message("silence").text),
            '{alertname="QuorumwatchNoLeader",severity="critical",worsened="",case="silence",cluster="east 1",'
            'fault="postgres orders: outage",render="all",system="postgres",target="orders"}',
        )

    def test_the_prepared_silence_does_not_cover_worse_harm(self):
        case = "silenced shards"
        create_silence(f"http://{self.address}", self.message(case).text)
        later = {
            "another daemon": alert("NoLeader control", scope="a"),
            "more shards": alert("NoLeader control", scope="d", worsened="4"),
            "whole cluster": alert("NoLeader control"),
        }
        copies = [in_case(case, [raised], {"render": "all", "pod": name})[0] for name, raised in later.items()]
        self.request("/api/v2/alerts", json.dumps(with_fault(copies)).encode())
        listed = json.loads(self.request("/api/v2/alerts?filter=case%3D%22silenced%20shards%22"))
        self.assertEqual(
            {entry["labels"]["pod"]: entry["status"]["state"] for entry in listed if "pod" in entry["labels"]},
            {"another daemon": "suppressed", "more shards": "active", "whole cluster": "active"},
        )

    def test_a_lost_rack_lists_each_host_once(self):
        message = self.message("rack")
        self.assertEqual(message.title, "Warning: several hosts: " + summary("HostUnreachable"))
        hosts = re.search(r"(?m)^Hosts: (.*)", message.text)[1].split(", ")
        self.assertCountEqual(hosts, [f"node-{n}" for n in range(40)])

    def test_text_from_servers_stays_text(self):
        self.assertEqual(
            self.message("markup").text.splitlines()[:-2],
            [f"Problem: {MARKUP} . First step: none", f"First step: {MARKUP}", f"Cause: {MARKUP}"],
        )
        slack, mail = self.received("slack", "markup"), self.received("email", "markup")
        self.assertNotRegex(slack.title + slack.text, "[<>]")
        self.assertEqual(slack.raw["mrkdwn_in"], ["pretext"])
        self.assertNotIn("Bcc", mail.raw)

    def test_a_large_group_is_shortened_but_keeps_each_kind_of_problem(self):
        text = self.message("many queues").text
        self.assertLess(len(text), 2400)
        self.assertIn("More alerts are firing, 40 in all.", text)
        self.assertIn("Problem: Errant transactions.", self.message("many warnings").text)

    def test_an_alert_without_annotations_or_a_known_severity_is_sent(self):
        title, text, event = self.message("foreign")
        self.assertEqual(
            (title, text.splitlines()[0], event["payload"]["severity"]),
            ("quorumwatch: BackupMissing", "Problem: BackupMissing", "error"),
        )

    def test_the_end_of_the_fault_closes_the_incident(self):
        first, _, _ = (self.received(receiver, "resolved") for receiver in FORMATS)
        self.post("resolved", TEXTS["resolved"], {"render": "all"}, endsAt=datetime.now(UTC).isoformat())
        last = self.message("resolved", resolved=True)
        self.assertEqual(last.raw["event_action"], "resolve")
        self.assertEqual(
            (last.title, last.raw["dedup_key"]),
            ("Resolved: postgres orders: " + summary("NoLeader"), first.raw["dedup_key"]),
        )
        self.assertEqual(
            last.text.splitlines()[:-1], ["No longer firing: " + EXAMPLES["NoLeader"][0]["annotations"]["summary"]]
        )

    def test_a_page_that_ends_without_evidence_does_not_read_as_resolved(self):
        for receiver in FORMATS:
            self.received(receiver, "given up")
        ended = [
            alert("NoLeader orders", {"resolution": "no recovery seen", "description": "No primary responds."}),
            alert("QuorumLost orders"),
        ]
        self.post("given up", ended, {"render": "all"}, endsAt=datetime.now(UTC).isoformat())
        title, text, event = self.message("given up", resolved=True)
        self.assertEqual(title, "No recovery seen: postgres orders: " + summary("NoLeader"))
        self.assertIn("No recovery seen: No primary responds.", text.splitlines())
        self.assertIn(f"No longer firing: {summary('QuorumLost')}.", text.splitlines())
        self.assertEqual(event["event_action"], "resolve")


if __name__ == "__main__":
    unittest.main()
