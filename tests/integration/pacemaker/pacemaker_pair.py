"""Two nodes of Pacemaker, each with a daemon that has read-only access."""

from support.pasting import printed
from support.watching import Watching

READER = ["setpriv", "--reuid", "nobody", "--regid", "nogroup", "--groups", "haclient", "--no-new-privs"]


class PacemakerPair(Watching):
    def pair(self, *options):
        """The daemon of the first node; vip runs on the second."""
        addresses = self.servers("pacemaker", *options)
        self.inside = [self.lab("show")["nodes"][f"pacemaker-{number}"]["inside"] for number in (1, 2)]
        self.variables = {"ACCOUNT": "nobody"}
        self.paste("pacemaker", self.inside[0])
        daemon, _ = (
            self.watch(printed("pacemaker", addresses), f"daemon-{number}", f"pacemaker-{number}", [*inside, *READER])
            for number, inside in enumerate(self.inside, 1)
        )
        for node in ("pacemaker-1", "pacemaker-2") * 2:
            self.shell(
                f"crm_resource --resource vip --clear; crm_resource --resource vip --ban --node pacemaker-{3 - int(node[-1])}",
                self.inside[0],
            )
            daemon.expect_values(f'q_leader_claim{{scope="vip", member="{node}"}}', 1)
        self.shell(
            "crm_resource --resource vip --meta --set-parameter resource-stickiness --parameter-value 100; crm_resource --resource vip --clear",
            self.inside[0],
        )
        daemon.expect_values("q_leaders", 1)
        daemon.expect_quiet(**{} if "--fencing" in options else {"FencingUnavailable": "fencing is off"})
        return daemon
