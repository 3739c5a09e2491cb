#!/usr/bin/env tests/python
"""Follows docs/production.md with real PostgreSQL, Redis, Prometheus and Alertmanager, in a network namespace without any route.

The blocks run as printed, with the printed host names and addresses. Only these things differ: the absolute paths are in a temporary
directory, `Service` stands in for systemd, one Alertmanager has both addresses and short intervals, and the page for a dead daemon does not wait 5 minutes."""

import ctypes
import glob
import itertools
import json
import os
import re
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import unittest
import urllib.request
from pathlib import Path

import yaml

from support import blocks
from support.paths import DAEMON, ROOT
from support.prometheus_guide import GUIDE, Alertmanagers, get_json, printed
from support.waiting import PATIENCE, until

CLONE_NEWNS, CLONE_NEWUTS, CLONE_NEWNET = 0x20000, 0x4000000, 0x40000000
MONITOR, PRIMARY, REPLICA, PROMETHEUS = "10.0.9.1", "10.0.1.1", "10.0.1.2", "10.0.8.1"
NAMES = {
    MONITOR: "monitor-a.example monitor-a",
    PRIMARY: "db-1.example",
    REPLICA: "db-2.example",
    PROMETHEUS: "prometheus-1.example",
    "10.0.8.2": "prometheus-2.example",
}
ALERTMANAGER = f"http://{PROMETHEUS}:9093"
NOBODY = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]
SYSTEM_PATH = re.compile(r"(?<![\w.])/(etc|run|usr/share)/")
BLOCKS = {block.info: block.text for block in blocks.of(GUIDE)}


class Machine:
    """The host of the daemon, with the package installed. The administrator works in `home`."""

    def __init__(self, site):
        self.site, self.root, self.unused = site, site.folder, set(BLOCKS)
        self.root.chmod(0o755)
        self.home, self.credentials = self.root / "home", self.path("/run/credentials/quorumwatch.service")
        for directory in (self.home, self.credentials, self.root / "bin", self.root / "etc/default"):
            directory.mkdir(parents=True)
        self.path("/etc/quorumwatch").mkdir()
        shutil.copy(f"{ROOT}/deploy/debian/quorumwatch.yml", self.path("/etc/quorumwatch"))
        shutil.copytree(f"{ROOT}/dashboards/alerts", self.path("/usr/share/quorumwatch/rules"))
        (self.root / "hosts").write_text("127.0.0.1 localhost\n" + "".join(f"{a} {n}\n" for a, n in NAMES.items()))
        self.path("/etc/default/quorumwatch").write_text('ARGS=""\n')
        self.shell(f"mount --bind {self.root}/hosts /etc/hosts")
        # The build directory may be closed to the service's user.
        self.shell(f"touch ../bin/quorumwatch; mount --bind {DAEMON} ../bin/quorumwatch")
        site.callback(self.shell, "umount --lazy ../bin/quorumwatch /etc/hosts")

    def localised(self, text):
        return SYSTEM_PATH.sub(rf"{self.root}/\1/", text)

    def path(self, name):
        return Path(self.localised(name))

    def block(self, info):
        self.unused.discard(info)
        return self.localised(BLOCKS[info])

    def shell(self, script):
        environment = {
            "PATH": f"{self.root}/bin:{os.environ['PATH']}",
            "HOME": str(self.home),
            "CREDENTIALS_DIRECTORY": str(self.credentials),
        }
        done = subprocess.run(
            ["bash", "-euo", "pipefail", "-c", script],
            cwd=self.home,
            env=environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=PATIENCE,
            check=False,
        )
        assert done.returncode == 0, f"{script}\nexit code {done.returncode}:\n{done.stdout}"
        return done.stdout


class Service:
    """Does what systemd does with the shipped unit, the drop-in and /etc/default/quorumwatch."""

    def __init__(self, machine):
        self.machine, self.program = machine, None

    def paste(self, info):
        """Runs a block of commands, and returns their output."""
        commands = {"daemon-reload": lambda: None, "restart quorumwatch": self.start, "reload quorumwatch": self.reload}
        output = ""
        lines = self.machine.block(info).splitlines()
        for is_systemctl, run in itertools.groupby(lines, lambda line: line.startswith("systemctl ")):
            if is_systemctl:
                for line in run:
                    commands[line.removeprefix("systemctl ")]()
            else:
                # The last command fails if the block has changed the reader's umask.
                output += self.machine.shell("\n".join([*run, 'test "$(umask)" = 0022']))
        return output

    def start(self):
        machine = self.machine
        if self.program:
            self.program.stop()
        drop_in = machine.path("/etc/systemd/system/quorumwatch.service.d/credentials.conf").read_text()
        for name, source in re.findall(r"(?m)^LoadCredential=(.+?):(.+)$", drop_in):
            machine.shell(f"install -m 400 -o nobody {source} {machine.credentials / name}")
        machine.shell("install -d -o nobody ../state")
        unit = Path(ROOT, "deploy/systemd/quorumwatch.service").read_text()
        command = machine.localised(re.search(r"(?m)^ExecStart=/usr(.*)", unit)[1])
        flags = machine.shell(f'. {machine.path("/etc/default/quorumwatch")}; printf %s "$ARGS"')
        variables = [f"CREDENTIALS_DIRECTORY={machine.credentials}", f"STATE_DIRECTORY={machine.root}/state"]
        words = shlex.split(f"{machine.root}{command}".replace("$ARGS", flags))
        self.program = machine.site.run("quorumwatch", *NOBODY, "env", *variables, *words)
        self.await_port(is_public=bool(flags))

    def await_port(self, is_public):
        url = "--cacert ca.crt https://monitor-a.example" if is_public else "http://127.0.0.1"
        ask = f"curl -s -o /dev/null -w %{{http_code}} {url}:10979/metrics || true"
        until(lambda: self.machine.shell(ask) == ("401" if is_public else "200"), PATIENCE, self.log, pause=0.5)

    def reload(self):
        self.program.process.send_signal(signal.SIGHUP)

    def log(self):
        return Path(self.program.log).read_text()


def start_databases(machine):
    """A primary and a replica of each system, with the accounts that the guide requires."""
    site, postgres = machine.site, max(glob.glob("/usr/lib/postgresql/*/bin"))
    data, as_nobody = machine.root / "postgres", shlex.join(NOBODY)
    machine.shell(f"""openssl rand -hex 24 >postgres.password; openssl rand -hex 24 >redis.password
        install -d -o nobody {data}; cd {data}
        {as_nobody} {postgres}/initdb --no-sync -A trust -U postgres {PRIMARY}
        {as_nobody} openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=postgres -keyout {PRIMARY}/server.key \\
            -addext subjectAltName=DNS:{NAMES[PRIMARY]},DNS:{NAMES[REPLICA]} -out {PRIMARY}/server.crt
        cp {PRIMARY}/server.crt ~/postgres-ca.crt
        printf '%s\\n' 'hostssl postgres quorumwatch all scram-sha-256' 'host all,replication postgres all trust' \\
            >{PRIMARY}/pg_hba.conf""")

    def start_postgres(address):
        flags = ["-D", data / address, "-h", address, "-k", "", "-l", "-F"]
        site.run(f"postgres-{address}", *NOBODY, f"{postgres}/postgres", *flags)
        until(lambda: "accepting" in machine.shell(f"pg_isready -h {address} || true"), PATIENCE, "PostgreSQL", pause=1)

    start_postgres(PRIMARY)
    machine.shell(f"""psql -h {PRIMARY} -U postgres \\
            -c "CREATE ROLE quorumwatch LOGIN PASSWORD '$(cat postgres.password)' IN ROLE pg_monitor"
        cd {data}; {as_nobody} {postgres}/pg_basebackup --no-sync -c fast -R -h {PRIMARY} -U postgres -D {REPLICA}""")
    start_postgres(REPLICA)

    password = (machine.home / "redis.password").read_text().strip()
    for address, role in ((PRIMARY, ""), (REPLICA, f"--replicaof {PRIMARY} 6379")):
        flags = f"--bind {address} --protected-mode no --dir {machine.root} --dbfilename {address}.rdb {role}"
        account = f"--user quorumwatch on >{password} +ping +time +role +info --repl-diskless-sync-delay 0"
        site.run(f"redis-{address}", "redis-server", *flags.split(), *account.split())
    ask = f"redis-cli -h {REPLICA} INFO replication || true"
    until(lambda: "master_link_status:up" in machine.shell(ask), PATIENCE, "the Redis replica", pause=0.5)


class Guide(unittest.TestCase):
    def setUp(self):
        self.site = self.enterContext(Alertmanagers())
        self.machine = Machine(self.site)
        self.service = Service(self.machine)

    def test_from_nothing_to_a_page(self):
        start_databases(self.machine)
        self.set_up_the_daemon()
        self.site.start(1, listen="0.0.0.0:9093")
        self.send_the_test_pages()
        self.turn_on_the_write_check()
        self.accept_remote_connections()
        self.start_prometheus()
        self.look_at_the_clusters()
        self.split_the_teams_cluster()
        self.check_the_inhibit_rule()
        self.kill_the_daemon()
        self.service.paste("sh export")
        self.machine.shell("promtool check rules quorumwatch.rules.yml")
        # Alertmanagers.start has used the first. prometheus_guide_test.py and packaging/layout_tests.py test the other two.
        self.assertEqual(self.machine.unused, {"yaml alertmanager.yml", "yaml shadow.yml", "yaml stack-values.yaml"})

    def write(self, path, info):
        self.machine.path(path).write_text(self.machine.block(info))

    def set_up_the_daemon(self):
        self.service.paste("sh install")
        self.write("/etc/quorumwatch/quorumwatch.yml", "yaml quorumwatch.yml")
        self.assertNotIn("warning:", self.service.paste("sh check"))

    def turn_on_the_write_check(self):
        file, line = self.machine.path("/etc/quorumwatch/quorumwatch.yml"), "    name: orders\n"
        file.write_text(file.read_text().replace(line, line + self.machine.block("yaml write-check.yml") + "\n"))

    def accept_remote_connections(self):
        self.service.paste("sh certificate")
        self.service.paste("sh logins")
        self.write("/etc/default/quorumwatch", "ini default")
        self.service.paste("sh restart")

    def start_prometheus(self):
        self.service.paste("sh rules")
        self.machine.shell("""install -D -t ../prometheus scrapes.rules.yml ca.crt prometheus.password
            sed -i 's/for: 5m/for: 0s/' ../prometheus/scrapes.rules.yml""")
        directory = self.machine.root / "prometheus"
        (directory / "prometheus.yml").write_text(self.machine.block("yaml prometheus.yml"))
        flags = [f"--config.file={directory}/prometheus.yml", f"--storage.tsdb.path={directory}/data"]
        self.site.run("prometheus", "prometheus", f"--web.listen-address={PROMETHEUS}:9090", *flags)

    def await_query(self, query, label, expected):
        def found():
            result = get_json(f"http://{PROMETHEUS}:9090/api/v1/query?query={query}")["data"]["result"]
            return {series["metric"][label] for series in result}

        until(lambda: found() == expected, PATIENCE, lambda: f"{query}: {found()}", pause=1, ignoring=OSError)

    def await_team_page(self, fault):
        """The team's receiver has Alertmanager's default title."""

        def titles():
            return [event["payload"]["summary"] for event in self.site.receivers.messages("payments-pager")]

        until(
            lambda: any(re.match(rf"\[FIRING:\d\] {fault} ", title) for title in titles()),
            PATIENCE,
            lambda: f"{fault} in {titles()}\n{self.service.log()}",
        )

    def send_the_test_pages(self):
        output = self.service.paste("sh test-alert")
        self.assertIn(self.machine.block("text test-alert"), output)
        self.assertNotIn("warning:", output)
        self.await_team_page("redis sessions: test alert")
        self.machine.shell(self.machine.block("sh test-alert").splitlines()[-1].replace("sessions", "orders"))
        until(lambda: self.site.pages("postgres orders"), PATIENCE, "the test page without a team")
        until(lambda: self.site.receivers.messages("dead-mans-switch"), PATIENCE, "the heartbeat")

    def look_at_the_clusters(self):
        scraped = 'quorumwatch_probe_success{cluster="prod",daemon="monitor-a"}==1'
        self.await_query(scraped, "target", {"monitor", "orders", "sessions"})
        self.await_query('quorumwatch_service_up{operation="write"}==1', "target", {"orders"})
        self.assertRegex(self.service.paste("sh status"), r"(?s)orders +postgres +\w+ +2/2.*sessions +redis +\w+ +2/2")

    def split_the_teams_cluster(self):
        self.machine.shell(f"redis-cli -h {REPLICA} REPLICAOF NO ONE")
        self.await_team_page("redis sessions: split brain")
        url = f"{ALERTMANAGER}/api/v2/alerts?filter=alertname=QuorumwatchSplitBrain"
        (alert,) = until(lambda: get_json(url), PATIENCE, "the alert")
        self.assertLessEqual({"cluster": "prod", "daemon": "monitor-a"}.items(), alert["labels"].items())
        link = alert["annotations"]["runbook_url"]
        self.assertTrue(link.startswith("https://monitor-a.example:10979/"), link)
        self.assertIn("<h1>QuorumwatchSplitBrain", self.machine.shell(f"curl -fnsS --cacert ca.crt '{link}'"))
        self.assertEqual(self.site.pages("sessions"), [], "the team's page also reached the general pager")
        self.await_query('ALERTS{alertname="QuorumwatchSplitBrain"}', "target", {"sessions"})

    def check_the_inhibit_rule(self):
        """The rule still mutes the user's own warning, and no longer that of another target."""
        alerts = [
            {"labels": {"alertname": name, "target": target, "severity": severity, "team": "payments"}}
            for name in ("QuorumwatchWritesFailing", "OrdersFail")
            for target, severity in (("first", "critical"), ("second", "warning"))
        ]
        alerts[0]["labels"]["fault"], alerts[1]["labels"]["fault"] = "redis first: outage", "redis second: warnings"
        url, headers = f"{ALERTMANAGER}/api/v2/alerts", {"Content-Type": "application/json"}
        urllib.request.urlopen(urllib.request.Request(url, json.dumps(alerts).encode(), headers)).close()

        def muted():
            return [alert["labels"]["alertname"] for alert in get_json(url) if alert["status"]["inhibitedBy"]]

        self.assertEqual(until(muted, PATIENCE, "the inhibition"), ["OrdersFail"])

    def kill_the_daemon(self):
        self.await_query("quorumwatch:daemon:probes_clusters==1", "daemon", {"monitor-a"})
        self.service.program.process.kill()
        page, *_ = until(lambda: self.site.pages("cannot scrape any daemon"), PATIENCE, "the page of Prometheus")
        text = page["payload"]["custom_details"]["firing"]
        self.assertRegex(text, r"^Problem: [^\n]+\nFirst step: [^\n]*systemctl status quorumwatch")
        self.assertNotIn("//quorumwatch:10979", text)


class Examples(unittest.TestCase):
    """The guide and the shipped examples describe the same installation."""

    def test_the_example_has_short_routes_and_names_only_the_heartbeat(self):
        text = Path(ROOT, "deploy/alertmanager.yml").read_text()
        routes = text[text.index("\nroute:") : text.index("\nreceivers:")].strip()
        self.assertLessEqual(len(routes.splitlines()), 25)
        self.assertEqual(re.findall(r"Quorumwatch\w*", routes), ["QuorumwatchWatchdog"])

    def test_the_example_configuration_has_the_settings_of_the_guide(self):
        guide = yaml.safe_load(printed("quorumwatch.yml"))
        example = yaml.safe_load(Path(ROOT, "config/quorumwatch.example.yml").read_text())
        self.assertEqual(example["alerting"]["external_labels"], guide["alerting"]["external_labels"])
        self.assertEqual(example["rules"]["external_url"], guide["rules"]["external_url"])
        self.assertNotIn("scrape_labels", example["rules"], "the dashboards need the daemon's ALERTS")


if __name__ == "__main__":
    if ctypes.CDLL(None).unshare(CLONE_NEWNET | CLONE_NEWNS | CLONE_NEWUTS) != 0:
        print("NOT TESTED: needs root, to create namespaces")
        sys.exit(1 if os.environ.get("CI") else 77)
    os.umask(0o022)
    socket.sethostname("monitor-a")
    subprocess.run("mount --make-rprivate / && ip link set lo up", shell=True, check=True)
    for own in NAMES:
        subprocess.run(["ip", "address", "add", f"{own}/32", "dev", "lo"], check=True)
    unittest.main(verbosity=2)
