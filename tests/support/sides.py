"""A primary and its replica on real servers, for tests of the advice about lag and split brains."""

import json
from collections.abc import Callable

from support import drills
from support.waiting import PATIENCE, until


class Sides(drills.Drill):
    def watch_pair(self, primary: str, replica: str, **keys: object) -> None:
        self.watch([primary, replica], **keys)
        self.daemon.rounds(3)

    def expect_lag(self, location: str, write: Callable[[], object]) -> None:
        """Writes until the daemon has located the replica's lag."""
        located = f'q_replication_lag_location{{part="{location}"}}'

        def is_located() -> bool:
            write()
            return self.daemon.values(located) == self.daemon.values("q_replication_lag_location") == [1]

        until(is_located, PATIENCE, f"the lag to be only {location}", pause=0.3)

    def expect_advice(self, step: str, *facts: str) -> None:
        """Waits until the alert, the cluster's page and the runbook all have these texts."""
        paths = (f"/target/{self.system}/shop", f"/runbooks/QuorumwatchSplitBrain?system={self.system}&target=shop")

        def agree() -> bool:
            views = [json.dumps(self.daemon.alerts("SplitBrain")), *map(self.daemon.get, paths)]
            return all(text in view for view in views for text in (step, *facts))

        until(agree, PATIENCE, lambda: f"{step} and {facts}: {self.daemon.alerts()}", pause=0.5)
        self.assertNotIn("network", self.daemon.alerts("SplitBrain")[0]["annotations"]["first_step"])

    def expect_sides_on_incident_page(self, step: str) -> None:
        def has_them() -> bool:
            incidents = json.loads(self.daemon.get("/api/v1/health"))["incidents"]
            pages = [self.daemon.get(incident["path"]) for incident in incidents]
            return any('<table class="sides">' in page and step in page for page in pages)

        until(has_them, PATIENCE, f"the table of sides and '{step}' on the incident page", pause=0.5)

    def expect_kept(self, server: str) -> None:
        self.expect_advice("Keep ", "unshared data", "has had no writes since the split")
        self.assertIn(f"Keep {server}:{self.port},", self.daemon.alerts("SplitBrain")[0]["annotations"]["first_step"])

    def assert_no_side_is_kept(self) -> None:
        self.assertEqual(self.daemon.values('q_split_brain_side_info{state=~"keep|stop"}'), [])
