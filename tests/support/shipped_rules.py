"""The shipped rules as the daemon evaluates them, for checks that have no build. Mirrors daemon/alerting/rules/scraped_series.cpp."""

import re
from pathlib import Path

import yaml

from support.paths import ROOT

SCRAPED = "quorumwatch:scraped:"
ONLY_IN_PROMETHEUS = "scrapes.rules.yml"


def alerts():
    """Each alerting rule, with its `file`, the sources of scraped series in its `expr`, and the verdict's hold as its `for`."""
    sources = {}
    codes = Path(ROOT, "daemon/alerting/health/codes.cpp").read_text(encoding="utf-8")
    holds = re.findall(r"QW_CODE\((\w+)\)[^}]*\.hold = (\d+)", codes)

    def source(use):
        return re.match(r"[\w:]+", sources[use[1]])[0] + "{" if use[2] else sources[use[1]]

    def inlined(expression):
        return re.sub(rf"({SCRAPED}\w+)(\{{?)", source, " ".join(expression.split()))

    for file in sorted(Path(ROOT).glob("dashboards/alerts/*.rules.yml")):
        for group in yaml.load(file.read_text(encoding="utf-8"), yaml.CSafeLoader)["groups"]:
            for rule in group["rules"]:
                if "alert" in rule:
                    held = [time for code, time in holds if rule["expr"].endswith(f'"{code}"}}) == 2')]
                    hold = {"for": f"{held[0]}s"} if held else {}
                    yield rule | hold | {"expr": inlined(rule["expr"]), "file": file.name}
                elif rule["record"].startswith(SCRAPED):
                    sources[rule["record"]] = ""
                    sources[rule["record"]] = inlined(re.split(rf"\s\S+\s{SCRAPED}", rule["expr"])[0])
