#!/usr/bin/env tests/python
"""Checks that each shipped alert fires on what a probe reported, and that its text names what was broken. Needs no server.

alerts/NAME.rec.gz is a recording that ends during the fault. Its last round is repeated until the alert's `for:` period has passed.
alerts/NAME.SYSTEM.rec.gz is a further recording, for a system that reaches the alert in its own way.
alerts/subjects.yml has what each description must contain, and alerts/exceptions.tsv the alerts without a recording of their own.
alerts/notifications.md shows the texts. QW_UPDATE_GOLDEN=1 rewrites it."""

import argparse
import difflib
import functools
import gzip
import json
import os
import re
import sys
import tempfile
from pathlib import Path

import yaml

from support import notification_texts, shipped_rules
from support.conformance import replaying
from support.multi_host import recordings
from support.multi_host.estate import configuration, write_configuration
from support.multi_host.faults import FAULTS

HERE = Path(__file__).resolve().parent
ALERTS = sorted(name.removeprefix("Quorumwatch") for name in replaying.RULES)
EXCEPTIONS = dict(
    line.split("\t") for line in (HERE / "alerts/exceptions.tsv").read_text(encoding="utf-8").splitlines()
)
SETTINGS = yaml.safe_load((HERE / "alerts/settings.yml").read_text(encoding="utf-8"))
SUBJECTS = yaml.safe_load((HERE / "alerts/subjects.yml").read_text(encoding="utf-8"))
NOTIFICATIONS = HERE / "alerts/notifications.md"
STEP_SECONDS = 15
# Until a consumer that makes no progress pages.
STALL_SECONDS = 900
# A warning waits this long for the alert of its cause.
WAIT_FOR_CAUSE_SECONDS = 330
# A page is not folded under a warning, and does not wait for one.
AS_PAGE = {"labels": {"severity": "critical"}}
# The journal, the incident view and replay keep this many bytes of an annotation.
JOURNAL_BYTES = 300
HEAD = re.compile(r"round (system=\S+ target=\S+) number=(\d+) started=(\d+) at=(\d+)")


def path(name):
    return HERE / "alerts" / f"{name}.rec.gz"


def for_seconds(name):
    period = "" if name in SETTINGS["without_for"] else replaying.RULES["Quorumwatch" + name].get("for", "")
    wait = replaying.WAITS.get("Quorumwatch" + name, 0)
    return wait + sum(
        int(count) * {"s": 1, "m": 60, "h": 3600}[unit] for count, unit in re.findall(r"(\d+)([smh])", period)
    )


def rounds(recording):
    """Each complete round: the line of the process that made it, its head, and its text."""
    run = ""
    for found in re.finditer(r"(?ms)^run [^\n]*\n|^round .*?(?=^round |^end$)", recording):
        if head := HEAD.match(found[0]):
            yield run, head, found[0] + "end\n"
        else:
            run = found[0]


def continued(recording, seconds):
    """The recording, followed by repetitions of each target's last round."""
    last = {head[1]: (head, text) for _, head, text in rounds(recording)}
    for count in range(1, seconds // STEP_SECONDS + 1):
        shift = count * STEP_SECONDS * 10**9
        for head, text in sorted(last.values(), key=lambda entry: int(entry[0][3])):
            recording += f"round {head[1]} number={int(head[2]) + count} started={int(head[3]) + shift} at={int(head[4]) + shift}{text[head.end() :]}"
    return recording


def replayed(recording, overrides, interval, *flags, targets=()):
    with tempfile.TemporaryDirectory(prefix="qw-replay-") as directory:
        config, file = Path(directory, "quorumwatch.yml"), Path(directory, "recording")
        rules = replaying.rule_settings({}) | {"overrides": overrides, "interval": interval}
        config.write_text(
            json.dumps({"defaults": {"thresholds": SETTINGS["thresholds"]}, "targets": targets, "rules": rules}),
            encoding="utf-8",
        )
        file.write_text(recording, encoding="utf-8")
        return replaying.replay(f"--config.file={config}", *flags, file)


def raised(recording, overrides, interval):
    return [alert for alert, _ in replaying.rows(replayed(recording, overrides, interval))]


def named(name, output):
    return [alert for alert in map(json.loads, output.splitlines()) if alert["alert"] == "Quorumwatch" + name]


def fires(name, recording, targets=()):
    """Each firing of the alert, with its annotations."""
    others = {"Quorumwatch" + other: {"enabled": False} for other in ALERTS if other != name}
    own = {"Quorumwatch" + name: {"for": "0s"}} if name in SETTINGS["without_for"] else {}
    seconds = for_seconds(name) + 60 + (STALL_SECONDS if name in SETTINGS["of_expected_consumers"] else 0)
    if name in SETTINGS["folded"]:
        seconds += WAIT_FOR_CAUSE_SECONDS
        # Without any rule of the verdict, the daemon assumes that Prometheus sends the alert of the cause.
        del others["QuorumwatchSplitBrain"]
        own["Quorumwatch" + name] = own.get("Quorumwatch" + name, {}) | AS_PAGE
    return named(name, replayed(continued(recording, seconds), others | own, "5s", "--output=json", targets=targets))


@functools.cache
def declared_pages(name):
    """The pages of an alert about a consumer, once that is declared."""
    target = {
        "system": "kafka",
        "name": SETTINGS["of_expected_consumers"][name],
        "bootstrap": ["127.0.0.1:9092"],
        "consumers": [{"match": ".*", "purpose": "work"}],
    }
    declared = fires(name, gzip.decompress(path(name).read_bytes()).decode(), [target])
    return [alert for alert in declared if alert["labels"]["severity"] == "critical"]


def declaration_problem(name, undeclared):
    """Checks that the alert pages once its consumer is declared, and at most warns before."""
    if any(alert["labels"]["severity"] != "warning" for alert in undeclared):
        return "pages for a consumer that is not expected to run"
    pages = declared_pages(name)
    return text_problem(name, pages) if pages else "does not page for a declared consumer"


@functools.cache
def replayed_on_several_hosts(fault, host, as_page):
    with tempfile.TemporaryDirectory(prefix="qw-replay-") as directory:
        config, file = Path(directory, "quorumwatch.yml"), Path(directory, "recording")
        settings = configuration(recordings.ADDRESS, host, FAULTS[fault].setup)
        rules = replaying.rule_settings({as_page: AS_PAGE} if as_page else {})
        write_configuration(config, settings | {"rules": settings.get("rules", {}) | rules})
        file.write_bytes(recordings.load(fault, host))
        return replaying.replay(f"--config.file={config}", "--output=json", file)


def text_problem(name, alerts):
    for text in (alert[key] for alert in alerts for key in ("description", "first_step")):
        if re.search(r"<error expanding|<no value>|%!|  | [.,]( |$)|\(s\)|\.\.( |$)", text):
            return f"has a malformed text: {text}"
    for alert in alerts:
        if not alert["first_step"]:
            return f"has no first step: {alert['description']}"
        if len(alert["first_step"].encode()) >= JOURNAL_BYTES - len("…".encode()):
            return f"has a first step that the journal shortens: {alert['first_step']}"
    descriptions = [
        " ".join(alert["annotations"].get(key, "") for key in ("description", "members", "sides")) for alert in alerts
    ]
    if not SUBJECTS.get(name):
        return f"is missing from alerts/subjects.yml: {descriptions}"
    return (
        not any(all(subject in text for subject in SUBJECTS[name]) for text in descriptions)
        and f"does not name {SUBJECTS[name]}: {descriptions}"
    )


def split_brain_problem():
    """The alert's own recording has two leaders of the same epoch, so their order is unknown there."""
    alerts = named("SplitBrain", replayed_on_several_hosts("partition", "monitor", ""))
    sides = alerts[0]["annotations"]["sides"].splitlines() if alerts else []
    old, new = (next((side for side in sides if re.search(rf"\b{age}\b", side)), "") for age in ("old", "new"))
    return (
        not ("10.0.0.1:6379" in old and "10.0.0.3:6379" in new and "choose" in alerts[0]["first_step"])
        and f"has the wrong leaders: {alerts}"
    )


def without_first_step():
    """Reads every rule, because an alert can have one for each severity."""
    return {
        rule["alert"].removeprefix("Quorumwatch")
        for rule in shipped_rules.alerts()
        if not rule["annotations"].get("first_step")
    }


@functools.cache
def firings(name):
    is_folded = name in SETTINGS["folded"]
    if name in SETTINGS["multi_host"]:
        alerts = named(name, replayed_on_several_hosts(*SETTINGS["multi_host"][name], name if is_folded else ""))
    else:
        alerts = fires(name, gzip.decompress(path(name).read_bytes()).decode()) if path(name).exists() else []
    return [alert | {"labels": alert["labels"] | {"severity": "warning"}} for alert in alerts] if is_folded else alerts


def notifications_problem():
    text = notification_texts.render(
        {
            name: firings(name) + (declared_pages(name) if name in SETTINGS["of_expected_consumers"] else [])
            for name in ALERTS
        }
    )
    if os.environ.get("QW_UPDATE_GOLDEN") == "1":
        NOTIFICATIONS.write_text(text, encoding="utf-8")
    changes = difflib.unified_diff(NOTIFICATIONS.read_text(encoding="utf-8").splitlines(), text.splitlines(), n=0)
    return "\n".join(changes)


def problem(name):
    if name not in SETTINGS["multi_host"]:
        if name in EXCEPTIONS:
            return path(name).exists() and "has a recording, so remove it from alerts/exceptions.tsv"
        if not path(name).exists():
            return "has no recording: cause the fault, then run `tests/replay/every_alert_test.py --add RECORDING`"
    alerts = firings(name)
    if name in SETTINGS["only_pages"]:
        return "fires for a consumer that is not expected to run" if alerts else declaration_problem(name, alerts)
    if not alerts:
        return "does not fire on its recording"
    return (
        text_problem(name, alerts)
        or (name == "SplitBrain" and split_brain_problem())
        or (name in SETTINGS["of_expected_consumers"] and declaration_problem(name, alerts))
    )


def further_problem(stem):
    alerts = fires(stem.partition(".")[0], gzip.decompress(path(stem).read_bytes()).decode())
    return text_problem(stem, alerts) if alerts else "does not fire on its recording"


def excerpts(recording, alert):
    """Parts of a recording that end soon after the alert became pending, smallest first."""
    target = re.search(r"target=([^, ]+)", alert.labels)
    for only in ([f"target={target[1]}"] if target else []) + [""]:
        own = [probe_round for probe_round in rounds(recording) if probe_round[1][1].endswith(only)]
        start = sum(int(head[4]) <= (alert.start + 1) * 10**9 for _, head, _ in own)
        for before, after in ((10, 0), (10, -1), (10, 3), (60, 10), (300, 10), (300, 60)):
            text, current = "quorumwatch-recording 1\n", None
            for run, _, lines in own[max(0, start - before) : start + after]:
                text += ("" if run == current else run) + lines
                current = run
            yield text


def add(file):
    """Keeps an excerpt for each alert that has no recording yet and fires on this one."""
    data = file.read_bytes()
    recording = (gzip.decompress(data) if data.startswith(b"\x1f\x8b") else data).decode()
    overrides = {
        "Quorumwatch" + name: {"enabled": False} if path(name).exists() or name in EXCEPTIONS else {"for": "0s"}
        for name in ALERTS
    }
    # A test ends as soon as it has seen its alert.
    for alert in raised(continued(recording, STEP_SECONDS), overrides, "1s"):
        if path(alert.name).exists():
            continue
        if excerpt := next((excerpt for excerpt in excerpts(recording, alert) if fires(alert.name, excerpt)), None):
            path(alert.name).write_bytes(gzip.compress(excerpt.encode(), mtime=0))
            print(f"added {path(alert.name).name}")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--add", type=Path, nargs="+", default=[], metavar="RECORDING", help=add.__doc__)
    for file in parser.parse_args().add:
        add(file)
    stems = {file.name.removesuffix(".rec.gz") for file in HERE.glob("alerts/*.rec.gz")}
    listed = {stem.partition(".")[0] for stem in (*EXCEPTIONS, *SUBJECTS, *stems)}
    problems = {name: text for name in ALERTS if (text := problem(name))} | dict.fromkeys(
        listed - set(ALERTS), "is not a shipped alert"
    )
    problems |= {stem: text for stem in sorted(stems) if "." in stem and (text := further_problem(stem))}
    problems |= dict.fromkeys(without_first_step(), "has no `first_step` annotation")
    for name, text in problems.items():
        print(f"Quorumwatch{name} {text}")
    print(f"{len(ALERTS)} alerts: {len(EXCEPTIONS)} exceptions, {len(problems)} problems")
    if changes := notifications_problem():
        print(f"{changes}\n{NOTIFICATIONS.name} is out of date: review these changes, and run with QW_UPDATE_GOLDEN=1")
    return bool(problems or changes)


if __name__ == "__main__":
    sys.exit(main())
