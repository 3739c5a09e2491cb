#!/usr/bin/env tests/python
"""Replays the recorded cells of the conformance suite through the shipped rules, in simulated time. Needs no server."""

import argparse
import sys
from pathlib import Path

from support.conformance import cell, columns, replaying, scenarios


def show(recorded):
    for daemon in ("watched", "fresh"):
        if recording := getattr(recorded, daemon):
            replayed = replaying.in_simulated_time(recorded, recording, scenarios.SCENARIOS[recorded.scenario].slowdown)
            zero = replayed.time_of(recorded.broken)
            for alert in replayed.alerts:
                print(f"  {daemon}: {alert.severity} {alert} from {alert.start - zero:.0f} to {alert.end - zero:.0f} s")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cells", nargs="*", help="COLUMN, COLUMN.SCENARIO or .SCENARIO (default: all)")
    parser.add_argument("--alerts", action="store_true", help="also print the alerts of each cell")
    parser.add_argument(
        "--recordings", type=Path, default=cell.RECORDINGS, help="another directory, such as the failures of a live run"
    )
    options = parser.parse_args()
    outcomes = []
    for name, selected in columns.select(options.cells).items():
        for scenario in selected:
            if not cell.path(name, scenario, options.recordings).exists():
                outcomes.append(
                    columns.report(
                        name,
                        scenario,
                        [f"no recording: run tests/integration/conformance/run --record {name}.{scenario}"],
                    )
                )
                continue
            recorded = cell.load(name, scenario, options.recordings)
            outcomes.append(columns.report(name, scenario, scenarios.problems(recorded)))
            if options.alerts:
                show(recorded)
    return columns.summarize(outcomes)


if __name__ == "__main__":
    sys.exit(main())
