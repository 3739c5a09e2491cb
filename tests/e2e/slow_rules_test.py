#!/usr/bin/env tests/python
"""A slow or failing rule costs no other alert."""

import json
import tempfile
import unittest
from pathlib import Path

from support.daemon import LocalDaemon
from support.waiting import PATIENCE, until

# Minutes of work on no data.
SLOW = "max_over_time(stddev_over_time(vector(time())[3d:1s])[3d:1s])"


class SlowRules(unittest.TestCase):
    def test_an_alert_fires_beside_a_slow_group_and_despite_a_slow_annotation(self):
        directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        texts = {"summary": "It is broken.", "first_step": f'{{{{ query "{SLOW}" }}}}'}
        twice = 'vector(1) or label_replace(vector(1), "a", "b", "", "")'
        groups = [
            {"name": "slow", "rules": [{"record": "slow", "expr": SLOW}]},
            {"name": "failing", "rules": [{"record": "twice", "expr": twice, "labels": {"a": "c"}}]},
            {"name": "pages", "rules": [{"alert": "QuorumwatchBroken", "expr": "vector(1)", "annotations": texts}]},
        ]
        (directory / "rules.yml").write_text(json.dumps({"groups": groups}))
        (directory / "config.yml").write_text(
            json.dumps({"targets": [], "rules": {"builtin": False, "files": ["rules.yml"]}})
        )
        daemon = LocalDaemon(directory, directory / "config.yml")
        self.addCleanup(daemon.stop)

        (alert,) = until(lambda: daemon.alerts("Broken"), PATIENCE, "the alert")
        self.assertEqual(alert["annotations"]["summary"], "It is broken.")
        self.assertIn("Open the alert's link", alert["annotations"]["first_step"])
        for words in ("annotations were not ready in time", "rule evaluation failed"):
            until(lambda words=words: words in daemon.log.read_text(), PATIENCE, words)
        self.assertNotIn("query timed out", daemon.log.read_text(), "the alert waited for the slow group")
        daemon.process.kill()  # A shutdown would wait for the slow rule.


if __name__ == "__main__":
    unittest.main()
