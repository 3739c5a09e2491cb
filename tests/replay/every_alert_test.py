#!/usr/bin/env -S PYTHONPATH=tests /usr/bin/python3 -B
"""Checks that each shipped alert fires on what a probe reported, or is listed in alerts/exceptions.tsv. Needs no server.

alerts/NAME.rec.gz is a recording that ends during the fault. Its last round is repeated until the alert's `for:` period has passed."""
import argparse
import gzip
import json
import re
import sys
import tempfile
from pathlib import Path

import yaml

from support.conformance import replaying

HERE = Path(__file__).resolve().parent
ALERTS = sorted(name.removeprefix("Quorumwatch") for name in replaying.RULES)
EXCEPTIONS = dict(line.split("\t") for line in (HERE / "alerts/exceptions.tsv").read_text(encoding="utf-8").splitlines())
SETTINGS = yaml.safe_load((HERE / "alerts/settings.yml").read_text(encoding="utf-8"))
STEP_SECONDS = 15
HEAD = re.compile(r"round (system=\S+ target=\S+) number=(\d+) started=(\d+) at=(\d+)")


def path(name):
    return HERE / "alerts" / f"{name}.rec.gz"


def for_seconds(name):
    period = "" if name in SETTINGS["without_for"] else replaying.RULES["Quorumwatch" + name].get("for", "")
    return sum(int(count) * {"s": 1, "m": 60, "h": 3600}[unit] for count, unit in re.findall(r"(\d+)([smh])", period))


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
        for head, text in sorted(last.values(), key=lambda one: int(one[0][3])):
            recording += f"round {head[1]} number={int(head[2]) + count} started={int(head[3]) + shift} at={int(head[4]) + shift}{text[head.end():]}"
    return recording


def raised(recording, overrides, interval="5s"):
    with tempfile.TemporaryDirectory(prefix="qw-replay-") as directory:
        config, file = Path(directory, "quorumwatch.yml"), Path(directory, "recording")
        rules = replaying.rule_settings({}) | {"overrides": overrides, "interval": interval}
        config.write_text(json.dumps({"defaults": {"thresholds": SETTINGS["thresholds"]}, "targets": [], "rules": rules}), encoding="utf-8")
        file.write_text(recording, encoding="utf-8")
        return [alert for alert, _ in replaying.rows(replaying.replay(f"--config.file={config}", file))]


def fires(name, recording):
    others = {"Quorumwatch" + other: {"enabled": False} for other in ALERTS if other != name}
    own = {"Quorumwatch" + name: {"for": "0s"}} if name in SETTINGS["without_for"] else {}
    return any(alert.name == name for alert in raised(continued(recording, for_seconds(name) + 60), others | own))


def problem(name):
    if name in EXCEPTIONS:
        return path(name).exists() and "has a recording, so remove it from alerts/exceptions.tsv"
    if not path(name).exists():
        return "has no recording: cause the fault, then run `tests/replay/every_alert_test.py --add RECORDING`"
    return not fires(name, gzip.decompress(path(name).read_bytes()).decode()) and "does not fire on its recording"


def excerpts(recording, alert):
    """Parts of a recording that end soon after the alert became pending, smallest first."""
    target = re.search(r"target=([^, ]+)", alert.labels)
    for only in ([f"target={target[1]}"] if target else []) + [""]:
        own = [one for one in rounds(recording) if one[1][1].endswith(only)]
        start = sum(int(head[4]) <= (alert.start + 1) * 10**9 for _, head, _ in own)
        for before, after in ((10, 0), (10, -1), (10, 3), (60, 10), (300, 10), (300, 60)):
            text, current = "quorumwatch-recording 1\n", None
            for run, _, lines in own[max(0, start - before):start + after]:
                text += ("" if run == current else run) + lines
                current = run
            yield text


def add(file):
    """Keeps an excerpt for each alert that has no recording yet and fires on this one."""
    data = file.read_bytes()
    recording = (gzip.decompress(data) if data.startswith(b"\x1f\x8b") else data).decode()
    overrides = {"Quorumwatch" + name: {"enabled": False} if path(name).exists() or name in EXCEPTIONS else {"for": "0s"} for name in ALERTS}
    # A test ends as soon as it has seen its alert.
    for alert in raised(continued(recording, STEP_SECONDS), overrides, "1s"):
        if path(alert.name).exists():
            continue
        if excerpt := next((one for one in excerpts(recording, alert) if fires(alert.name, one)), None):
            path(alert.name).write_bytes(gzip.compress(excerpt.encode(), mtime=0))
            print(f"added {path(alert.name).name}")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--add", type=Path, nargs="+", default=[], metavar="RECORDING", help=add.__doc__)
    for file in parser.parse_args().add:
        add(file)
    listed = set(EXCEPTIONS) | {file.name.split(".")[0] for file in HERE.glob("alerts/*.rec.gz")}
    problems = {name: text for name in ALERTS if (text := problem(name))} | dict.fromkeys(listed - set(ALERTS), "is not a shipped alert")
    for name, text in problems.items():
        print(f"Quorumwatch{name} {text}")
    print(f"{len(ALERTS)} alerts: {len(EXCEPTIONS)} exceptions, {len(problems)} problems")
    return bool(problems)


if __name__ == "__main__":
    sys.exit(main())
