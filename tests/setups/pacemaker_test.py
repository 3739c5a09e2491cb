#!/usr/bin/python3
"""Two nodes of Pacemaker without fencing lose the link between them."""
from pacemaker_pair import PacemakerPair
from watching import main


class Pacemaker(PacemakerPair):
    def test_without_fencing_both_run_it(self):
        daemon = self.pair()
        daemon.shows("q_pacemaker_fencing_ready", 0, 0)
        daemon.raises("FencingUnavailable")
        self.shell("nft 'add table ip link; add chain ip link in { type filter hook input priority 0; }; add chain ip link out { type filter hook output "
                   "priority 0; }; add rule ip link in iif != lo udp dport 5405 drop; add rule ip link out oif != lo udp dport 5405 drop'", self.inside[0])
        daemon.raises("SplitBrain", "pacemaker pair vip: two members are proven")
        self.assert_metrics_are_sound(daemon)

    def test_where_the_daemons_are_cut_too_it_is_a_danger(self):
        daemon = self.pair()
        self.lab("cut", "pacemaker-2")
        daemon.raises("UnfencedTakeover", "pacemaker-1 has started vip")
        self.lab("heal")
        daemon.shows("q_pacemaker_unfenced_takeover", 0, 0)


if __name__ == "__main__":
    main()
