"""The columns of the suite. Each module defines subclasses of Column; a class `RedisCluster` is the column `redis_cluster`."""

import importlib
import pkgutil
import re
import sys

from support.conformance.scenarios import SCENARIOS

# Systems without a column, and why.
ABSENT = {
    "cockroachdb": "The lab has no CockroachDB server. The probe is tested against saved replies.",
    "multipath": "The lab has no device mapper. The probe is tested against a scripted multipathd.",
}


def find(package):
    """Yields the name and class of each column in a package."""
    for entry in pkgutil.iter_modules(sys.modules[package].__path__):
        module = importlib.import_module(f"{package}.{entry.name}")
        for name, value in vars(module).items():
            if isinstance(value, type) and value.__module__ == module.__name__ and not name.startswith("_"):
                yield re.sub(r"(?<=.)(?=[A-Z])", "_", name).lower(), value


COLUMNS = dict(sorted(find(__name__)))


def select(patterns):
    """The scenarios to run for each column. Those that cost the cluster come last."""
    cells = [
        (name, scenario)
        for name, column in COLUMNS.items()
        for scenario in sorted(SCENARIOS, key=column.is_rebuilt_after)
        if not column.skip_reason(scenario)
    ]
    return matching(cells, patterns)


def matching(cells, patterns):
    """The scenarios of each column, for the (column, scenario) pairs that match a pattern."""
    spellings = {cell: {cell[0], f".{cell[1]}", ".".join(cell)} for cell in cells}
    if unknown := set(patterns).difference(*spellings.values()):
        names, scenarios = (", ".join(dict.fromkeys(part)) for part in zip(*cells, strict=True))
        sys.exit(f"no such cell: {', '.join(sorted(unknown))}\ncolumns: {names}\nscenarios: {scenarios}")
    selected = {}
    for name, scenario in cells:
        if not patterns or spellings[name, scenario] & set(patterns):
            selected.setdefault(name, []).append(scenario)
    return selected


def report(name, scenario, problems, remark=""):
    """Prints and returns the outcome of a cell."""
    outcome = "failed" if problems else "passed"
    if gap := COLUMNS[name].known_gaps.get(scenario):
        if not problems:
            outcome, problems = "failed", ["the cell passes now: remove it from known_gaps"]
        elif all(re.search(gap[0], problem) for problem in problems):
            outcome = "known gap"
    print("\n    ".join([f"{name}.{scenario}: {outcome}{remark}", *problems]) + "\n", end="", flush=True)
    return outcome


def summarize(outcomes):
    """Prints the totals, and returns the exit code."""
    print(", ".join(f"{outcomes.count(outcome)} {outcome}" for outcome in ("passed", "failed", "known gap", "skipped")))
    return 1 if "failed" in outcomes else 77 if "skipped" in outcomes else 0
