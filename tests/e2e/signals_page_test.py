#!/usr/bin/env tests/python
"""docs/signals.md and its example rule file, with promtool and the daemon's own engine. demo_test.py tries them on real faults."""

import json
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

import yaml

from support import example_rules, runbook_pages
from support.example_rules import FILE, printed
from support.paths import DAEMON


class SixSignals(unittest.TestCase):
    def succeeds(self, *command):
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_the_page_prints_the_rules_of_the_file(self):
        self.assertEqual(yaml.safe_load("".join(printed("yaml"))), list(example_rules.rules().values()))
        self.assertEqual([len(printed(info)) for info in ("prom", "promql", "yaml")], [6, 6, 6])

    def test_the_rules_pass_their_unit_tests(self):
        for tests in (FILE.with_name("six-signals.test.yml"), FILE.with_name("silent-producer.test.yml")):
            self.succeeds("promtool", "test", "rules", tests)
            self.succeeds(DAEMON, "test-rules", tests)

    def test_every_expression_and_sample_is_valid(self):
        samples = [line.rpartition(" ")[0] for line in "".join(printed("prom")).splitlines()]
        rules = [{"record": f"example:{n}", "expr": text} for n, text in enumerate([*printed("promql"), *samples])]
        queries = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-signals-")), "queries.rules.yml")
        queries.write_text(json.dumps({"groups": [{"name": "queries", "rules": rules}]}))
        self.succeeds("promtool", "check", "rules", FILE, queries)
        self.succeeds(DAEMON, "check-rules", "--lint=fatal", FILE, queries)

    def test_the_text_names_only_existing_metrics(self):
        named = set(re.findall(r"\bquorumwatch_\w+", Path(example_rules.PAGE).read_text()))
        self.assertEqual(named - runbook_pages.metrics(), set())


if __name__ == "__main__":
    unittest.main(verbosity=2)
