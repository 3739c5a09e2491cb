#!/usr/bin/python3
"""What stands between clients and a leader: HAProxy, names, certificates."""
import contextlib
import os
import signal
import urllib.request

from watching import BLOCKS, Watching, main, printed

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


def haproxy_config(first, second, socket):
    check = b"".join(kind + (len(body) + 4).to_bytes(4, "big") + body for kind, body in ((b"", LOGIN), (b"Q", QUESTION), (b"X", b"")))
    return HAPROXY.format(first, second, check=check.hex(), socket=socket)


def dnsmasq(test, name, *options):
    return test.lab("run", name, "--", "dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", *options)


class FailoverPath(Watching):
    def test_postgres_fails_over_behind_a_proxy_and_a_name(self):
        old, new = self.servers("postgres")
        self.write("haproxy.cfg", haproxy_config(old, new, self.path("socket")) + BLOCKS["conf haproxy haproxy.cfg"])
        proxy = self.lab("run", "proxy", "--", "haproxy", "-W", "-db", "-f", self.path("haproxy.cfg"))
        self.write("hosts", f"{old} orders.db.example\n")
        zone = dnsmasq(self, "zone", "--addn-hosts=" + self.path("hosts"), "--local=/example/", "--local-ttl=1")
        fresh, stale = (dnsmasq(self, name, "--server=" + zone["address"], f"--min-cache-ttl={ttl}")["address"] for name, ttl in (("fresh", 0), ("stale", 3000)))
        self.shell(f"until dig +short orders.db.example @{stale} | grep -qx {old}; do sleep 0.2; done", ["timeout", "60"])
        daemon = self.watch(f"- {{system: postgres, name: orders, members: [{old}, {new}], username: monitor}}\n" + printed("haproxy", [proxy["address"]])
                            + f"- {{system: haproxy, name: local, members: [{self.path('socket')}]}}\n" + printed("dns", [fresh, stale, zone["address"]]))
        daemon.shows("q_dns_behind_seconds", 0, 0, 0)
        daemon.shows('q_leader_claim{member="pg1"}', 1)
        daemon.shows("q_backend_usable_servers", 1, 1, 2, 2)
        daemon.is_quiet(DnsTtlTooLong="the resolver `stale` caches for 3000 s")
        for _ in range(400):
            with contextlib.suppress(OSError):
                urllib.request.urlopen(f"http://{proxy['address']}/", timeout=10).close()
        daemon.says("bad passes its health checks but fails most requests")
        daemon.raises("BackendFailing")
        daemon.shows("round(q_backend_imbalance_ratio, 0.5)", 1, 1)
        for _ in range(3):
            os.kill(proxy["pid"], signal.SIGUSR2)
            daemon.rounds(1)

        self.lab("kill", "--in-order", "postgres-1")
        self.shell(f"psql -h {new} -U postgres -c 'select pg_promote()'")
        self.write("hosts", f"{new} orders.db.example\n")
        os.kill(zone["pid"], signal.SIGHUP)
        daemon.raises("DnsBehind", stale)
        daemon.shows("count(q_dns_behind_seconds == 0)", 2)
        for words in (rf"{stale}:53 orders.db.example: DNS record is out of date: the server returns {old}, but the leader is {new}:5432; stale for at least \d+",
                      "haproxy front pg .{0,30}pg2"):
            daemon.says(words)
        self.assertEqual(daemon.fired(), {"DnsBehind"})
        self.assertIn("DNS record is out of date", self.shell("./quorumwatch once --config.file=quorumwatch.yml || true"))
        daemon.raises("DnsTtlTooLong")

        self.lab("start", "postgres-1")
        daemon.shows('q_split_brain{kind="unfenced", scope="pg"}', 1)
        daemon.raises("SplitBrain")
        self.assert_metrics_are_sound(daemon)

    def test_a_clock_three_days_ahead_refuses_a_good_certificate(self):
        address, *_ = self.servers("chrony", "--offset", str(3 * 86400))
        for name, days in (("served", 2), ("api", 90)):
            self.shell(f"openssl req -x509 -newkey ed25519 -nodes -subj /CN=api.example -days {days} -keyout {name}.key -out {name}.crt")
        self.lab("run", "--at", "chrony-1", "api", "--", "openssl", "s_server", "-www", "-accept", "443", "-Verify", "1",
                 "-cert", self.path("served.crt"), "-key", self.path("served.key"))
        daemon = self.watch(printed("certificates", [address]) + f"- {{system: clocks, name: time, members: ['ntp://{address}']}}\n")
        daemon.raises("CertificateRefused", f"by the clock of {address}:443")
        daemon.says(r"clock is [23] d.*? ahead, and certificate CN=api.example of \S+ is valid for another (2 d|1 d 23 h) by the local clock")
        daemon.shows("q_certificate_file_newer", 1)
        daemon.raises("CertificateNotLoaded")
        daemon.raises("ClockSkewed")
        self.assert_metrics_are_sound(daemon)

    def test_a_target_with_tls_watches_its_certificates(self):
        address, = self.servers("postgres", "--standbys", "0", "--tls")
        daemon = self.watch(f"- {{system: postgres, name: orders, members: [{address}], username: monitor, tls: {{ca_file: lab/certs/ca.crt}}}}\n")
        daemon.shows("round(q_certificate_expiry_seconds / 3600)", 48, 48)
        daemon.is_quiet()


if __name__ == "__main__":
    main()
