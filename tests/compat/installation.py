"""A release's files in a temporary directory, with the Redis server and the certificate that they refer to."""
import base64
import contextlib
import json
import os
import pathlib
import re
import shutil
import socket
import ssl
import subprocess
import sys
import tempfile
import urllib.request

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "e2e"))
from labs import until  # noqa: E402

DAEMON = os.path.abspath(os.path.join(os.environ.get("QW_BUILD_DIR", "build/release"), "quorumwatch"))
PATIENCE = 60  # seconds
STORED_EVENTS = 3  # entries of the Redis stream that the stored bookmark has passed


class Installation(contextlib.ExitStack):
    def __init__(self, release):
        super().__init__()
        self.folder = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix="qw-compat-")))
        self.storage = self.folder / "storage"
        # Retention goes by modification time, so the copies must be new files.
        shutil.copytree(HERE / release, self.folder, dirs_exist_ok=True, copy_function=shutil.copyfile)
        (self.folder / "password").write_text("compat\n")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2",
                        "-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1", "-keyout", "key.pem", "-out", "cert.pem"],
                       cwd=self.folder, check=True, capture_output=True)
        self.tls = ssl.create_default_context(cafile=self.folder / "cert.pem")
        self.tls.load_cert_chain(self.folder / "cert.pem", self.folder / "key.pem")
        # A port that is bound but not listening refuses connections.
        self._list_member("down.json", self._reserve_port())
        self.redis_port = self._reserve_port()
        self._list_member("up.json", self.redis_port)

    def _reserve_port(self):
        """The socket stays open, which keeps other tests off the port. A server with SO_REUSEADDR can still listen on it."""
        reserved = self.enter_context(socket.socket())
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.bind(("127.0.0.1", 0))
        return reserved.getsockname()[1]

    def _list_member(self, name, port):
        (self.folder / name).write_text(json.dumps([{"targets": [f"127.0.0.1:{port}"]}]))

    def _spawn(self, log, *command):
        with open(self.folder / log, "w") as out:
            process = subprocess.Popen(command, cwd=self.folder, stdout=out, stderr=out)
        self.callback(process.wait)
        self.callback(process.kill)
        return process

    def _redis(self, *words):
        return subprocess.run(["redis-cli", "-p", str(self.redis_port), *words], capture_output=True, text=True, check=False).stdout.strip()

    def start_redis(self):
        self._spawn("redis.log", "redis-server", "--port", str(self.redis_port), "--bind", "127.0.0.1", "--save", "")
        until(lambda: self._redis("PING") == "PONG", PATIENCE, "Redis did not start")

    def add_events(self, numbers):
        for number in numbers:
            added = self._redis("XADD", "orders", f"{number}-0", "number", str(number))
            assert added == f"{number}-0", added

    def command(self, *words):
        return subprocess.run([DAEMON, *words], cwd=self.folder, capture_output=True, text=True, timeout=PATIENCE, check=False)

    def start(self, *wrapper):
        self.daemon = self._spawn("daemon.log", *wrapper, DAEMON, "run", "--config.file=quorumwatch.yml", "--web.config.file=web.yml",
                                  "--storage.path=storage", "--web.listen-address=127.0.0.1:0")
        self.address = self.wait_for(lambda: re.search(r"listening.*?(127\.0\.0\.1:\d+)", self.log()), "the listener")[1]

    def stop(self):
        self.daemon.terminate()
        return self.daemon.wait(PATIENCE)

    def log(self):
        return (self.folder / "daemon.log").read_text()

    def wait_for(self, condition, what):
        def while_running():
            assert self.daemon.poll() is None, "the daemon exited:\n" + self.log()
            return condition()

        return until(while_running, PATIENCE, lambda: f"timed out waiting for {what}:\n{self.log()}")

    def get(self, path):
        request = urllib.request.Request(f"https://{self.address}{path}", headers={"Authorization": "Basic " + base64.b64encode(b"compat:compat").decode()})
        with urllib.request.urlopen(request, context=self.tls, timeout=PATIENCE) as reply:
            return reply.read().decode()

    def alerts(self):
        return json.loads(self.get("/api/v1/alerts"))["data"]["alerts"]

    def metric(self, name):
        """The sum of its series, or None if there are none."""
        values = re.findall(rf"^{name}(?:{{.*}})? (\S+)$", self.get("/metrics"), re.M)
        return sum(map(float, values)) if values else None

    def reads_events(self):
        return "events:" in (self.folder / "quorumwatch.yml").read_text()
