"""Reads the runbooks and the rules that they belong to: for tests/lint/runbooks, which checks them, and
tests/e2e/runbooks_test.py, which runs their commands."""
import dataclasses
import glob
import os
import pathlib
import re

from support import shipped_rules
from support.paths import ROOT

FOLDER = os.path.join(ROOT, "dashboards", "runbooks")
RULES = os.path.join(ROOT, "dashboards", "alerts", "*.rules.yml")
HEALTH = pathlib.Path(ROOT, "daemon", "alerting", "health")
# The verdict derives the waits of these codes from the failover time.
VARYING_WAITS = {"commits_hang", "no_leader", "quorum_lost", "reads_failing", "target_down", "writes_failing"}
# The finder of these times the consumer's pause itself, so their codes have no wait.
CONSUMER_WAITS = {"consumer_stopped": "5m", "consumer_hung": "15m"}


@dataclasses.dataclass
class Block:
    """What stands between two lines of three backticks."""
    page: str
    line: int
    info: str
    text: str
    section: str = ""  # the last "## " heading before it
    subsection: str = ""  # the last "### " heading in that section: a system

    @property
    def kind(self):
        """look, fix, lab, untried, compare, or what the page itself calls it."""
        words = self.info.split()
        if words[:1] != ["sh"]:
            return self.info
        return next((word for word in words[1:] if word in ("fix", "lab", "untried", "compare")), "look")

    @property
    def drill(self):
        """The name under which a drill runs this block."""
        return next((word.removeprefix("drill=") for word in self.info.split() if word.startswith("drill=")), "")

    @property
    def needs_administrator(self) -> bool:
        return self.info.endswith(" admin")

    def where(self):
        return f"dashboards/runbooks/{self.page}.md:{self.line}"


@dataclasses.dataclass
class Page:
    name: str
    text: str
    headings: list
    blocks: list
    prose: str  # the text without its blocks

    def procedures(self) -> dict[str, str]:
        """The prose of "How to fix" by system title. The part for all systems has an empty title."""
        section = self.prose.partition("\n## How to fix\n")[2].partition("\n## ")[0]
        parts = ["", *re.split(r"^### (.*)", section, flags=re.M)]
        return dict(zip(parts[::2], parts[1::2], strict=True))


def read_page(path):
    name = os.path.basename(path).removesuffix(".md")
    with open(path, encoding="utf-8") as file:
        text = file.read()
    headings, blocks, prose, block = [], [], [], None
    section = subsection = ""
    for number, line in enumerate(text.splitlines(), 1):
        if line.startswith("```"):
            if block is None:
                block = Block(name, number, line[3:].strip(), "", section, subsection)
            else:
                blocks.append(block)
                block = None
        elif block is not None:
            block.text += line + "\n"
        else:
            prose.append(line)
            if line.startswith("#"):
                headings.append(line)
            if line.startswith("## "):
                section, subsection = line[3:], ""
            elif line.startswith("### "):
                subsection = line[4:]
    return Page(name, text, headings, blocks, "\n".join(prose))


def pages():
    """Those of alerts, by name."""
    found = (read_page(path) for path in sorted(glob.glob(os.path.join(FOLDER, "Quorumwatch*.md"))))
    return {page.name: page for page in found}


def alerts():
    """What the rules say of each alert: expr, for, ends, severity, summary, runbook_url, file."""
    found = {}
    for rule in shipped_rules.alerts():
        # A second rule of the same name is the warning for a single member.
        found.setdefault(rule["alert"], {
            "expr": rule["expr"],
            "for": rule.get("for", ""),
            "severity": rule["labels"]["severity"],
            "summary": rule["annotations"]["summary"],
            "runbook_url": rule["annotations"].get("runbook_url", ""),
            "file": rule["file"],
        })
    codes = (HEALTH / "codes.cpp").read_text(encoding="utf-8")
    for rule in found.values():
        if code := re.match(r'[^{<]*quorumwatch_problem\{code=~?"(\w+)', rule["expr"]):
            rule["for"] = total_wait(code[1], rule["for"], codes)
            rule["ends"] = end_of_problem(code[1], codes)
        else:
            rule["ends"] = end_of_rule(rule["expr"])
    return found


def short_duration(seconds: int) -> str:
    return f"{seconds}s" if seconds % 60 else f"{seconds // 60}m"


def end_of_problem(code: str, codes: str) -> str:
    """When the verdict ends a problem, according to the table `codes`."""
    row = codes.split(f"QW_CODE({code})")[1].split("}")[0]
    times = {name: short_duration(int(value)) for name, value in re.findall(r"\.(calm|period|shortest) = (\d+)", row)}
    if "period" in times:
        return f"{times['period']} after the loss"
    if "shortest" in times:
        return f"at recovery, after at least {times['shortest']}"
    recovery = "the backlog shrinks" if '.what = "stalled"' in row else "recovery"
    return f"{times['calm']} after {recovery}" if "calm" in times else "at recovery"


def end_of_rule(expression: str) -> str:
    """A plain rule over a range still sees its events after they have stopped."""
    ranges = re.findall(r"\[(\d+)([smh])[\]:]", expression.split(" unless ")[0])
    if not ranges:
        return "at recovery"
    count, unit = max(ranges, key=lambda found: int(found[0]) * {"s": 1, "m": 60, "h": 3600}[found[1]])
    return f"up to {count}{unit} after recovery"


def total_wait(code: str, period: str, codes: str) -> str:
    """The verdict's wait for a code in the table `codes`, plus the rule's `for` period in seconds."""
    if code in VARYING_WAITS:
        return "varies"
    if code in CONSUMER_WAITS:
        return CONSUMER_WAITS[code]
    seconds = int(re.search(rf"QW_CODE\({code}\)[^}}]*\.wait = (\d+)", codes)[1]) + int(period.removesuffix("s") or 0)
    return short_duration(seconds) if seconds else ""


def metrics_of_verdict() -> set[str]:
    """The metrics that the finders of the verdict's problems read."""
    sources = (file.read_text(encoding="utf-8") for file in HEALTH.glob("*.cpp"))
    texts = [text for text in sources if "survey.add(" in text or "set_waits(" in text]
    texts += [file.read_text(encoding="utf-8") for file in pathlib.Path(ROOT, "probes").rglob("profile.hpp")]
    constants = {name for text in texts for name in re.findall(r"metric::k(\w+)", text)}
    return {"quorumwatch" + re.sub(r"[A-Z]", r"_\g<0>", name).lower() for name in constants}


def metric_names(table):
    return set(re.findall(r"^\| `([a-z_0-9]+)`", table, re.M))


def system_metrics():
    """The Metrics section of each page in docs/systems."""
    found = {}
    for path in glob.glob(os.path.join(ROOT, "docs", "systems", "*.md")):
        with open(path, encoding="utf-8") as file:
            found[os.path.basename(path).removesuffix(".md")] = file.read().partition("\n## Metrics\n")[2].partition("\n## ")[0]
    return found


def exporters(tables):
    """The metrics that only some systems export, each with these systems. `tables` has each system's table of metrics."""
    found = {}
    for system, table in tables.items():
        for name in metric_names(table):
            found.setdefault(name, set()).add(system)
    return found


def metrics():
    """The names of all metrics in the manual."""
    with open(os.path.join(ROOT, "docs", "metrics.md"), encoding="utf-8") as file:
        return metric_names(file.read()) | set(exporters(system_metrics()))


def variables():
    """The names in the tables of VARIABLES.md."""
    with open(os.path.join(FOLDER, "VARIABLES.md"), encoding="utf-8") as file:
        cells = re.findall(r"^\| (`[A-Z].*?) \|", file.read(), re.M)
    return [name for cell in cells for name in re.findall(r"`([A-Z_0-9]+)`", cell)]
