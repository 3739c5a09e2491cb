"""Scores a run from its record. The judge knows an alert only by its severity, time, target and the machines in its text."""

import dataclasses
import itertools
import re
import statistics

# A longer gap between two successful requests of a client must page.
OUTAGE_SECONDS = 90
# Up to this gap, with at most this share of the time lost in gaps, clients count as served.
SERVED_GAP_SECONDS, SERVED_LOST_SHARE = 10, 0.2
# The time to the page is measured for gaps of at least this length.
TIMED_GAP_SECONDS = 30
# Alertmanager may send a notification this long after its alert began.
DELIVERY_SECONDS = 60
# If the test's own process woke up this late, the daemons and the servers were starved too.
SPOILING_STALL_SECONDS = 1.5
# The share of the CPU, over a minute, from which servers respond slowly without a fault.
SPOILING_LOAD = 0.95
_WORDS = {
    "resolver": r"DNS|resolve",
    "account": r"(?i)login|log in|password|authenticat|token|WRONGPASS|access denied|ACL not found",
    "wiped": r"(?i)identity|lost|empty|reset|data is missing",
}
_ABOUT_LOST_DATA = r"(?i)written only|were lost|has lost its (data|log)|data is missing|identity|diverge|reset"


@dataclasses.dataclass
class Verdict:
    seed: int
    write_check: bool
    must_page: list = dataclasses.field(default_factory=list)  # for each outage or loss, whether it paged
    alerted: list = dataclasses.field(default_factory=list)  # for each lasting fault
    named: list = dataclasses.field(default_factory=list)  # for each fault that notified
    counts: list = dataclasses.field(default_factory=list)  # of notifications, for each cluster that had any
    seconds_to_page: list = dataclasses.field(default_factory=list)
    false_page: bool = False
    wrong_diagnoses: int = 0
    still_firing: int | None = None  # None if the clusters did not recover
    misses: list = dataclasses.field(default_factory=list)


def is_spoiled(record):
    return record["longest_stall"] > SPOILING_STALL_SECONDS or record.get("highest_load", 0) > SPOILING_LOAD


def gaps_of(record, cluster):
    """(start, end) between the successful requests."""
    began, ended = record["began"], record["ended"]
    return list(
        itertools.pairwise([began, *(at for at, served in cluster["attempts"] if served and began < at < ended), ended])
    )


def _text(alert, *annotations):
    return " ".join(
        [
            *(alert["labels"].get(key, "") for key in ("host", "peer")),
            *(alert["annotations"].get(key, "") for key in annotations),
        ]
    ).strip()


def _brief(alert):
    return " ".join(alert["annotations"].get("description", "").split())[:140]


class _Judge:
    def __init__(self, record):
        self._record, self._faults = record, record["faults"]
        self.verdict = Verdict(record["plan"]["seed"], record["plan"]["write_check"])
        self._sent = [
            (notification["at"], alert)
            for notification in record["notifications"]
            for alert in notification["alerts"]
            if alert["status"] == "firing"
        ]
        self._pages = [(at, alert) for at, alert in self._sent if alert["labels"].get("severity") == "critical"]
        self._lost_data = any(cluster["lost_writes"] for cluster in record["clusters"].values()) or any(
            fault["mode"] == "wiped" for fault in self._faults
        )

    def _machines_in(self, text):
        return {
            name
            for name, address in self._record["machines"].items()
            if re.search(rf"\b({name}|{re.escape(address)})(?!\d)", text)
        }

    @staticmethod
    def _concerns(alert, cluster):
        target = alert["labels"].get("target")
        return target == cluster if target else re.search(rf"\b{cluster}\b", _text(alert, "description")) is not None

    def _first_page(self, name, start, end):
        return min(
            (at for at, alert in self._pages if self._concerns(alert, name) and start <= at <= end + DELIVERY_SECONDS),
            default=None,
        )

    def outages(self):
        for name, cluster in self._record["clusters"].items():
            for start, end in gaps_of(self._record, cluster):
                start = max(start, self._record["daemons_started"])
                # A page that was sent before the outage and still stands is enough.
                paged = self._first_page(name, self._record["began"], end) if end - start > TIMED_GAP_SECONDS else None
                if paged and paged >= start:
                    self.verdict.seconds_to_page.append(paged - start)
                if end - start > OUTAGE_SECONDS:
                    self._require(
                        self.verdict.must_page, paged, f"no page for an outage of {name} of {end - start:.0f} s"
                    )
            if cluster["lost_writes"]:
                paged = self._first_page(name, self._record["began"], self._record["ended"])
                self._require(
                    self.verdict.must_page,
                    paged,
                    f"no page for {cluster['lost_writes']} writes that {name} lost in a split brain",
                )

    def _require(self, results, holds, miss):
        results.append(bool(holds))
        if not holds:
            self.verdict.misses.append(miss)

    def _points_at(self, fault, text, whole):
        if words := _WORDS.get(fault["resource"]) or _WORDS.get(fault["mode"]):
            return re.search(words, text) is not None
        found = set(fault["machines"]) & self._machines_in(text)
        return found == set(fault["machines"]) if whole else bool(found)

    def faults(self):
        for fault in self._faults:
            name = f"the {fault['timing']} {fault['mode']} {fault['resource']}"
            during = [alert for at, alert in self._sent if fault["began"] <= at <= fault["ended"] + DELIVERY_SECONDS]
            about = [
                alert for alert in during if self._points_at(fault, _text(alert, "cause", "description"), whole=False)
            ]
            # Beside another fault, an alert counts only for the fault that it points at.
            raised = during if len(self._faults) == 1 else about
            if fault["timing"] != "brief":
                self._require(self.verdict.alerted, raised, f"no alert for {name}")
            if raised:
                self._require(
                    self.verdict.named,
                    any(self._points_at(fault, _text(alert, "cause", "description"), whole=True) for alert in about),
                    f"no notification names {name} ({', '.join(fault['machines'])})",
                )

    def diagnoses(self):
        wrong = set()
        for _, alert in self._sent:
            labelled, cause = _text(alert), alert["annotations"].get("cause", "")
            for claim, context in ((labelled, _text(alert, "description")), (cause, cause)):
                if self._machines_in(claim) and not any(
                    self._points_at(fault, claim if fault["machines"] else context, whole=False)
                    for fault in self._faults
                ):
                    wrong.add(" ".join(context.split())[:140])
        if self._record["plan"]["routine"]:
            return  # A server that is restarted on purpose is rightly reported as not running.
        self.verdict.wrong_diagnoses = len(wrong)
        self.verdict.misses += [f"blames a healthy machine: {text}" for text in sorted(wrong)]

    def _was_served(self, cluster):
        gaps = [end - start for start, end in gaps_of(self._record, cluster)]
        lost = sum(gap for gap in gaps if gap > SERVED_GAP_SECONDS / 2)
        return max(gaps) <= SERVED_GAP_SECONDS and lost <= SERVED_LOST_SHARE * sum(gaps)

    def _is_at_risk(self):
        """Data was lost, a clock was wrong, the daemon was blind, or a cluster had faults on two of its three machines."""
        lasting = [fault for fault in self._faults if fault["timing"] != "brief"]
        hit = [set(fault["machines"][:1]) for fault in lasting]
        return (
            self._lost_data
            or any(fault["resource"] in ("clock", "resolver", "account") for fault in lasting)
            or any(
                len(set().union(*hit) & set(cluster["machines"])) > 1 for cluster in self._record["clusters"].values()
            )
        )

    def false_pages(self):
        if self._pages and not self._is_at_risk() and all(map(self._was_served, self._record["clusters"].values())):
            self.verdict.false_page = True
            self.verdict.misses.append(f"paged although clients were served: {_brief(self._pages[0][1])}")

    def counts(self):
        for name in self._record["clusters"]:
            seen, count = set(), 0
            for notification in self._record["notifications"]:
                new = {
                    alert["fingerprint"]
                    for alert in notification["alerts"]
                    if alert["status"] == "firing" and self._concerns(alert, name)
                } - seen
                seen |= new
                seen -= {alert["fingerprint"] for alert in notification["alerts"] if alert["status"] == "resolved"}
                count += bool(new)
            if count:
                self.verdict.counts.append(count / max(1, len(self._faults)))
            if count > 2 * max(1, len(self._faults)):
                self.verdict.misses.append(f"{count} notifications for {name}")

    def leftovers(self):
        if self._record["recovered"] is None:
            return
        left = {
            _brief(alert)
            for alert in self._record["still_firing"]
            if alert["labels"].get("severity") in ("critical", "warning")
            and not (self._lost_data and re.search(_ABOUT_LOST_DATA, _text(alert, "description")))
        }
        self.verdict.still_firing = len(left)
        self.verdict.misses += [f"still firing: {text}" for text in sorted(left)]


def judge(record):
    evaluation = _Judge(record)
    for score in (
        evaluation.outages,
        evaluation.faults,
        evaluation.false_pages,
        evaluation.diagnoses,
        evaluation.counts,
        evaluation.leftovers,
    ):
        score()
    return evaluation.verdict


def scores(verdicts):
    """The rows (score, result, whether it meets its goal)."""

    def share(results, goal):
        return f"{sum(results)} of {len(results)}", sum(results) >= goal * len(results)

    def joined(field, condition=lambda _: True):
        return [value for verdict in verdicts if condition(verdict) for value in getattr(verdict, field)]

    counts, delays = joined("counts") or [0], joined("seconds_to_page")
    recovered = [verdict.still_firing for verdict in verdicts if verdict.still_firing is not None]
    false_pages, wrong = (
        sum(verdict.false_page for verdict in verdicts),
        sum(verdict.wrong_diagnoses for verdict in verdicts),
    )
    return [
        (
            "Outages and lost writes that paged, with the write check",
            *share(joined("must_page", lambda result: result.write_check), 1),
        ),
        ("The same without the write check", *share(joined("must_page", lambda result: not result.write_check), 0)),
        ("Lasting faults that raised an alert", *share(joined("alerted"), 1)),
        (
            "Runs that paged although clients were served and nothing was at risk",
            f"{false_pages} of {len(verdicts)}",
            false_pages == 0,
        ),
        ("Faults whose notifications name the faulty resource", *share(joined("named"), 0.9)),
        ("Diagnoses that blame a healthy machine", str(wrong), wrong == 0),
        (
            "Notifications for each fault and cluster",
            f"median {statistics.median(counts):g}, at most {max(counts):g}",
            statistics.median(counts) <= 1 and max(counts) <= 2,
        ),
        (
            "Seconds from the start of an outage to the page",
            f"median {statistics.median(delays):.0f} of {len(delays)}" if delays else "no outage",
            not delays or statistics.median(delays) < 30,
        ),
        (
            "Alerts that still fire 2 minutes after recovery",
            f"{sum(recovered)} in {len(recovered)} runs",
            sum(recovered) == 0,
        ),
    ]
