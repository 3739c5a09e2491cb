#!/usr/bin/env tests/python
"""What stands between clients and a leader: HAProxy, names, certificates."""

import contextlib
import os
import signal
import urllib.request

from support.pasting import BLOCKS, printed
from support.waiting import eventually
from support.watching import Watching, main

# The check logs in and asks, in PostgreSQL's protocol.
LOGIN = b"\0\3\0\0user\0monitor\0database\0postgres\0\0"
QUESTION = b"select 'standby=' || pg_is_in_recovery()\0"
HAPROXY = """\
global
  stats socket {socket} level operator
  maxconn 100
defaults
  mode http
  timeout client 10s
  timeout server 10s
  timeout connect 10s
listen pg
  mode tcp
  bind :5432
  option tcp-check
  tcp-check send-binary {check}
  tcp-check expect string standby=
  tcp-check expect string standby=false
  server pg1 {0}:5432 check inter 1s
  server pg2 {1}:5432 check inter 1s
listen web
  bind :80
  balance roundrobin
  server good 127.0.0.1:81 check weight 3
  server bad 127.0.0.1:82 check
  server spare 127.0.0.1:83 check disabled
frontend servers
  bind :81-82
  http-request return status 500 if {{ dst_port 82 }}
  http-request return status 200
"""
BROKEN_BACKENDS = """\
global
  maxconn 100
defaults
  mode http
  timeout client 10s
  timeout server 10s
  timeout connect 10s
  default-server inter 300ms
resolvers discovery
  nameserver zone {zone}:53
  hold nx 1s
  timeout resolve 300ms
frontend site
  bind :80
  use_backend %[path,field(2,/)]
frontend servers
  bind :81-82
  http-request return status 503 if {{ dst_port 82 }}
  http-request return status 200
backend discovered
  server-template app 3 app.example:81 check resolvers discovery init-addr none
backend sorry
  server app 127.0.0.1:83 check
  server page 127.0.0.1:81 check backup
backend broken
  server app 127.0.0.1:82 check
backend idle-blue
  server app 127.0.0.1:83 check
"""
SHARED_BACKEND = """\
listen web
  bind :80
  server local 127.0.0.1:81 check
  server first {pool}:81 check
  server second {pool}:82 check
frontend local
  bind :81
  http-request return status 200
"""
NSD = """\
server:
  username: ""
  database: ""
  pidfile: ""
  zonelistfile: {0}.list
  xfrdfile: {0}.state
remote-control:
  control-enable: no
zone:
  name: example
  zonefile: {0}.zone
"""
# An authoritative server that returns one of two addresses, the second in every tenth response. No Debian package does.
WEIGHTED = """
import itertools, socket
server = socket.socket(type=socket.SOCK_DGRAM)
server.bind(("", 53))
last_bytes = itertools.cycle([1] * 9 + [2])
while True:
    query, client = server.recvfrom(1500)
    question = query[12:query.index(0, 12) + 5]
    record = bytes.fromhex("c00c 0001 0001 00000005 0004 0a0000") + bytes([next(last_bytes)]) if question[-3] == 1 else b""
    server.sendto(query[:2] + bytes([0x84, 0, 0, 1, 0, bool(record), 0, 0, 0, 0]) + question + record, client)
"""


def haproxy_config(first, second, socket):
    check = b"".join(
        kind + (len(body) + 4).to_bytes(4, "big") + body for kind, body in ((b"", LOGIN), (b"Q", QUESTION), (b"X", b""))
    )
    return HAPROXY.format(first, second, check=check.hex(), socket=socket)


def dnsmasq(test, name, *options):
    return test.lab(
        "run", name, "--", "dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", *options
    )


class FailoverPath(Watching):
    def test_postgres_fails_over_behind_a_proxy_and_a_name(self):
        old, new = self.servers("postgres")
        self.write("haproxy.cfg", haproxy_config(old, new, self.path("socket")) + BLOCKS["conf haproxy haproxy.cfg"])
        proxy = self.lab("run", "proxy", "--", "haproxy", "-W", "-db", "-f", self.path("haproxy.cfg"))
        self.write("hosts", f"{old} orders.db.example\n")
        zone = dnsmasq(self, "zone", "--addn-hosts=" + self.path("hosts"), "--local=/example/", "--local-ttl=1")
        fresh, stale = (
            dnsmasq(self, name, "--server=" + zone["address"], f"--min-cache-ttl={ttl}")["address"]
            for name, ttl in (("fresh", 0), ("stale", 3000))
        )
        self.shell(
            f"until dig +short orders.db.example @{stale} | grep -qx {old}; do sleep 0.2; done", ["timeout", "60"]
        )
        daemon = self.watch(
            f"- {{system: postgres, name: orders, members: [{old}, {new}], username: monitor}}\n"
            + printed("haproxy", [proxy["address"]])
            + f"- {{system: haproxy, name: local, members: [{self.path('socket')}]}}\n"
            + printed("dns", [fresh, stale, zone["address"]])
        )
        daemon.expect_values("q_dns_behind_seconds", 0, 0, 0)
        daemon.expect_values('q_leader_claim{member="pg1"}', 1)
        daemon.expect_values("q_backend_usable_servers", 1, 1, 2, 2)
        daemon.expect_quiet(DnsTtlTooLong="the resolver `stale` caches for 3000 s")
        for _ in range(400):
            with contextlib.suppress(OSError):
                urllib.request.urlopen(f"http://{proxy['address']}/", timeout=10).close()
        daemon.expect_text("bad passes its health checks but fails most requests")
        daemon.expect_alert("BackendFailing")
        daemon.expect_values("round(q_backend_imbalance_ratio, 0.5)", 1, 1)
        for _ in range(3):
            os.kill(proxy["pid"], signal.SIGUSR2)
            daemon.rounds(1)

        self.lab("kill", "--in-order", "postgres-1")
        self.shell(f"psql -h {new} -U postgres -c 'select pg_promote()'")
        self.write("hosts", f"{new} orders.db.example\n")
        os.kill(zone["pid"], signal.SIGHUP)
        daemon.expect_alert("DnsBehind", stale)
        daemon.expect_values("count(q_dns_behind_seconds == 0)", 2)
        for words in (
            rf"{stale}:53 orders.db.example: DNS record is out of date: the server returns {old}, but the leader is {new}:5432; stale for at least \d+",
            "haproxy front pg: pg2 became leader",
        ):
            daemon.expect_text(words)
        eventually(lambda: self.assertEqual(daemon.fired(), {"DnsBehind"}))
        self.assertIn(
            "DNS record is out of date", self.shell("./quorumwatch once --config.file=quorumwatch.yml || true")
        )
        daemon.expect_alert("DnsTtlTooLong")

        self.lab("start", "postgres-1")
        daemon.expect_values('q_split_brain{kind="unfenced", scope="pg"}', 1)
        daemon.expect_alert("SplitBrain")
        self.assert_metrics_are_sound(daemon)

    def test_backends_that_cannot_serve(self):
        self.write("hosts", "127.0.0.1 app.example\n")
        zone = dnsmasq(self, "zone", "--addn-hosts=" + self.path("hosts"), "--local=/example/")
        self.write("haproxy.cfg", BROKEN_BACKENDS.format(zone=zone["address"]) + BLOCKS["conf haproxy haproxy.cfg"])
        proxy = self.lab("run", "proxy", "--", "haproxy", "-db", "-f", self.path("haproxy.cfg"))["address"]
        daemon = self.watch(
            f"- {{system: haproxy, name: front, members: ['{proxy}:8404'], backends: [{{match: 'idle-.*', expect: ignore}}]}}\n"
        )
        daemon.expect_values("q_backend_usable_servers", 1, 1, 1)
        self.shell(f"curl -s 'http://{proxy}/{{discovered,sorry,broken,idle-blue}}/[1-20]'")
        daemon.expect_alert("BackendOnBackup", "sorry")
        daemon.expect_alert("BackendDown", f'"broken" on {proxy}:8404 fails every request')
        daemon.expect_values('q_backend_expected_servers{backend="discovered"}', 1)
        self.write("hosts", "")
        os.kill(zone["pid"], signal.SIGHUP)
        daemon.expect_alert("BackendDown", '"discovered"')
        daemon.expect_text("service discovery returns no address")
        self.assertEqual(
            sorted(alert["labels"]["backend"] for alert in daemon.alerts() if "backend" in alert["labels"]),
            ["broken", "discovered", "sorry"],
        )

    def test_a_restart_of_the_daemon_is_no_recovery(self):
        defaults = BROKEN_BACKENDS.partition("resolvers")[0]
        self.write("pool.cfg", defaults + "frontend pool\n  bind :81-82\n  http-request return status 200\n")
        pool = self.lab("run", "pool", "--", "haproxy", "-db", "-f", self.path("pool.cfg"))["address"]
        self.write("haproxy.cfg", defaults + SHARED_BACKEND.format(pool=pool) + BLOCKS["conf haproxy haproxy.cfg"])
        proxy = self.lab("run", "proxy", "--", "haproxy", "-db", "-f", self.path("haproxy.cfg"))["address"]
        daemon = self.watch(f"- {{system: haproxy, name: front, members: ['{proxy}:8404']}}\n")
        daemon.expect_values("q_backend_usable_servers", 3)
        self.shell(f"curl -s http://{proxy}/")
        daemon.expect_values("q_backend_expected_servers", 3)
        self.lab("kill", "pool")
        daemon.expect_values("q_backend_usable_servers", 1)

        daemon = self.restart_daemon()
        daemon.expect_values("q_backend_usable_servers", 1)
        daemon.rounds(2)
        self.assertEqual(daemon.metric("quorumwatch_backend_expected_servers"), 3)

    def test_names_that_are_missing_stale_weighted_or_large(self):
        def zone(name, serial, record):
            self.write(name + ".zone", f"$TTL 5\n@ SOA ns admin {serial} 3600 600 86400 5\n@ NS ns\ndb A {record}\n")
            self.write(name + ".conf", NSD.format(self.path(name)))
            return self.lab("run", name, "--", "nsd", "-d", "-c", self.path(name + ".conf"))["address"]

        new, old, twin = zone("new", 8, "10.0.0.2"), zone("old", 7, "10.0.0.1"), zone("twin", 8, "10.0.0.1")
        weighted = self.lab("run", "weighted", "--", "python3.15", "-c", WEIGHTED)["address"]
        self.write("hosts", "".join(f"10.0.1.{n} large.example\n" for n in range(1, 121)))
        resolver = dnsmasq(
            self,
            "resolver",
            "--local=/example/",
            "--addn-hosts=" + self.path("hosts"),
            "--local-ttl=5",
            "--host-record=db.example,10.0.0.2",
            "--cname=alias.example,db.example,300",
        )["address"]
        for server in (new, old, twin, weighted, resolver):
            self.shell(
                f"until dig +short +tries=1 +time=1 db.example @{server} | grep -q ^10; do sleep 0.2; done",
                ["timeout", "60"],
            )
        targets = {
            "gone": "names: [gone.example]",
            "stale": f"names: [db.example], authoritative: [{new}, {old}]",
            "twins": f"names: [db.example], authoritative: [{new}, {twin}]",
            "weighted": f"names: [db.example], authoritative: [{weighted}]",
            "managed": "names: [alias.example]",
            "moved": "names: [alias.example], failover_changes: cname",
        }
        daemon = self.watch(
            "".join(
                f"- {{system: dns, name: {name}, members: [{resolver}], {keys}}}\n" for name, keys in targets.items()
            ),
            interval="5s",
        )
        daemon.expect_alert("DnsNameMissing", "gone.example")
        daemon.expect_alert("DnsServersDisagree", "twins")
        daemon.expect_alert("DnsTtlTooLong", "moved")
        daemon.expect_text(
            rf"{old}:53 db.example: DNS record is out of date: .{{0,60}}its SOA serial is 7, and {new}:53 has 8"
        )
        daemon.expect_values('q_dns_behind_seconds{target="weighted"}', 0, 0)
        daemon.expect_values('q_dns_ttl_seconds{target="managed"}', 5)
        self.assertEqual(
            sorted(
                alert["labels"]["target"]
                for alert in daemon.alerts()
                if "Dns" in alert["labels"]["alertname"] and alert["labels"]["target"] != "stale"
            ),
            ["gone", "moved", "twins"],
        )

        self.assertIn(" tc ", self.shell(f"dig +ignore +bufsize=1232 large.example @{resolver}"))
        self.write(
            "quorumwatch.yml", f"targets: [{{system: dns, name: large, names: [large.example], members: [{resolver}]}}]"
        )
        self.until(
            lambda result: any(
                "and 115 more" in reading["detail"]
                for reading in result.all["facts"]["readings"]
                if "detail" in reading
            ),
            "all addresses",
        )

    def test_a_clock_three_days_ahead_refuses_a_good_certificate(self):
        address, *_ = self.servers("chrony", "--offset", str(3 * 86400))
        for name, days in (("served", 2), ("api", 90)):
            self.shell(
                f"openssl req -x509 -newkey ed25519 -nodes -subj /CN=api.example -days {days} -keyout {name}.key -out {name}.crt"
            )
        self.lab(
            "run",
            "--at",
            "chrony-1",
            "api",
            "--",
            "openssl",
            "s_server",
            "-www",
            "-accept",
            "443",
            "-Verify",
            "1",
            "-cert",
            self.path("served.crt"),
            "-key",
            self.path("served.key"),
        )
        daemon = self.watch(
            printed("certificates", [address]) + f"- {{system: clocks, name: time, members: ['ntp://{address}']}}\n"
        )
        daemon.expect_alert("CertificateRefused", f"{address}:443")
        daemon.expect_text(
            r"clock is [23]d.*? ahead, and certificate CN=api.example of \S+ is valid for another (2d|1d 23h) by the local clock"
        )
        daemon.expect_values("q_certificate_file_newer", 1)
        daemon.expect_alert("CertificateNotLoaded")
        daemon.expect_alert("ClockSkewed")
        self.assert_metrics_are_sound(daemon)

    def test_a_target_with_tls_watches_its_certificates(self):
        (address,) = self.servers("postgres", "--standbys", "0", "--tls")
        daemon = self.watch(
            f"- {{system: postgres, name: orders, members: [{address}], username: monitor, tls: {{ca_file: lab/certs/ca.crt}}}}\n"
        )
        daemon.expect_values("round(q_certificate_expiry_seconds / 3600)", 48, 48)
        daemon.expect_quiet()


if __name__ == "__main__":
    main()
