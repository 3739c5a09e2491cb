#!/usr/bin/python3
"""Two nodes of Pacemaker with a daemon each, which may only read, lose the link between them."""
import time

from watching import Watching, main, printed

READER = ["setpriv", "--reuid", "nobody", "--regid", "nogroup", "--groups", "haclient", "--no-new-privs"]


class Pacemaker(Watching):
    def pair(self, *options):
        """The daemon of the first node; vip runs on the second."""
        addresses = self.servers("pacemaker", *options)
        self.inside = [self.lab("show")["nodes"][f"pacemaker-{number}"]["inside"] for number in (1, 2)]
        self.variables = {"ACCOUNT": "nobody"}
        self.paste("pacemaker", self.inside[0])
        daemon, _ = (self.watch(printed("pacemaker", addresses), f"daemon-{number}", f"pacemaker-{number}", [*inside, *READER])
                     for number, inside in enumerate(self.inside, 1))
        for node in ("pacemaker-1", "pacemaker-2") * 2:
            self.shell(f"crm_resource --resource vip --clear; crm_resource --resource vip --ban --node pacemaker-{3 - int(node[-1])}", self.inside[0])
            daemon.shows(f'q_leader_claim{{scope="vip", member="{node}"}}', 1)
        self.shell("crm_resource --resource vip --meta --set-parameter resource-stickiness --parameter-value 100; crm_resource --resource vip --clear", self.inside[0])
        daemon.shows("q_leaders", 1)
        self.assertEqual(daemon.fired(), set())
        return daemon

    def test_without_fencing_both_run_it(self):
        daemon = self.pair()
        daemon.shows("q_pacemaker_fencing_ready", 0, 0)
        self.shell("nft 'add table ip link; add chain ip link in { type filter hook input priority 0; }; add chain ip link out { type filter hook output "
                   "priority 0; }; add rule ip link in iif != lo udp dport 5405 drop; add rule ip link out oif != lo udp dport 5405 drop'", self.inside[0])
        cut = time.monotonic()
        self.assertIn("pacemaker pair vip: two members are proven", daemon.raises("SplitBrain"))
        print(f"proven {time.monotonic() - cut:.1f} s after the cut")
        self.assert_metrics_are_sound(daemon)

    def test_where_the_daemons_are_cut_too_it_is_a_danger(self):
        daemon = self.pair()
        self.lab("cut", "pacemaker-2")
        cut = time.monotonic()
        self.assertIn("pacemaker-1 has started vip", daemon.raises("UnfencedTakeover"))
        print(f"told {time.monotonic() - cut:.1f} s after the cut")
        self.lab("heal")
        daemon.shows("q_pacemaker_unfenced_takeover", 0, 0)

    def test_with_fencing_nobody_is_paged(self):
        daemon = self.pair("--fencing")
        daemon.shows("q_pacemaker_fencing_ready", 1, 1)
        self.lab("cut", "pacemaker-2")
        daemon.says("the last that was fenced is pacemaker-2")
        daemon.shows('q_leader_claim{scope="vip", member="pacemaker-1"}', 1)
        daemon.rounds(2)
        self.assertEqual(daemon.fired(), set())
        stranger = [*self.inside[0], "env", "-C", self.folder, *READER[:5], "--clear-groups"]
        self.assertIn("haclient", self.once(stranger).reasons)


if __name__ == "__main__":
    main()
