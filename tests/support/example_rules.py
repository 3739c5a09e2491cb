"""The example rules of docs/signals.md, and the sample lines and queries on that page."""

import re
from pathlib import Path

import yaml

from support import blocks
from support.paths import ROOT

PAGE = f"{ROOT}/docs/signals.md"
FILE = Path(ROOT, "dashboards/examples/six-signals.rules.yml")


def rules():
    (group,) = yaml.safe_load(FILE.read_text())["groups"]
    return {rule["alert"]: rule for rule in group["rules"]}


def printed(info, alert=""):
    """The blocks of this kind on the page, or in the section that has the alert."""
    sections = re.split(r"(?m)^## ", Path(PAGE).read_text())
    text = "".join(section for section in sections if f"- alert: {alert}" in section or not alert)
    return [block.text for block in blocks.read(text, PAGE) if block.info == info]


def check_on_fault(alert, query, wait, **labels):
    """Waits until the alert's expression finds the faulty series, and compares the page's section with the live series.

    `query` returns the label sets of an expression's result. `wait` takes a condition and its description."""

    def finds_the_fault(expression):
        return lambda: [found for found in query(expression) if labels.items() <= found.items()]

    wait(finds_the_fault(rules()[alert]["expr"]), f"{alert} to find {labels}")
    for line in "".join(printed("prom", alert)).splitlines():
        name, shown = line.partition("{")[0], set(re.findall(r'(\w+)="', line))
        for series in wait(finds_the_fault(name), name):
            assert set(series) - {"__name__", "job", "instance"} == shown, f"{line} differs from {series}"
    (expression,) = printed("promql", alert)
    wait(lambda: query(expression), f"a result of {expression}")
