#!/usr/bin/env tests/python
"""The members of an etcd target follow the SRV records of a real DNS server."""

from support import barrier
from support.watching import Watching, main

SERVICE = "_etcd-client._tcp.etcd.example"


class DnsDiscovery(Watching):
    def write_records(self, addresses):
        self.write(
            "dnsmasq.conf",
            "no-resolv\nno-hosts\nlocal=/example/\n"
            + "".join(
                f"srv-host={SERVICE},m{number}.etcd.example,2379\nhost-record=m{number}.etcd.example,{address}\n"
                for number, address in addresses.items()
            ),
        )

    def change_records(self, addresses):
        self.write_records(addresses)
        self.lab("kill", "dns")
        with barrier.same_step():
            self.lab("start", "dns")

    def test_members_follow_srv_records_and_are_kept_when_the_name_is_missing(self):
        members = dict(enumerate(self.servers("etcd")))
        self.write_records({number: members[number] for number in (0, 1)})
        server = self.lab("run", "dns", "--", "dnsmasq", "--no-daemon", "--conf-file=" + self.path("dnsmasq.conf"))[
            "address"
        ]
        self.write("resolv.conf", f"nameserver {server}\n")
        daemon = self.watch(
            f"- {{system: etcd, name: main, members: {{dns: [{SERVICE}], refresh: 5s}}}}\n",
            prefix=[
                "unshare",
                "--mount",
                "sh",
                "-c",
                f'mount --bind {self.path("resolv.conf")} /etc/resolv.conf && exec "$@"',
                "sh",
            ],
        )
        daemon.expect_values("q_member_up", 1, 1)

        self.change_records({})
        daemon.expect_values("q_members_discovery_failed", 1)
        daemon.rounds(2)
        daemon.expect_values("q_member_up", 1, 1)

        self.change_records(members)
        daemon.expect_values("q_member_up", 1, 1, 1)
        daemon.expect_values("q_members_discovery_failed", 0)
        daemon.expect_values("q_leaders", 1)
        daemon.expect_resolved()


if __name__ == "__main__":
    main()
