#!/usr/bin/env tests/python
"""Simulates a week of the healthy installation in tests/simulator/week.txt, which must send no page and few warnings."""

import collections
import re
import subprocess
import unittest
from pathlib import Path

from support.paths import BUILD, ROOT

HOUR, WEEK = 3600, 7 * 24 * 3600
LINES = [line.partition("#") for line in Path(ROOT, "tests/simulator/week.txt").read_text(encoding="utf-8").split("\n")]


def consumers():
    """The name of each consumer, by the numbers of its cluster and its topic."""
    names, cluster, topic = {}, -1, 0
    for statement, _, comment in LINES:
        if re.match(r"kafka|redis", statement):
            cluster, topic = cluster + 1, 0
        elif re.match(r"group|job|list", statement):
            names[cluster, topic] = comment.strip()
            topic += 1
    return names


CONSUMERS = consumers()
EXPECTED = [number for number, name in CONSUMERS.items() if name.startswith("+")]


class Week(unittest.TestCase):
    def simulate(self, seconds, interval):
        """Runs the installation for this long, and then stops the expected consumers. Each of them must page.

        Returns the notifications before the stop, as their kind, alert and subject."""
        statements = [
            statement.strip()
            for statement, _, _ in LINES
            if not (start := re.search(r" at=(\d+)", statement)) or int(start[1]) < seconds
        ]
        statements = [re.sub(r"^(kafka|redis) ", rf"\1 interval={interval} ", statement) for statement in statements]
        statements = [re.sub(r"^daemons ", f"daemons evaluation={interval} ", statement) for statement in statements]
        statements += [
            f"consumer_stopped of={cluster} part={topic} at={seconds} for=2700" for cluster, topic in EXPECTED
        ]
        done = subprocess.run(
            [f"{BUILD}/tests/simulate", ";".join(statements)], capture_output=True, text=True, check=False
        )
        self.assertEqual(done.returncode, 0, done.stderr + "\n".join(re.findall(r".*FAILED.*", done.stdout)))

        # A further consumer may join the latest page before it rings, so one alert can arrive twice.
        healthy, paged = [], set()
        for at, kind, alert, labels in re.findall(r"(?m)^ *(\d+)  (page|ticket) +(\w+)(.*)", done.stdout):
            numbers = re.search(r" target=c(\d).* topic=t(\d+)", labels)
            subject = CONSUMERS[int(numbers[1]), int(numbers[2])] if numbers else labels
            if int(at) < seconds:
                healthy.append((kind, alert, subject))
            elif kind == "page":
                paged.add((subject, alert))
        self.assertEqual([notification for notification in healthy if notification[0] == "page"], [])
        self.assertCountEqual([subject for subject, _ in paged], [CONSUMERS[number] for number in EXPECTED])
        return healthy

    def test_the_steady_consumers_are_expected_early_in_the_week(self):
        self.simulate(2 * HOUR, interval=5)

    def test_a_week_sends_no_page(self):
        # With the default interval, the run would take several minutes.
        warnings = collections.Counter(self.simulate(WEEK, interval=30))
        for (_, alert, subject), count in sorted(warnings.items()):
            print(f"{count:5} x {alert}: {subject.removeprefix('+')}")
        self.assertLessEqual(warnings.total(), 20)


if __name__ == "__main__":
    unittest.main()
