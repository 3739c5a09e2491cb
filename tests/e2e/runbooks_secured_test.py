#!/usr/bin/env tests/python
"""Pastes the first commands of the served runbooks into an empty shell, against real servers with TLS, logins and IPv6 addresses.
The shell gets no variable that the page does not set. The servers that are slow to start run only with QW_DEEP=1.

    QW_BUILD_DIR=build/release tests/e2e/runbooks_secured_test.py [Secured.test_redis]
"""

import html
import json
import os
import re
import shlex
import shutil
import ssl
import subprocess
import tempfile
import unittest
import urllib.parse
from pathlib import Path

from support import browser, labs, runbook_pages, runbook_systems, watching
from support.daemon import LocalDaemon
from support.forwarder import Forwarder
from support.lab.qwlab import conda, consul, etcd, kubernetes, mongodb
from support.paths import BUILD, ROOT
from support.waiting import PATIENCE, until

PAGES, ALERTS = runbook_pages.pages(), runbook_pages.alerts()
RAISED_BY = runbook_systems.raised_by(ALERTS, runbook_pages.exporters(runbook_pages.system_metrics()))
QUEUE_CLIENT = os.path.join(ROOT, "tests/support/lab/queue-client")
PASSWORD = "a-$ecret'\"pass\\word"
# If a shell ever evaluates this name, the file `evaluated` appears.
HOSTILE = "a'b\"; $(touch evaluated) `touch evaluated` <b>&amp; *"
# Commands for hosts and clocks need no login. runbooks_test.py runs them.
OF_HOSTS = re.compile(r"\$\{?(CLOCK_|ON_|PEER|QUORUMWATCH_|ALERTMANAGER)")
# Some clients print an error to stdout and exit with 0.
REFUSED = re.compile(
    r"unauthorized|NOAUTH|NOPERM|WRONGPASS|WRONGTYPE|^ERR |Exception|Permission denied|ACL not found|^Error|^HTTP/1.1 [45]|"
    r"\"root_cause\"|Verification error|no servers could",
    re.I | re.M,
)
# openssl prints this whenever it connects to an IP address.
NO_SERVER_NAME = "Can't use SSL_get_servername"
deep = unittest.skipUnless(os.environ.get("QW_DEEP"), "set QW_DEEP=1")


def first_commands(system):
    """The blocks that a reader with an alert for this system is told to run first, without those marked as untested."""
    title = runbook_systems.SYSTEMS[system].title
    for name, page in PAGES.items():
        for block in page.blocks:
            applies = block.subsection == title or (not block.subsection and system in RAISED_BY.get(name, ()))
            if applies and block.section == "First commands" and block.kind in ("look", "lab"):
                yield block


def commands_of(block):
    lines = block.text.splitlines()
    together = any(re.match(r" |\w+\(\)|\w+=", line) for line in lines)
    return [command for command in ([block.text] if together else lines) if not OF_HOSTS.search(command)]


class ServedPage:
    def __init__(self, text):
        self.html = text
        self.blocks = [
            html.unescape(code)
            for code in re.findall(r'<div class="commands[^"]*">.*?<pre><code>(.*?)</code>', text, re.S)
        ]
        self.setup = "".join(
            html.unescape(code)
            for code in re.findall(r'<p id="(?:variables|login)">.*?<pre><code>(.*?)</code>', text, re.S)
        )
        self.sections = set(re.findall(r"<h3>(.*?)</h3>", text))

    def inline(self, word):
        """The command in the prose that contains the word."""
        (code,) = (code for code in re.findall(r"(?<!<pre>)<code>(.*?)</code>", self.html) if word in code)
        return html.unescape(code)


class Coverage(unittest.TestCase):
    def test_every_block_that_claims_a_test_in_the_lab_has_one(self):
        systems = [system for system in runbook_systems.SYSTEMS if hasattr(Secured, "test_" + system)]
        run = {block.where() for system in systems for block in first_commands(system)}
        claimed = {block.where() for page in PAGES.values() for block in page.blocks if block.kind == "lab"}
        self.assertEqual(claimed - run, set())


class Secured(unittest.TestCase):
    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-secured-")))
        self.home.chmod(0o755)
        self.addCleanup(self.lab, "down")
        # The paths of certificates and passwords need quotes.
        self.files = self.home / "it's $HOME"
        self.files.mkdir()
        (self.home / "bin").mkdir()
        self.environment = {
            "PATH": f"{self.home}/bin:{BUILD}:{os.environ['PATH']}",
            "HOME": str(self.home),
            "TMPDIR": str(self.home),
            "LANG": "C.UTF-8",
        }
        self.secrets, self.daemon = [], None

    def lab(self, *words):
        return labs.lab(str(self.home / "lab"), *words)

    def up(self, system, *options):
        try:
            names = self.lab("up", system, *options)["started"]
        except labs.Unavailable:
            if os.environ.get("CI"):
                raise
            self.skipTest(f"{system} cannot be installed here")
        nodes = self.lab("show")["nodes"]
        return [nodes[name] for name in names]

    def certificates(self):
        folder = self.home / "lab/certs"
        if not folder.exists():
            subprocess.run(
                [os.path.join(ROOT, "tests/support/lab/certs"), str(folder)], check=True, capture_output=True
            )
        return folder

    def tls(self, client_certificate=True, **more):
        """The `tls` mapping of a target, with paths relative to the configuration file."""
        files = {
            "ca_file": "ca.crt",
            **({"cert_file": "client.crt", "key_file": "client.key"} if client_certificate else {}),
        }
        for name in files.values():
            shutil.copy(self.certificates() / name, self.files)
        return {key: f"{self.files.name}/{name}" for key, name in files.items()} | more

    def secret(self, value):
        self.secrets.append(value)
        (self.files / str(len(self.secrets))).write_text(value + "\n")
        return f"{self.files.name}/{len(self.secrets)}"

    def tool(self, name, command):
        path = self.home / "bin" / name
        path.write_text(f'#!/bin/sh\nexec {command} "$@"\n')
        path.chmod(0o755)

    def ipv6(self, nodes):
        return [self.enterContext(Forwarder((node["address"], node["port"]))).address for node in nodes]

    def behind_tls(self, nodes, certificate="server"):
        """For servers that the lab starts without TLS: a proxy that requires a client certificate."""
        folder = self.certificates()
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=folder / "ca.crt")
        context.load_cert_chain(folder / f"{certificate}.crt", folder / f"{certificate}.key")
        context.verify_mode = ssl.CERT_REQUIRED
        return [self.enterContext(Forwarder((node["address"], node["port"]), context)).address for node in nodes]

    @staticmethod
    def ipv4(nodes):
        return [f"{node['address']}:{node['port']}" for node in nodes]

    def watch(self, system, **targets):
        """Each argument is the name of a target, with its keys."""
        config = {
            "defaults": {"interval": "2s", "timeout": "2s"},
            "rules": {"files": [runbook_pages.RULES], "interval": "2s"},
            "targets": [{"system": system, "name": name, **keys} for name, keys in targets.items()],
        }
        (self.home / "quorumwatch.yml").write_text(json.dumps(config))
        self.daemon = LocalDaemon(self.home, self.home / "quorumwatch.yml")
        self.addCleanup(self.daemon.stop)
        self.daemon.expect_values("q_probe_success", *[1] * len(targets))

    def page(self, path):
        page = ServedPage(self.daemon.get(path))
        for secret in (secret for secret in self.secrets if len(secret) > 5):
            self.assertNotIn(secret, html.unescape(page.html))
        return page

    def paste(self, text):
        # Another directory than the daemon's, so that a relative path would fail.
        done = subprocess.run(
            ["sh", "-euc", text],
            cwd=self.home / "bin",
            env=self.environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=3 * PATIENCE,
            check=False,
        )
        self.assertFalse((self.home / "bin/evaluated").exists(), text)
        self.assertEqual(done.returncode, 0, f"{text}\n{done.stdout}{done.stderr}")
        return done

    def run_first_commands(self, system, target, *, warning="$^", blocks=None, **labels):
        """Runs each distinct command once, and returns all output. `warning` matches the lines that a working command may print to stderr."""
        query = urllib.parse.urlencode({"system": system, "target": target, **labels})
        outputs = {}
        for block in first_commands(system) if blocks is None else blocks:
            page = self.page(f"/runbooks/{block.page}?{query}")
            self.assertLessEqual(page.sections, {runbook_systems.SYSTEMS[system].title}, block.where())
            self.assertIn(block.text, page.blocks, block.where())
            for command in commands_of(block):
                with self.subTest(block.where(), target=target):
                    variables = set(re.findall(r"\$\{?([A-Z_]+)\b(?!:-)", command)) - {"NF"}
                    self.assertLessEqual(variables, set(re.findall(r"^export (\w+)=", page.setup, re.M)), page.setup)
                    if command not in outputs:
                        outputs[command] = ""
                        done = self.paste(page.setup + command)
                        errors = [
                            line for line in done.stderr.splitlines() if line.strip() and not re.search(warning, line)
                        ]
                        self.assertEqual(errors, [], page.setup + command)
                        self.assertNotRegex(done.stdout + done.stderr, REFUSED, page.setup + command)
                        outputs[command] = done.stdout + done.stderr
        self.assertTrue(outputs)
        return "".join(outputs.values())

    def inspect_certificate(self, system, target, member):
        """The alerts about certificates apply to every target with TLS."""
        blocks = [block for block in first_commands("certificates") if '$MEMBER_ADDRESS"' in block.text]
        output = self.run_first_commands(
            system, target, warning=f"^(depth=|verify return:1|DONE|{NO_SERVER_NAME})", blocks=blocks, member=member
        )
        self.assertIn("Verify return code: 0 (ok)", output)

    def page_of_alert(self, name, target):
        """Follows the link in the alert."""

        def link():
            return next(
                (
                    alert["annotations"]["runbook_url"]
                    for alert in self.daemon.alerts(name)
                    if alert["labels"]["target"] == target
                ),
                None,
            )

        url = until(link, PATIENCE, f"{name} for {target}")
        self.assertEqual(
            url,
            f"{self.daemon.url}/runbooks/Quorumwatch{name}?system={self.daemon.alerts(name)[0]['labels']['system']}&target={target}",
        )
        return url.removeprefix(self.daemon.url)

    def test_etcd(self):
        nodes = self.up("etcd", "--members", "2", "--client-cert", "--auth", "--election-timeout", "3000")
        login = {"username": "root", "password_file": self.secret(etcd.ROOT_PASSWORD), "tls": self.tls()}
        addresses = {"v4": self.ipv4(nodes), "v6": self.ipv6(nodes)}
        self.watch("etcd", **{name: {"members": members, **login} for name, members in addresses.items()})
        for name, members in addresses.items():
            # `endpoint health` prints its result to stderr.
            output = self.run_first_commands("etcd", name, warning="is healthy", member=members[0])
            self.assertIn(f"https://{members[1]} is healthy", output)

        # The status of the survivor is needed when no login can succeed. etcdctl fails because the other member is down.
        self.lab("kill", "etcd-2")
        self.daemon.expect_values('q_member_up{target="v4"}', 0, 1)
        page = self.page("/runbooks/QuorumwatchQuorumLost?system=etcd&target=v4")
        status = next(block for block in page.blocks if "endpoint status" in block)
        self.assertIn(f"| https://{addresses['v4'][0]} |", self.paste(f"{page.setup}set +e\n{status}true").stdout)

    def test_redis(self):
        nodes = self.up(
            "redis",
            "--replicas",
            "1",
            "--sentinels",
            "2",
            "--client-cert",
            "--down-after",
            "30000",
            "--password",
            "of-the-replicas",
            "--acl",
            "oncall on >of-the-nodes ~* &* +@all",
            "--sentinel-password",
            "of-the-sentinels",
        )
        data, sentinels = nodes[:2], nodes[2:]
        keys = {
            "username": "oncall",
            "password_file": self.secret("of-the-nodes"),
            "sentinel_password_file": self.secret("of-the-sentinels"),
            "tls": self.tls(),
            "streams": [{"key": HOSTILE, "database": 3}],
            "lists": ["jobs"],
        }
        self.watch(
            "redis",
            v4={"members": self.ipv4(data), "sentinels": self.ipv4(sentinels), **keys},
            v6={"members": (v6 := self.ipv6(data)), "sentinels": self.ipv6(sentinels), **keys},
        )
        cli = (
            self.page("/runbooks/QuorumwatchSplitBrain?system=redis&target=v4").setup
            + f'cli() {{ $REDIS_CLI -h {data[0]["address"]} -p {data[0]["port"]} "$@"; }}\n'
        )
        name = shlex.quote(HOSTILE)
        self.paste(
            f"{cli}cli -n 3 xadd {name} '*' a b; cli -n 3 xgroup create {name} {name} 0; cli -n 3 xreadgroup group {name} reader-1 streams {name} '>'\n"
            "cli rpush jobs 1 2 3 4 5 6 7"
        )
        self.daemon.expect_values('count(count by (target) (q_consumer_status{consumer_group!="",topic=~"db3.*"}))', 2)
        for target, member in (("v4", self.ipv4(data)[1]), ("v6", v6[1])):
            blocks = [block for block in first_commands("redis") if "cluster nodes" not in block.text]
            output = self.run_first_commands(
                "redis", target, blocks=blocks, member=member, topic="db3/" + HOSTILE, consumer_group=HOSTILE
            )
            for expected in ("role:master", "OK 2 usable Sentinels", "reader-1"):
                self.assertIn(expected, output)
        of_lists = [block for block in first_commands("redis") if block.page == "QuorumwatchConsumerStopped"]
        self.assertEqual(self.run_first_commands("redis", "v6", blocks=of_lists, topic="jobs"), "7\n")

    def test_redis_with_the_account_of_the_guide(self):
        guide = Path(ROOT, "probes/systems/redis/README.md").read_text()
        of_nodes, of_sentinels = re.findall(r'password\) (\+ping .*)"', guide)
        of_queues = " ".join(re.findall(r"SETUSER quorumwatch (\+(?:xinfo|llen) .*)", guide))
        data, sentinel = self.up(
            "redis",
            "--replicas=0",
            "--sentinels=1",
            f"--acl=quorumwatch on >of-the-guide {of_nodes} {of_queues}",
            f"--sentinel-acl=quorumwatch on >of-the-guide {of_sentinels}",
        )
        cli = f"redis-cli -h {data['address']} -p {data['port']}"
        self.paste(f"{cli} xadd jobs '*' a b; {cli} xgroup create jobs workers 0; {cli} rpush celery 1 2 3")
        login = {"username": "quorumwatch", "password_file": self.secret("of-the-guide")}
        keys = {"streams": ["jobs"], "lists": ["celery"], **login, **{f"sentinel_{k}": v for k, v in login.items()}}
        self.watch("redis", own={"members": self.ipv4([data]), "sentinels": self.ipv4([sentinel]), **keys})
        self.daemon.expect_values('count(count by (topic) (q_consumer_status{topic=~"jobs|celery"}))', 2)

        blocks = [b for b in first_commands("redis") if not b.needs_administrator and "cluster nodes" not in b.text]
        output = self.run_first_commands(
            "redis", "own", blocks=blocks, member=self.ipv4([data])[0], topic="jobs", consumer_group="workers"
        )
        for expected in (f"address={self.ipv4([data])[0]}", "config-epoch", "last-delivered-id"):
            self.assertIn(expected, output)
        of_lists = [block for block in blocks if block.page == "QuorumwatchConsumerStopped"]
        self.assertEqual(self.run_first_commands("redis", "own", blocks=of_lists, topic="celery"), "3\n")
        self.assertIn("Log in as an administrator", self.page("/runbooks/QuorumwatchServiceSlow?system=redis").html)

    def test_redis_cluster(self):
        nodes = self.up("redis-cluster", "--replicas", "0")
        self.watch("redis", cache={"members": self.behind_tls(nodes[:1]), "shards": "given", "tls": self.tls()})
        blocks = [block for block in first_commands("redis") if "cluster nodes" in block.text]
        self.assertIn("myself,master", self.run_first_commands("redis", "cache", blocks=blocks))

    def test_redis_split_brain_is_copied_from_the_link_in_the_alert(self):
        nodes = self.up(
            "redis",
            "--replicas",
            "1",
            "--sentinels",
            "3",
            "--sentinels-apart",
            "--fast",
            "--tls",
            "--password",
            "of-the-nodes",
        )
        old, new = self.ipv4(nodes[:2])
        self.watch(
            "redis",
            sessions={
                "members": [old, new],
                "sentinels": self.ipv4(nodes[2:]),
                "password_file": self.secret("of-the-nodes"),
                "tls": self.tls(False),
            },
        )
        self.lab("cut", "redis-1")
        path = self.page_of_alert("SplitBrain", "sessions")
        page = self.page(path)
        self.assertEqual(page.sections, {"Redis"})
        self.assertNotIn("PostgreSQL:", page.html)
        self.assertIn(f'href="{html.escape(path[1:])}"', self.daemon.get("/"))

        def incident_pages():
            return "".join(
                self.daemon.get("/incident/" + incident)
                for incident in re.findall(r'"id":"([^"]+)"', self.daemon.get("/api/v1/incidents"))
            )

        until(lambda: f'href="{html.escape(path[1:])}"' in incident_pages(), PATIENCE, "the incident's link")
        self.assertEqual(self.page("/runbooks/QuorumwatchSplitBrain").sections, {"Redis"})
        # The variables of this page do not change with the evidence for the two sides.
        steady = path.replace("SplitBrain", "ClusterReset")
        self.check_copy_buttons(steady, self.page(steady))
        steps = [f"REDIS_DISCARD={old}", page.inline("--rdb FILE"), page.inline("redis-check-rdb")]
        self.assertIn("RDB looks OK", self.paste(page.setup + "\n".join(steps)).stdout)

    def check_copy_buttons(self, path, page):
        if not browser.program():
            self.assertFalse(os.environ.get("CI"), "no browser")
            return
        with browser.Browser() as tab:
            tab.call("Emulation.setFocusEmulationEnabled", enabled=True)
            tab.call("Browser.grantPermissions", permissions=["clipboardReadWrite", "clipboardSanitizedWrite"])
            tab.open(self.daemon.url + path)
            self.assertEqual(tab.run("document.querySelectorAll('button').length"), len(page.blocks))
            tab.run("window.clipboard = navigator.clipboard")
            # The second click is that of a page served over plain HTTP, which has no navigator.clipboard.
            for number in (0, 1):
                button = f"document.querySelectorAll('button')[{number}]"
                tab.call("Runtime.evaluate", expression=button + ".click()", userGesture=True)
                self.assertTrue(tab.wait_for(button + ".textContent === 'Copied'"))
                self.assertEqual(tab.run("clipboard.readText()").rstrip("\n"), page.blocks[number].rstrip("\n"))
                tab.run("Object.defineProperty(navigator, 'clipboard', {value: undefined, configurable: true}) && true")
        with browser.Browser(script=False) as tab:
            tab.open(self.daemon.url + path)
            self.assertEqual(tab.run("getComputedStyle(document.querySelector('pre')).userSelect"), "all")

    def test_postgres(self):
        nodes = self.up("postgres", "--client-cert", "--password", "of-the-monitor")
        login = {"username": "monitor", "password_file": self.secret("of-the-monitor"), "tls": self.tls()}
        addresses = {"v4": self.ipv4(nodes), "v6": self.ipv6(nodes)}
        self.watch("postgres", **{name: {"members": members, **login} for name, members in addresses.items()})
        for name, members in addresses.items():
            self.assertIn("streaming", self.run_first_commands("postgres", name, member=members[1]))
        self.inspect_certificate("postgres", "v6", addresses["v6"][0])

        # In v6, the two servers differ only in their ports.
        as_administrator = "export PGUSER=postgres\n"
        setup = self.page("/runbooks/QuorumwatchSplitBrain?system=postgres&target=v4").setup + as_administrator
        self.paste(setup + f"psql -h {nodes[1]['address']} -Xc 'select pg_promote()'")
        page = self.page(self.page_of_alert("SplitBrain", "v6"))
        self.paste(setup + f"psql -h {nodes[1]['address']} -Xc 'create table only_here ()'")
        side = f"PG_DISCARD=::1/{addresses['v6'][1].rpartition(':')[2]}\n"
        self.assertIn("only_here", self.paste(page.setup + as_administrator + side + page.inline("pg_dumpall")).stdout)

    def run_mysql(self, *options, missing):
        nodes = self.up("mysql", "--members", "2", "--tls", *options)
        members = [self.ipv4(nodes)[0], self.ipv6(nodes)[1]]
        self.watch(
            "mysql",
            orders={"members": members, "username": "lab", "password_file": self.secret("lab"), "tls": self.tls(False)},
        )
        # Where MySQL and MariaDB differ, a runbook has a command for each.
        blocks = [block for block in first_commands("mysql") if not re.search(missing, block.text)]
        for block in (block for block in first_commands("mysql") if block not in blocks):
            setup = self.page(f"/runbooks/{block.page}?system=mysql&target=orders").setup
            for command in (command for command in commands_of(block) if not re.search(missing, command)):
                self.assertEqual(self.paste(setup + command).stderr, "")
        self.assertRegex(self.run_first_commands("mysql", "orders", blocks=blocks), "(Slave|Replica)_IO_Running: Yes")
        self.inspect_certificate("mysql", "orders", members[1])

    def test_mysql(self):
        self.run_mysql(missing="replication_group_members|server_uuid")
        page = self.page("/runbooks/QuorumwatchSplitBrain?system=mysql&target=orders")
        dump = page.inline("$MYSQLDUMP") + ' --dump-history -h "${MYSQL_NODES%%:*}"'
        self.assertIn("CREATE TABLE `t`", self.paste(page.setup + dump).stdout)

    @deep
    def test_mysql_9(self):
        self.run_mysql("--version", "9.6.0", missing="gtid_binlog_state")

    def test_consul(self):
        nodes = self.up("consul", "--members", "1", "--acl")
        self.tool("consul", binary := conda.program("consul", "1.7.3", "consul"))
        self.paste(f"{binary} kv put -http-addr={self.ipv4(nodes)[0]} -token={consul.TOKEN} service/leader 1")
        keys = {"token_file": self.secret(consul.TOKEN), "locks": ["service/leader"]}
        self.watch(
            "consul",
            v6={"members": self.behind_tls(nodes), "tls": self.tls(), **keys},
            named={
                "members": self.behind_tls(nodes, "server-wrong-name"),
                "tls": self.tls(server_name="somebody-else.example"),
                **keys,
            },
        )
        self.daemon.expect_values('count(count by (target) (q_lock_in_use{scope="service/leader"}))', 2)
        for target in ("v6", "named"):
            output = self.run_first_commands("consul", target, scope="service/leader")
            self.assertIn("state = Leader", output)
            self.assertIn('"Datacenter":"dc1"', output)

    def test_nats(self):
        nodes = self.up("nats", "--members", "1")
        self.paste(f"{QUEUE_CLIENT} nats {nodes[0]['address']} orders declare")
        self.watch("nats", events={"members": self.behind_tls(nodes), "tls": self.tls()})
        self.assertIn('"name": "orders"', self.run_first_commands("nats", "events"))

    def start_haproxy(self):
        """It has a statistics page and an application's page, both behind a client certificate and a password."""
        self.lab("host", "proxy")
        pem = self.home / "server.pem"
        pem.write_text("".join((self.certificates() / name).read_text() for name in ("server.crt", "server.key")))
        (self.home / "haproxy.cfg").write_text(f"""
defaults
  mode http
  timeout client 10s
  timeout server 10s
  timeout connect 1s
userlist users
  user oncall insecure-password {shlex.quote(PASSWORD)}
listen web
  bind :8443 ssl crt {pem} ca-file {self.certificates()}/ca.crt verify required
  http-request auth unless {{ http_auth(users) }}
  http-request return content-type application/json string '{{"leader": true}}' if {{ path /role }}
  stats uri /haproxy?stats
  server app 127.0.0.1:1
""")
        node = self.lab("run", "proxy", "--", "haproxy", "-db", "-f", str(self.home / "haproxy.cfg")) | {"port": 8443}
        return self.ipv6([node])[0], {"username": "oncall", "password_file": self.secret(PASSWORD), "tls": self.tls()}

    def test_haproxy(self):
        address, login = self.start_haproxy()
        self.watch("haproxy", proxy={"members": [f"https://{address}/haproxy?stats"], **login})
        self.assertIn("web,app,", self.run_first_commands("haproxy", "proxy"))

    def test_application(self):
        address, login = self.start_haproxy()
        self.watch(
            "application",
            scheduler={"members": [f"https://{address}"], "path": "/role", "leader": {"pointer": "/leader"}, **login},
        )
        self.assertIn('{"leader": true}', self.run_first_commands("application", "scheduler"))

    def test_certificates(self):
        address, login = self.start_haproxy()
        self.watch("certificates", web={"members": [address], "tls": login["tls"]})
        self.assertIn(
            "CN = server",
            self.run_first_commands("certificates", "web", warning="", member=address).replace("CN=", "CN = "),
        )
        self.inspect_certificate("certificates", "web", address)

    def test_dns(self):
        resolver, zone = (
            self.lab(
                "run",
                name,
                "--",
                "dnsmasq",
                "--no-daemon",
                "--conf-file=/dev/null",
                "--no-resolv",
                "--no-hosts",
                "--port=5353",
                "--local=/example/",
                "--host-record=db.example,192.0.2.7",
            )["address"]
            + ":5353"
            for name in ("resolver", "zone")
        )
        self.watch("dns", names={"names": ["db.example"], "members": [resolver], "authoritative": [zone]})
        self.assertIn("192.0.2.7", self.run_first_commands("dns", "names"))

    def test_mongodb(self):
        nodes = self.up("mongodb", "--members", "2", "--tls", "--version", "4.2.15")
        # conda-forge has no mongosh. Its predecessor takes the same options, but needs one for IPv6.
        self.tool("mongosh", mongodb.shell().split()[0] + " --norc --ipv6")
        self.watch(
            "mongodb",
            catalog={
                "members": [self.ipv4(nodes)[0], self.ipv6(nodes)[1]],
                "username": "lab",
                "password_file": self.secret("lab"),
                "tls": self.tls(),
            },
        )
        output = self.run_first_commands("mongodb", "catalog")
        self.assertIn("PRIMARY", output)
        self.assertIn("SECONDARY", output)

    def test_temporal(self):
        nodes = self.up("temporal")
        self.watch(
            "temporal", flows={"members": self.behind_tls(nodes), "tls": self.tls(), "task_queues": ["big orders"]}
        )
        output = self.run_first_commands("temporal", "flows", topic="big orders")
        self.assertIn("serverVersion", output)
        self.assertNotIn('"code"', output)

    @deep
    def test_rabbitmq(self):
        (node,) = self.up("rabbitmq", "--members", "1")
        self.paste(
            f"{QUEUE_CLIENT} rabbitmq {node['address']} {shlex.quote(HOSTILE)} declare 'x-queue-type=\"quorum\"'"
        )
        # These tools run on a node, with its Erlang cookie.
        (self.home / ".erlang.cookie").write_text("lab")
        (self.home / ".erlang.cookie").chmod(0o400)
        namespace = self.lab("show")["hosts"]["rabbitmq-1"]["namespace"]
        for name in ("rabbitmqctl", "rabbitmq-queues", "rabbitmq-diagnostics"):
            self.tool(
                name,
                f"ip netns exec {namespace} env RABBITMQ_USE_LONGNAME=true RABBITMQ_NODENAME=rabbit@{node['address']} /usr/lib/rabbitmq/bin/{name}",
            )
        self.watch(
            "rabbitmq",
            jobs={
                "members": self.behind_tls([node]),
                "tls": self.tls(),
                "username": "guest",
                "password_file": self.secret("guest"),
            },
        )
        until(lambda: self.daemon.values('q_consumer_status{topic!=""}'), PATIENCE, "the queue to be monitored")
        output = self.run_first_commands("rabbitmq", "jobs", topic=HOSTILE)
        self.assertIn("Status of quorum queue " + HOSTILE, output)
        self.assertIn('"cluster_name"', output)

    @deep
    def test_kafka(self):
        nodes = self.up("kafka", "--nodes", "1", "--sasl", "--client-cert")
        for name in {
            name for block in first_commands("kafka") for name in re.findall(r"kafka-[a-z-]+\.sh", block.text)
        }:
            (self.home / "bin" / name).symlink_to(os.path.join(ROOT, "deploy/demo/kafka-tool"))
        client = f"{ROOT}/tests/support/lab/kafka-client --bootstrap {nodes[0]['address']}:{nodes[0]['peer_port']}"
        self.paste(
            f"{client} topic create orders quorumwatch-canary --partitions 1 --copies 1; {client} commit --group {shlex.quote(HOSTILE)} orders/0=0"
        )
        sasl = {"mechanism": "SCRAM-SHA-256", "username": "lab", "password_file": self.secret("lab-lab")}
        self.watch("kafka", events={"bootstrap": self.ipv6(nodes), "sasl": sasl, "tls": self.tls()})
        until(lambda: self.daemon.values('q_consumer_status{topic="orders"}'), PATIENCE, "the group to be monitored")
        self.assertIn(
            HOSTILE,
            self.run_first_commands(
                "kafka", "events", warning="has no active members", topic="orders", consumer_group=HOSTILE
            ),
        )

    @deep
    def test_zookeeper(self):
        nodes = self.up("zookeeper", "--members", "1", "--apart")
        self.watch(
            "zookeeper",
            plain={"members": self.ipv6(nodes)},
            secure={"members": self.behind_tls(nodes), "tls": self.tls()},
        )
        for target in ("plain", "secure"):
            self.assertIn("Mode: standalone", self.run_first_commands("zookeeper", target, warning=NO_SERVER_NAME))

    @deep
    def test_elasticsearch(self):
        nodes = self.up("opensearch", "--members", "1")
        self.watch("elasticsearch", logs={"members": self.behind_tls(nodes), "tls": self.tls()})
        self.assertIn("cluster_uuid", self.run_first_commands("elasticsearch", "logs"))

    @deep
    def test_kubernetes(self):
        server = self.up("kubernetes", "--schedulers", "1")[0]
        # The commands use the operator's own kubeconfig.
        self.tool("kubectl", f"{server['kubectl']} --kubeconfig={server['kubeconfig']}")
        self.watch(
            "kubernetes",
            control={
                "members": self.ipv6([server]),
                "tls": self.tls(False),
                "token_file": self.secret(kubernetes.TOKEN),
                "leases": ["kube-system/kube-scheduler"],
            },
        )
        self.assertIn("holderIdentity", self.run_first_commands("kubernetes", "control", warning="No resources found"))

    @deep
    def test_pacemaker(self):
        node = self.up("pacemaker")[0]
        for name in (
            "crm_mon",
            "crm_node",
            "cibadmin",
            "crm_resource",
            "crm_attribute",
            "crm_simulate",
            "stonith_admin",
            "corosync-quorumtool",
            "corosync-cfgtool",
        ):
            self.tool(name, shlex.join([*node["inside"], f"/usr/sbin/{name}"]))
        self.watch("pacemaker", pair={"programs": str(self.home / "bin")})
        self.assertIn("vip", self.run_first_commands("pacemaker", "pair", scope="vip"))


if __name__ == "__main__":
    watching.main()
