"""Lets the daemon add its group label to alerts that a test then posts to Alertmanager itself."""

import json
import tempfile
from pathlib import Path
from typing import Any

from support.daemon import LocalDaemon
from support.receivers import Receivers
from support.waiting import PATIENCE, until

Alert = dict[str, Any]


def _rule(number: int, alert: Alert) -> dict[str, Any]:
    labels = alert["labels"] | {"number": str(number)}
    summary = {name: text for name, text in alert["annotations"].items() if name == "summary"}
    return {"alert": labels.pop("alertname"), "expr": "vector(1)", "labels": labels, "annotations": summary}


def with_fault(alerts: list[Alert]) -> list[Alert]:
    """Returns the alerts with the label `fault`, and with the summary that the daemon sends for them."""
    with tempfile.TemporaryDirectory(prefix="qw-faults-") as folder, Receivers() as receivers:
        rules = [_rule(number, alert) for number, alert in enumerate(alerts)]
        Path(folder, "rules.yml").write_text(json.dumps({"groups": [{"name": "examples", "rules": rules}]}))
        config = {
            "targets": [],
            "rules": {"files": ["rules.yml"], "builtin": False, "interval": "1s"},
            "alertmanagers": [f"http://{receivers.http}"],
            "alerting": {"watchdog": False},
        }
        Path(folder, "quorumwatch.yml").write_text(json.dumps(config))

        def sent() -> dict[int, Alert]:
            return {int(one["labels"]["number"]): one for body in receivers.messages("api/v2/alerts") for one in body}

        daemon = LocalDaemon(folder, Path(folder, "quorumwatch.yml"))
        try:
            until(lambda: len(sent()) == len(alerts), PATIENCE, lambda: f"{len(sent())} of {len(alerts)} alerts")
        finally:
            daemon.stop()
        return [
            {
                "labels": alerts[number]["labels"] | {"fault": one["labels"]["fault"]},
                "annotations": alerts[number]["annotations"]
                | {name: text for name, text in one["annotations"].items() if name in ("summary", "symptom")},
            }
            for number, one in sorted(sent().items())
        ]
