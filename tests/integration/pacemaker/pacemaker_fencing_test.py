#!/usr/bin/env tests/python
"""Two nodes of Pacemaker with fencing lose the link between them."""

from integration.pacemaker.pacemaker_pair import READER, PacemakerPair
from support.watching import main


class PacemakerFencing(PacemakerPair):
    def test_with_fencing_nobody_is_paged(self):
        daemon = self.pair("--fencing")
        daemon.expect_values("q_pacemaker_fencing_ready", 1, 1)
        readable = self.shell("cibadmin --query --scope resources", [*self.inside[0], *READER])
        self.assertIn("fence_lab", readable)
        self.assertNotIn("instance_attributes", readable, "the parameters of a fencing device include its password")
        self.lab("cut", "pacemaker-2")
        daemon.expect_text("the most recently fenced node is pacemaker-2")
        daemon.expect_values('q_leader_claim{scope="vip", member="pacemaker-1"}', 1)
        daemon.expect_quiet(
            MemberUnanswered="the daemon of the fenced node is gone with it", HostUnreachable="the fenced node is off"
        )
        stranger = [*self.inside[0], "env", "-C", self.folder, *READER[:5], "--clear-groups"]
        self.assertIn("haclient", self.once(stranger).reasons)


if __name__ == "__main__":
    main()
