#!/usr/bin/env tests/python
"""Replays kept runs of the campaign through this build and scores them. Fails if a run of the corpus gets worse."""

import argparse
import collections
import concurrent.futures
import json
import os
import pathlib
import sys

import yaml

from support.multi_host.campaign import judge, offline
from support.paths import ROOT

CORPUS = pathlib.Path(ROOT, "tests/replay/corpus")
BASELINE = CORPUS / "baseline.json"
REASONS = CORPUS / "reasons.yml"
# One probe interval.
TOLERATED_SECONDS = 5
TIMES = ("delay", "resolution", "resolution after flapping")


def summary(verdict):
    times = {score: round(max(verdict.values[score])) for score in TIMES if verdict.values[score]}
    causes = {"causes": verdict.causes} if verdict.causes else {}
    return {"misses": sorted(f"{miss.kind}: {miss.subject}" for miss in verdict.misses)} | causes | times


def regressions(before, now):
    if before is None:
        return ["the run is not in the baseline"]
    slower = [
        f"{score}: {now[score]} s instead of {before[score]} s"
        for score in TIMES
        if score in before and now.get(score, 0) > before[score] + TOLERATED_SECONDS
    ]
    lost = [f"lost its cause: {cause}" for cause in before.get("causes", []) if cause not in now.get("causes", [])]
    return [*(collections.Counter(now["misses"]) - collections.Counter(before["misses"])), *lost, *slower]


def check_reasons(baseline, reasons):
    accepted = {f"seed {seed}: {miss}" for seed, run in baseline.items() for miss in run["misses"]}
    explained = {f"seed {seed}: {miss}" for seed, run in reasons.items() for miss, reason in run.items() if reason}
    return [
        *(f"{miss}: add its reason to {REASONS.name}" for miss in sorted(accepted - explained)),
        *(f"{miss}: remove its reason from {REASONS.name}" for miss in sorted(explained - accepted)),
    ]


def outcome(verdict):
    """Two verdicts agree if they have the same misses and the same number of pages."""
    return summary(verdict)["misses"], len(verdict.values["justified"]) + len(verdict.values["blind"])


def print_agreement(live, replayed):
    differing = [seed for seed in live if outcome(live[seed]) != outcome(replayed[seed])]
    for seed in differing:
        print(f"seed {seed}: live {outcome(live[seed])}, offline {outcome(replayed[seed])}")
    print(f"Offline and live verdicts agree on {len(live) - len(differing)} of {len(live)} runs.")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument(
        "runs", nargs="*", default=[], type=pathlib.Path, help="archives to score instead of the corpus"
    )
    choice.add_argument("--write", action="store_true", help="accept the results as the baseline of the corpus")
    options = parser.parse_args()
    paths = options.runs or sorted(CORPUS.glob("*.tar.xz"))
    if not paths:
        return f"{CORPUS} has no runs"

    live, replayed, builds = {}, {}, set()
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        for record, again in pool.map(offline.replay, paths):
            seed = str(record["seed"])
            live[seed], replayed[seed] = judge.judge(record), judge.judge(again)
            builds.add(record["build"])
            if replayed[seed].misses:
                print(f"seed {seed}: {record['title']}", *replayed[seed].misses, sep="\n    ")
    print(f"\nThe runs were recorded with {', '.join(sorted(builds))}. Another build can rightly disagree with them.")
    print_agreement(live, replayed)
    print()
    for score, result, is_met in judge.scores(list(replayed.values())):
        print(f"{score:70} {result}{'' if is_met else '; misses the goal'}")
    if options.runs:
        return 0

    results = {seed: summary(verdict) for seed, verdict in replayed.items()}
    if options.write:
        lines = ",\n".join(f'  "{seed}": {json.dumps(result)}' for seed, result in results.items())
        BASELINE.write_text(f"{{\n{lines}\n}}\n")
    baseline = json.loads(BASELINE.read_text())
    worse = [f"seed {seed}: {text}" for seed in results for text in regressions(baseline.get(seed), results[seed])]
    worse += [f"seed {seed}: the run is missing" for seed in baseline.keys() - results.keys()]
    problems = ["Worse than the baseline (--write accepts this):", *worse] if worse else []
    return "\n".join(problems + check_reasons(baseline, yaml.safe_load(REASONS.read_text()))) or 0


if __name__ == "__main__":
    sys.exit(main())
