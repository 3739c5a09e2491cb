"""Compares the notifications of a run with what its clients experienced. README.md defines the scores."""

import collections
import dataclasses
import math
import re
import statistics
from typing import Any, NamedTuple

from support.multi_host.campaign import content, outages
from support.multi_host.campaign.content import BLIND, LOST_DATA, SPLIT, name_of
from support.multi_host.campaign.grouping import unix_time

Json = dict[str, Any]
# A page for a short failure may arrive this long after it: a probe interval, an evaluation and the delivery.
LATE_PAGE_SECONDS = 15
# A page is late after this many failing seconds beyond the failover time. The daemon may assume 45 s, and adds 15 s.
LONGEST_DELAY_SECONDS = 60
# A client can notice a recovery this much later than the daemon, because its last attempt has to time out.
CLIENT_DELAY_SECONDS = 5
# Warnings wait five minutes, and the warning about a consumer begins its wait at a lag of ten.
LASTING_FAULT_SECONDS, LASTING_BACKLOG_SECONDS = 360, 930
# Asynchronous replication loses the last writes in any failover. Losing those of this many seconds must page.
LOSS_SECONDS = 10
# Alertmanager can delay a warning by this much.
WARNING_DELAY_SECONDS = 60
# A page and a warning, each with one update and its resolution.
MOST_MESSAGES = 6

# Risks to data that clients cannot observe, and the faulty resources that make each of them real.
_RISKS = {
    "DiskFault": {"disk"},
    "IsolatedLeader": {"link", "path", "port"},
    **{name: {"clock"} for name in ("ClockSkewed", "ClocksApart", "HostClockSkewed")},
}
# The parts of a cause that name its witnesses, or that leave open which side is at fault.
_WITNESSES = r"quorumwatch on \S+|(cut off from|with its peers on|either its own) .*?(\. |$)"
_WORDS = {
    "resolver": r"DNS|resolve",
    "account": r"(?i)login|log in|password|authenticat|token|WRONGPASS|access denied|ACL not found",
    "wiped": r"(?i)identity|lost|empty|reset|data is missing",
    "consumer": r"(?i)consum|backlog",
    "connections": r"(?i)connection|clients",
}


class Miss(NamedTuple):
    kind: str
    subject: str
    detail: str

    def __str__(self) -> str:
        return f"{self.kind}: {self.subject}: {self.detail}"


@dataclasses.dataclass
class Verdict:
    misses: list[Miss] = dataclasses.field(default_factory=list)
    # For each score, one value for each outage, fault or page. A check has the values true and false.
    values: dict[str, list[float]] = dataclasses.field(default_factory=lambda: collections.defaultdict(list))
    # The faults whose right cause was stated.
    causes: list[str] = dataclasses.field(default_factory=list)


def _text(alert: Json, *annotations: str) -> str:
    hosts = [alert["labels"].get(key, "") for key in ("host", "peer")]
    return " ".join([*hosts, *(alert["annotations"].get(key, "") for key in annotations)]).strip()


def _subject(alert: Json) -> str:
    return str(alert["labels"].get("target") or alert["labels"].get("host") or "the daemon")


def _concerns(alert: Json, cluster: str) -> bool:
    if "target" in alert["labels"]:
        return _subject(alert) == cluster
    return re.search(rf"(?<![\w-]){re.escape(cluster)}(?![\w-])", _text(alert, "description", "effects")) is not None


@dataclasses.dataclass
class Incident:
    """What a receiver opens for the first notification of a group, and closes when none of its alerts fires."""

    start: float
    end: float = math.inf
    alerts: list[Json] = dataclasses.field(default_factory=list)

    @property
    def names(self) -> set[str]:
        return {name_of(alert) for alert in self.alerts}

    @property
    def is_page(self) -> bool:
        return any(alert["labels"].get("severity") == "critical" for alert in self.alerts)

    def concerns(self, cluster: str) -> bool:
        return not self.names <= BLIND and any(_concerns(alert, cluster) for alert in self.alerts)


def _announced_stay(incident: Incident) -> int:
    """The seconds after its recovery that an alert about a recurring problem says it stays, with the delivery, or 0."""
    texts = " ".join(alert["annotations"].get("description", "") for alert in incident.alerts)
    minutes = re.findall(r"stays until it has been absent for ([25]) minutes", texts)
    return 60 * int(max(minutes)) + LATE_PAGE_SECONDS if minutes else 0


def _resolved_at(alert: Json) -> float:
    """When Alertmanager learned of the resolution. The receiver is notified up to a `group_interval` later."""
    return max(unix_time(alert["endsAt"]), float(alert.get("receivedAt", 0)))


def incidents_of(notifications: list[Json]) -> list[Incident]:
    incidents: list[Incident] = []
    standing: dict[str, Incident] = {}
    for notification in sorted(notifications, key=lambda notification: notification["at"]):
        key, at = notification["groupKey"], notification["at"]
        if firing := [alert for alert in notification["alerts"] if alert["status"] == "firing"]:
            if key not in standing:
                standing[key] = Incident(at)
                incidents.append(standing[key])
            standing[key].alerts += firing
        elif key in standing:
            standing.pop(key).end = max(_resolved_at(alert) for alert in notification["alerts"])
    return incidents


class _Judge:
    def __init__(self, record: Json) -> None:
        self._record, self._faults, self._clusters = record, record["faults"], record["clusters"]
        self._incidents = incidents_of(record["notifications"])
        self._pages = [incident for incident in self._incidents if incident.is_page]
        self._delivered = [(message["at"], alert) for message in record["notifications"] for alert in message["alerts"]]
        self.verdict = Verdict()

    def _check(self, score: str, holds: bool, miss: Miss) -> None:
        self.verdict.values[score].append(holds)
        if not holds:
            self.verdict.misses.append(miss)

    def _period(self, start: float, end: float) -> str:
        began = self._record["began"]
        return f"from {start - began:.0f} s" + (f" to {end - began:.0f} s" if end < math.inf else "")

    def _describe(self, *incidents: Incident) -> str:
        return ", ".join(f"{'+'.join(sorted(one.names))} {self._period(one.start, one.end)}" for one in incidents)

    def _failures(self, name: str, **wanted: str) -> list[outages.Period]:
        clients = [client for client in self._clusters[name]["clients"] if wanted.items() <= client.items()]
        first = max(self._record["began"], self._record["daemons_started"])
        return outages.failures(clients, first, self._record["ended"])

    def _data_harmed_at(self, name: str) -> float:
        cluster = self._clusters[name]
        times = [start for start, _ in cluster["two_writers"]]
        times += [cluster["lost_between"][0]] if cluster["lost_writes"] else []
        times += [
            fault["began"]
            for fault in self._faults
            if fault["target"] == name and fault["mode"] in ("wiped", "mistaken")
        ]
        return float(min(times, default=math.inf))

    def _reports_lost_data(self, page: Incident) -> bool:
        return bool(page.names & LOST_DATA) and any(
            page.concerns(name) and self._data_harmed_at(name) < page.end for name in self._clusters
        )

    def score_outages(self, name: str) -> None:
        cluster = self._clusters[name]
        found = outages.find(self._failures(name, kind="write", machine="outside"), cluster["failover_seconds"])
        for outage in found:
            pages = [
                page
                for page in self._pages
                if page.concerns(name) and page.start <= outage.end + LATE_PAGE_SECONDS and page.end > outage.start
            ]
            detail = f"outage {self._period(outage.start, outage.end)}; pages: {self._describe(*pages) or 'none'}"
            if outage.must_page:
                self._score_coverage(name, outage, [page for page in pages if page.start <= outage.end], detail)
            # Lost data is separate damage, whose page has a period of its own.
            if pages := [page for page in pages if not self._reports_lost_data(page)]:
                self._check("one page", len(pages) == 1, Miss("several pages", name, detail))
                watched_until = min([self._record["ended"], *(one.start for one in found if one.start > outage.end)])
                self._score_resolution(name, outage, max(pages, key=lambda page: page.end), watched_until, detail)

    def _score_coverage(self, name: str, outage: outages.Outage, pages: list[Incident], detail: str) -> None:
        cluster = self._clusters[name]
        score = "paged with the check" if cluster["write_check"] else "paged without the check"
        if not pages:
            self._check(score, False, Miss("no page", name, detail))
            return
        start, end = outages.merged((page.start, page.end) for page in pages)[0]
        self._check(score, end >= outage.end - CLIENT_DELAY_SECONDS, Miss("page ended early", name, detail))
        failed = self._failures(name, kind="write", machine="outside")
        waited = sum(max(0, min(last, start) - max(first, outage.start)) for first, last in failed)
        is_in_time = waited <= cluster["failover_seconds"] + LONGEST_DELAY_SECONDS
        self._check("in time", is_in_time, Miss("late page", name, detail))
        if start >= outage.start:
            self.verdict.values["delay"].append(start - outage.start)
            self.verdict.values["delay beyond failover"].append(
                max(0, start - outage.start - cluster["failover_seconds"])
            )

    def _score_resolution(
        self, name: str, outage: outages.Outage, last_page: Incident, watched_until: float, detail: str
    ) -> None:
        end = last_page.end
        # The cluster has not recovered while a client on a member's machine still fails.
        recovery = next(last for _, last in self._failures(name, kind="write") if last >= outage.end)
        seconds = max(0, min(end, watched_until) - recovery)
        is_late = seconds > (_announced_stay(last_page) or outage.recovery_seconds)
        if is_late or end <= watched_until:
            self.verdict.values["resolution after flapping" if outage.is_flapping else "resolution"].append(seconds)
            self._check("resolved", not is_late, Miss("page ended late", name, detail))

    def score_lost_data(self, name: str) -> None:
        cluster = self._clusters[name]
        pages = [page for page in self._pages if page.concerns(name)]
        paged = [
            any(
                page.names & SPLIT
                and page.start <= start + LONGEST_DELAY_SECONDS
                and page.end >= end - CLIENT_DELAY_SECONDS
                for page in pages
            )
            for start, end in cluster["two_writers"]
            if end - start >= LOSS_SECONDS
        ]
        start, end = cluster["lost_between"] if cluster["lost_writes"] else (0, 0)
        if end - start >= LOSS_SECONDS:
            paged.append(any(page.names & {*LOST_DATA, "IsolatedLeader"} and page.end > start for page in pages))
        if paged:
            detail = f"{cluster['lost_writes']} lost writes, {len(cluster['two_writers'])} periods with two writers"
            self._check("lost data", all(paged), Miss("no page for lost data", name, detail))

    def score_consumers(self, name: str) -> None:
        for start, end in self._failures(name, kind="consume"):
            if end - start > LASTING_BACKLOG_SECONDS:
                alerted = any(one.concerns(name) and one.start <= end and one.end > start for one in self._incidents)
                self._check("consumers", alerted, Miss("no alert for a backlog", name, self._period(start, end)))

    def _reports_mnesia_split(self, name: str, page: Incident) -> bool:
        """Such a split outlasts its fault, and the clients' quorum queue does not notice it."""
        return (
            self._clusters[name]["system"] == "rabbitmq"
            and page.names <= {"SplitBrain"}
            and any(fault["began"] <= page.start <= (self._record["recovered"] or math.inf) for fault in self._faults)
        )

    def _is_harmed(self, name: str, page: Incident, faults: list[Json]) -> bool:
        """Whether clients were failing, or data was at risk, when the page arrived."""
        machines = set(self._clusters[name]["machines"])
        is_about_consumers = any(alert.startswith(("Consumer", "Queue", "Retention")) for alert in page.names)
        failed = self._failures(name) if is_about_consumers else self._failures(name, kind="write")
        down = {
            machine
            for fault in faults
            if fault["mode"] in ("dead", "frozen")
            and (fault["resource"] in ("host", "link") or (fault["resource"] == "process" and fault["target"] == name))
            for machine in fault["machines"]
        }
        return (
            any(start <= page.start <= end + LATE_PAGE_SECONDS for start, end in outages.bursts(failed))
            or self._reports_lost_data(page)
            or self._reports_mnesia_split(name, page)
            or len(machines) / 2 < len(down & machines) < len(machines)
        )

    def score_pages(self) -> None:
        for page in self._pages:
            faults = [one for one in self._faults if one["began"] <= page.start <= one["ended"] + LATE_PAGE_SECONDS]
            resources = {fault["resource"] for fault in faults}
            is_justified = any(resources & _RISKS.get(name, set()) for name in page.names) or any(
                page.concerns(name) and self._is_harmed(name, page, faults) for name in self._clusters
            )
            # TargetDown is also the released alert for a login that all members reject.
            blind_names = BLIND | ({"TargetDown"} if resources & {"account", "resolver"} else set())
            if faults and not is_justified and page.names <= blind_names:
                self.verdict.values["blind"].append(True)
            else:
                self._check(
                    "justified", is_justified, Miss("false page", _subject(page.alerts[0]), self._describe(page))
                )

    def _is_true(self, alert: Json, at: float) -> bool:
        name, subject = name_of(alert), _subject(alert)
        if name not in LOST_DATA or subject not in self._clusters:
            return content.is_permitted(self._record, alert, at)
        return self._data_harmed_at(subject) <= at + CLIENT_DELAY_SECONDS or self._reports_mnesia_split(
            subject, Incident(unix_time(alert["startsAt"]), alerts=[alert])
        )

    def score_content(self) -> None:
        """Each alert name counts once for each subject, however often it was sent."""
        resources = {fault["resource"] for fault in self._faults}
        copies = collections.defaultdict(list)
        for at, alert in self._delivered:
            copies[f"{name_of(alert)} {_subject(alert)}"].append((at, alert))
        for subject, sent in copies.items():
            failures = {
                "wrong alert": [_text(alert, "description") for at, alert in sent if not self._is_true(alert, at)],
                "wrong cause": [
                    cause
                    for cause in (content.cause_of(alert) for _, alert in sent)
                    if any(map(resources.isdisjoint, content.resources_blamed_by(cause)))
                ],
                "wrong advice": [_text(alert, "first_step") for _, alert in sent if not content.has_safe_advice(alert)],
            }
            self.verdict.misses += [Miss(kind, subject, texts[0]) for kind, texts in failures.items() if texts]
            self.verdict.values["content"].append(not any(failures.values()))

    def score_cause(self, fault: Json) -> None:
        name = f"{fault['mode']} {fault['resource']}"
        # A changed annotation sends no notification, so a cause that is found late may come only with the resolution.
        statuses = {
            alert["status"]
            for at, alert in self._delivered
            if at >= fault["began"]
            and any(fault["resource"] in blamed for blamed in content.resources_blamed_by(content.cause_of(alert)))
            and (not fault["machines"] or self._machines_in(content.cause_of(alert)) & set(fault["machines"]))
        }
        self.verdict.causes += [name] if statuses else []
        self.verdict.causes += [f"{name}, while firing"] if "firing" in statuses else []
        has_paged = any(fault["began"] <= page.start <= fault["ended"] for page in self._pages)
        if has_paged and content.needs_cause(self._record, fault):
            self._check("cause", bool(statuses), Miss("no cause", name, ", ".join(fault["machines"])))
            self.verdict.values["cause while firing"].append("firing" in statuses)

    def _machines_in(self, text: str) -> set[str]:
        machines = self._record["machines"].items()
        return {name for name, address in machines if re.search(rf"\b({name}|{re.escape(address)})(?!\d)", text)}

    def _points_at(self, fault: Json, text: str, whole: bool) -> bool:
        if words := _WORDS.get(fault["resource"]) or _WORDS.get(fault["mode"]):
            return re.search(words, text) is not None
        # The name of the cluster is enough for a fault in all of its processes.
        if fault["resource"] == "process" and set(fault["machines"]) == set(
            self._clusters[fault["target"]]["machines"]
        ):
            return fault["target"] in text
        found = set(fault["machines"]) & self._machines_in(text)
        return found == set(fault["machines"]) if whole else bool(found)

    def score_fault(self, fault: Json) -> None:
        name, machines = f"{fault['mode']} {fault['resource']}", ", ".join(fault["machines"])
        texts = [
            _text(alert, "cause", "description", "members")
            for notification in self._record["notifications"]
            if fault["began"] <= notification["at"] <= fault["ended"] + WARNING_DELAY_SECONDS
            for alert in notification["alerts"]
            if alert["status"] == "firing"
        ]
        # Beside another fault, an alert counts only for the fault that it points at.
        if len(self._faults) > 1:
            texts = [text for text in texts if self._points_at(fault, text, whole=False)]
        observed_seconds = fault["ended"] - max(fault["began"], self._record["daemons_started"])
        if fault["traversed"] and observed_seconds >= LASTING_FAULT_SECONDS:
            self._check("alerted", bool(texts), Miss("no alert", name, machines))
        if texts:
            self._check("named", self._points_at(fault, " ".join(texts), whole=True), Miss("not named", name, machines))

    def score_diagnoses(self) -> None:
        events = [*self._faults, *filter(None, [self._record["routine"]])]
        faulty = {machine for event in events for machine in event["machines"]}
        for fault in self._faults:
            if fault["mode"] == "wiped":
                faulty.update(self._clusters[fault["target"]]["machines"])
        wrong, has_diagnosis = "", False
        for alert in (alert for incident in self._incidents for alert in incident.alerts):
            # Only in an alert about a cause does the label `host` blame that host.
            is_cause = "target" not in alert["labels"] and name_of(alert) not in BLIND and "cause" in alert["labels"]
            claim = _text(alert, "cause") if is_cause else alert["annotations"].get("cause", "")
            blamed = self._machines_in(re.sub(_WITNESSES, "", claim))
            has_diagnosis |= bool(blamed)
            wrong = claim if blamed - faulty else wrong
        if has_diagnosis:
            self._check("exact", not wrong, Miss("blames a healthy machine", "diagnosis", wrong))

    def score_messages(self) -> None:
        counts = collections.Counter(_subject(message["alerts"][0]) for message in self._record["notifications"])
        for subject, count in counts.items():
            per_fault = count / max(1, len(self._faults))
            self.verdict.values["messages"].append(per_fault)
            self._check("few messages", per_fault <= MOST_MESSAGES, Miss("too many messages", subject, str(count)))

    def score_leftovers(self) -> None:
        """Covers the pages that belong to no outage, and the warnings."""
        for incident in self._incidents if self._record["recovered"] else ():
            allowed = _announced_stay(incident) or outages.RECOVERY_AFTER_FLAPPING_SECONDS
            allowed += 0 if incident.is_page else WARNING_DELAY_SECONDS
            is_late = min(incident.end, self._record["ended"]) > self._record["recovered"] + allowed
            if is_late and not self._reports_lost_data(incident):
                self.verdict.misses.append(Miss("still firing", _subject(incident.alerts[0]), self._describe(incident)))


def judge(record: Json) -> Verdict:
    evaluation = _Judge(record)
    for name in record["clusters"]:
        evaluation.score_outages(name)
        evaluation.score_lost_data(name)
        evaluation.score_consumers(name)
    for fault in record["faults"]:
        evaluation.score_fault(fault)
        evaluation.score_cause(fault)
    evaluation.score_pages()
    evaluation.score_content()
    evaluation.score_diagnoses()
    evaluation.score_messages()
    evaluation.score_leftovers()
    return evaluation.verdict


def scores(verdicts: list[Verdict]) -> list[tuple[str, str, bool]]:
    """Returns the rows (score, result, whether it meets its goal)."""

    def values(score: str) -> list[float]:
        return sorted(value for verdict in verdicts for value in verdict.values[score])

    def share(score: str, goal: float = 1) -> tuple[str, bool]:
        results = values(score)
        return f"{sum(results)} of {len(results)}", sum(results) >= goal * len(results)

    def spread(score: str, *goals: float) -> tuple[str, bool]:
        """The goals are for the median, the 90th percentile and the maximum."""
        if not (results := values(score)):
            return "none", True
        figures = statistics.median(results), results[math.ceil(0.9 * len(results)) - 1], results[-1]
        text = "median {:.0f}, 90% within {:.0f}, at most {:.0f}".format(*figures)
        return f"{text} ({len(results)})", all(figure <= goal for figure, goal in zip(figures, goals, strict=False))

    pages = values("justified")
    return [
        ("Outages with a page that stood until recovery, with the write check", *share("paged with the check")),
        ("The same without the write check", *share("paged without the check")),
        ("Pages that arrived within 60 s beyond the failover time", *share("in time")),
        ("Seconds to the receiver, beyond the failover time", *spread("delay beyond failover", 15, 30)),
        ("The same from the start of the outage", *spread("delay")),
        (
            "Pages although clients were served and no data was at risk",
            f"{pages.count(False)} of {len(pages)}",
            all(pages),
        ),
        ("Pages about a blind monitor", str(len(values("blind"))), True),
        ("Paged outages with exactly one page", *share("one page")),
        ("Pages that ended within 30 s, or as documented after flapping", *share("resolved")),
        ("Seconds from recovery to the end of the page", *spread("resolution")),
        ("The same after flapping", *spread("resolution after flapping")),
        ("Losses of data and split brains that paged", *share("lost data")),
        ("Lasting backlogs that raised an alert", *share("consumers")),
        ("Lasting faults that raised an alert", *share("alerted")),
        ("Faults whose notifications name the faulty resource", *share("named", 0.9)),
        ("Alerts whose name, cause and advice fit the fault", *share("content")),
        ("Paged faults whose required cause was stated", *share("cause")),
        ("The same before the resolution", *share("cause while firing")),
        ("Runs whose diagnoses blame only faulty machines", *share("exact")),
        ("Messages for each fault and target or host", *spread("messages", math.inf, math.inf, MOST_MESSAGES)),
    ]
