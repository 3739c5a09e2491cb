"""A release's files in a temporary directory, with the servers and the certificate that they refer to."""

import base64
import contextlib
import json
import os
import pathlib
import re
import shutil
import ssl
import subprocess
import sys
import tempfile
import urllib.request

from support.paths import DAEMON
from support.waiting import until

HERE = pathlib.Path(__file__).resolve().parent

PATIENCE = 60  # seconds
STORED_EVENTS = 3  # entries of the Redis stream that the stored bookmark has passed
# The ports are fixed, because stored alerts and Pod lists contain addresses.
REDIS_PORT, CLOSED_PORT = 6379, 6380
ALERTMANAGER = "127.0.0.1:9093"


def enter_own_network():
    """Runs this script again in a network namespace that has only the loopback interface."""
    if not os.environ.get("QW_COMPAT_NETWORK"):
        user = ["--map-root-user"] if os.geteuid() else []
        command = [
            "unshare",
            "--net",
            *user,
            "sh",
            "-c",
            'ip link set lo up && exec "$@"',
            "-",
            sys.executable,
            *sys.argv,
        ]
        os.execvpe(command[0], command, {**os.environ, "QW_COMPAT_NETWORK": "1"})


def request(url, body=None, method=None, headers=None, tls=None):
    asked = urllib.request.Request(
        url, body and json.dumps(body).encode(), {"Content-Type": "application/json", **(headers or {})}, method=method
    )
    with urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls)).open(
        asked, timeout=PATIENCE
    ) as reply:
        return reply.read().decode()


def wait_until_served(url, **options):
    until(lambda: request(url, **options), PATIENCE, f"{url} is not served", ignoring=OSError)


def total(metrics, series):
    """The sum of the series that match this pattern, or None if there are none."""
    values = re.findall(rf"^{series}(?:{{.*}})? (\S+)$", metrics, re.M)
    return sum(map(float, values)) if values else None


class Installation(contextlib.ExitStack):
    def __init__(self, release):
        super().__init__()
        self.folder = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix="qw-compat-")))
        self.storage = self.folder / "storage"
        # Retention goes by modification time, so the copies must be new files.
        shutil.copytree(HERE / release, self.folder, dirs_exist_ok=True, copy_function=shutil.copyfile)
        (self.folder / "password").write_text("compat\n")
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-nodes",
                "-days",
                "2",
                "-subj",
                "/CN=localhost",
                "-addext",
                "subjectAltName=DNS:localhost,IP:127.0.0.1",
                "-keyout",
                "key.pem",
                "-out",
                "cert.pem",
            ],
            cwd=self.folder,
            check=True,
            capture_output=True,
        )
        self.tls = ssl.create_default_context(cafile=self.folder / "cert.pem")
        self.tls.load_cert_chain(self.folder / "cert.pem", self.folder / "key.pem")
        self._list_member("down.json", CLOSED_PORT)
        self._list_member("up.json", REDIS_PORT)

    def _list_member(self, name, port):
        (self.folder / name).write_text(json.dumps([{"targets": [f"127.0.0.1:{port}"]}]))

    def spawn(self, log, *command):
        with open(self.folder / log, "w") as out:
            process = subprocess.Popen(command, cwd=self.folder, stdout=out, stderr=out)
        self.callback(process.wait)
        self.callback(process.kill)
        return process

    def redis(self, *words):
        return subprocess.run(
            ["redis-cli", "-p", str(REDIS_PORT), *words], capture_output=True, text=True, check=False
        ).stdout.strip()

    def start_redis(self):
        self.spawn("redis.log", "redis-server", "--port", str(REDIS_PORT), "--bind", "127.0.0.1", "--save", "")
        until(lambda: self.redis("PING") == "PONG", PATIENCE, "Redis did not start")
        self.redis("SET", "leader", "worker-1", "EX", "3600")
        self.redis("RPUSH", "jobs", "first", "second")
        # The daemon remembers that a master had data only if the master has saved at least 32 keys.
        self.redis("MSET", *(f"item:{number // 2}" for number in range(64)))
        self.redis("SAVE")

    def start_alertmanager(self):
        """Also adds it to this copy of the configuration."""
        (self.folder / "alertmanager.yml").write_text("route: {receiver: none}\nreceivers: [{name: none}]\n")
        self.spawn(
            "alertmanager.log",
            "prometheus-alertmanager",
            "--config.file=alertmanager.yml",
            "--storage.path=alertmanager",
            "--cluster.listen-address=",
            "--web.listen-address=" + ALERTMANAGER,
        )
        with open(self.folder / "quorumwatch.yml", "a") as file:
            file.write(f'alertmanagers: [{{url: "http://{ALERTMANAGER}"}}]\n')
        wait_until_served(f"http://{ALERTMANAGER}/-/ready")

    def add_events(self, numbers):
        for number in numbers:
            added = self.redis("XADD", "orders", f"{number}-0", "number", str(number))
            assert added == f"{number}-0", added

    def command(self, *words):
        return subprocess.run(
            [DAEMON, *words], cwd=self.folder, capture_output=True, text=True, timeout=PATIENCE, check=False
        )

    def start(self, *wrapper):
        self.daemon = self.spawn(
            "daemon.log",
            *wrapper,
            DAEMON,
            "run",
            "--config.file=quorumwatch.yml",
            "--web.config.file=web.yml",
            "--storage.path=storage",
            "--web.listen-address=127.0.0.1:0",
        )
        self.address = self.wait_for(lambda: re.search(r"listening.*?(127\.0\.0\.1:\d+)", self.log()), "the listener")[
            1
        ]

    def stop(self):
        self.daemon.terminate()
        return self.daemon.wait(PATIENCE)

    def log(self):
        return (self.folder / "daemon.log").read_text()

    def wait_for(self, condition, what):
        def while_running():
            assert self.daemon.poll() is None, "the daemon exited:\n" + self.log()
            return condition()

        return until(
            while_running,
            PATIENCE,
            lambda: f"timed out waiting for {what() if callable(what) else what}:\n{self.log()}",
        )

    def get(self, path):
        return request(
            f"https://{self.address}{path}",
            headers={"Authorization": "Basic " + base64.b64encode(b"compat:compat").decode()},
            tls=self.tls,
        )

    def alerts(self):
        return json.loads(self.get("/api/v1/alerts"))["data"]["alerts"]

    def metric(self, name):
        return total(self.get("/metrics"), name)

    def rounds(self):
        """The number of probe rounds that every target has completed."""
        return min(
            map(float, re.findall(r"^quorumwatch_probe_rounds_total{.*} (\S+)$", self.get("/metrics"), re.M)), default=0
        )

    def configures(self, key):
        return f"{key}:" in (self.folder / "quorumwatch.yml").read_text()
