#!/usr/bin/env tests/python
"""Two nodes of Pacemaker without fencing lose the link between them."""

from integration.pacemaker.pacemaker_pair import PacemakerPair
from support.waiting import eventually
from support.watching import main


class Pacemaker(PacemakerPair):
    def test_without_fencing_both_run_it(self):
        daemon = self.pair()
        daemon.expect_values("q_pacemaker_fencing_ready", 0, 0)
        daemon.expect_alert("FencingUnavailable")
        self.stopped_resources(daemon)
        self.shell("crm_attribute --name no-quorum-policy --update ignore", self.inside[0])
        self.assertIn("no-quorum-policy is ignore", str(self.once([*self.inside[0], "env", "-C", self.folder]).all))
        self.shell("crm_attribute --name no-quorum-policy --delete", self.inside[0])
        self.shell(
            "nft 'add table ip link; add chain ip link in { type filter hook input priority 0; }; add chain ip link out { type filter hook output "
            "priority 0; }; add rule ip link in iif != lo udp dport 5405 drop; add rule ip link out oif != lo udp dport 5405 drop'",
            self.inside[0],
        )
        daemon.expect_alert("SplitBrain", "pacemaker pair vip: split brain: ")
        self.assert_metrics_are_sound(daemon)

    def stopped_resources(self, daemon):
        def run(command):
            self.shell(command, self.inside[0])

        run(
            """cibadmin --create --scope constraints --xml-text '<rsc_location id="ban" rsc="pings"><rule id="all" score="-INFINITY">"""
            """<expression id="any" attribute="#uname" operation="defined"/></rule></rsc_location>'"""
        )
        daemon.expect_alert("CloneStopped", "ping")
        # Once the clone needs a disabled resource, it is stopped on purpose.
        run(
            """cibadmin --create --scope resources --xml-text '<primitive id="off" class="ocf" provider="lab" type="service">"""
            """<meta_attributes id="meta"><nvpair id="role" name="target-role" value="Stopped"/></meta_attributes></primitive>'"""
        )
        run("""cibadmin --create --scope constraints --xml-text '<rsc_order id="after" first="off" then="pings"/>'""")
        daemon.expect_values("q_pacemaker_clone_instances")
        daemon.expect_values("q_member_up", 1, 1)
        # A ticket that no site has leaves the clone missing. Booth records the site that has it as `owner`.
        run("""cibadmin --create --scope constraints --xml-text '<rsc_ticket id="site" rsc="pings" ticket="main"/>'""")
        run("""cibadmin --delete --xml-text '<rsc_order id="after"/>'""")
        run("crm_ticket --ticket main --set-attr owner --attr-value=-1")
        daemon.expect_values("q_pacemaker_clone_instances", 0, 0)
        run("crm_ticket --ticket main --set-attr owner --attr-value=1234567")
        daemon.expect_values("q_pacemaker_clone_instances")

    def test_a_bundle_that_runs_nowhere_pages(self):
        daemon = self.pair()
        # Without discovery, no node calls a container runtime.
        self.shell(
            """cibadmin --modify --allow-create --xml-text '<configuration>"""
            """<resources><bundle id="shop"><docker image="shop" replicas="2"/></bundle></resources><constraints>"""
            """<rsc_location id="ban" rsc="shop" resource-discovery="never"><rule id="all" score="-INFINITY">"""
            """<expression id="any" attribute="#uname" operation="defined"/></rule></rsc_location></constraints></configuration>'""",
            self.inside[0],
        )
        daemon.expect_alert("CloneStopped", "shop")
        self.shell(
            "crm_resource --resource shop --meta --set-parameter target-role --parameter-value Stopped", self.inside[0]
        )
        daemon.expect_values('q_pacemaker_clone_instances{scope="shop"}')

    def test_peers_get_no_exit_reasons(self):
        daemon = self.pair()
        self.shell("crm_resource --resource vip --fail --node pacemaker-2", self.inside[0])
        eventually(lambda: self.assertIn("<failure ", daemon.get("/api/v1/local/pacemaker")))
        self.assertRegex(self.shell("crm_mon --output-as=xml", self.inside[0]), 'exitreason="[^"]')
        self.assertNotIn("exitreason", daemon.get("/api/v1/local/pacemaker"))

    def test_where_the_daemons_are_cut_too_it_is_a_danger(self):
        daemon = self.pair()
        self.lab("cut", "pacemaker-2")
        daemon.expect_alert("UnfencedTakeover", "pacemaker-1 has started")
        self.lab("heal")
        daemon.expect_values("q_pacemaker_unfenced_takeover", 0, 0)


if __name__ == "__main__":
    main()
