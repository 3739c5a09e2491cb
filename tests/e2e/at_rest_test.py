#!/usr/bin/env tests/python
"""What the daemon takes while all is well: it wakes seldom. tests/bench has the figures."""

import glob
import json
import os
import re
import tempfile
import time
import unittest

from support.daemon import LocalDaemon
from support.paths import ROOT
from support.waiting import until


def wake_ups(daemon):
    """Of the loop's thread."""
    with open(f"/proc/{daemon.pid}/status", encoding="ascii") as file:
        return int(re.search(r"^voluntary_ctxt_switches:\s+(\d+)", file.read(), re.M)[1])


class AtRest(unittest.TestCase):
    def start(self, configuration):
        self.folder = self.enterContext(tempfile.TemporaryDirectory(prefix="qw-rest-"))
        config = os.path.join(self.folder, "quorumwatch.yml")
        with open(config, "w", encoding="utf-8") as file:
            json.dump(configuration, file)
        daemon = LocalDaemon(self.folder, config)
        self.addCleanup(daemon.stop)
        return daemon

    def test_few_rounds_are_recorded_too(self):
        self.start({"targets": [{"system": "host", "name": "here"}]})
        until(lambda: glob.glob(self.folder + "/recording/*"), 25, "nothing was recorded")

    def test_chores_and_rules_share_their_wake_ups(self):
        # The host would wake it for each connection that anything on this machine closes.
        daemon = self.start(
            {
                "rules": {"builtin": False, "files": [os.path.join(ROOT, "dashboards/alerts/leadership.rules.yml")]},
                "targets": [],
            }
        )
        until(lambda: daemon.metric("quorumwatch_rule_group_iterations_total") > 0, 20, "no rule was evaluated")
        before, beats = wake_ups(daemon), daemon.metric("quorumwatch_event_loop_lag_seconds_count")
        time.sleep(10)  # the time that is measured
        woken = wake_ups(daemon) - before
        self.assertGreaterEqual(daemon.metric("quorumwatch_event_loop_lag_seconds_count") - beats, 9)
        # Ten beats, one scrape, and what workers report.
        self.assertLess(woken, 35)


if __name__ == "__main__":
    unittest.main()
