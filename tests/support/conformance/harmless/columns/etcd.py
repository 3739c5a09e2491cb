import base64
import contextlib
import json
import os
import subprocess
import urllib.request
from pathlib import Path

from support.conformance.column import wait
from support.conformance.columns import etcd
from support.conformance.harmless.column import Bound, Harmless
from support.lab.qwlab import ask


def encoded(text):
    return base64.b64encode(text.encode()).decode()


class Etcd(Harmless, etcd.Etcd):
    # Members also restart from snapshots that contain nothing but checks.
    up, has_disks = etcd.Etcd.up + " --flag=--snapshot-count=100", True
    setup_blocks = ("sh etcd", "sh etcd-write-check", "sh etcd-locks")
    bounds = {
        "connections": Bound("One to each member, and one more for the check", fixed=3 * 4),
        "revisions": Bound("adds no revision"),
        "database bytes": Bound("no data", fixed=4 * 4096),  # bbolt copies the pages of its own metadata.
        "log bytes": Bound("under 200 bytes for each check", per_check=200),
    }

    def keys(self):
        return {key: value for key, value in super().keys().items() if key != "locks"}

    def log_in(self, name):
        login = {"name": "root", "password": "lab"}
        return ask.post(self.address(name), 2379, "/v3/auth/authenticate", login, timeout=3)["token"]

    def request(self, name, path, **body):
        return ask.post(self.address(name), 2379, f"/v3/{path}", body, token=self.log_in(name), timeout=10)

    def stream(self, name, path, **body):
        url, headers = f"http://{self.address(name)}:2379/v3/{path}", {"Authorization": self.log_in(name)}
        return urllib.request.urlopen(urllib.request.Request(url, json.dumps(body).encode(), headers), timeout=60)

    def write_through(self, name, data):
        self.request(name, "kv/put", key=encoded("load"), value=data)

    def seed(self):
        """The second key is the one that release 0.3.0 left."""
        self.shell("etcdctl put orders/1 paid; etcdctl put quorumwatch/write-check ''")

    def application_state(self):
        reply = wait(lambda: self.request(self.names[0], "kv/range", key="AA==", range_end="AA=="), "all keys")
        return [entry for entry in reply["kvs"] if entry["key"] != encoded("load")]

    def assert_replicating(self):
        value, key = os.urandom(8).hex(), encoded("load")
        wait(lambda: self.request(self.names[0], "kv/put", key=key, value=value), "a write")
        wait(
            lambda: all(self.request(name, "kv/range", key=key)["kvs"][0]["value"] == value for name in self.names),
            "the write on all members",
        )

    @contextlib.contextmanager
    def downstream(self):
        """A watch on all keys, as `etcdctl make-mirror` has."""
        with self.stream(self.names[0], "watch", create_request={"key": "AA==", "range_end": "AA=="}) as watch:
            self.assertTrue(json.loads(watch.readline())["result"]["created"])
            yield
            self.assert_replicating()
            first = json.loads(watch.readline())["result"]["events"][0]
            self.assertEqual(base64.b64decode(first["kv"]["key"]), b"load")

    def footprint(self):
        status = self.request(self.names[0], "maintenance/status")
        return {
            "connections": self.daemon_connections(),
            "revisions": int(status["header"]["revision"]),
            "database bytes": int(status["dbSizeInUse"]),
            "log bytes": self.preallocated_bytes_used(self.names[0], "member/wal/*.wal"),
        }

    def rotate_password(self):
        """etcd also invalidates the user's tokens."""
        self.write("new", os.urandom(8).hex())
        self.shell(f"etcdctl user passwd quorumwatch --interactive=false <new; mv new {self.secret}")

    def member_states(self):
        yield "the leader is defragmented", self.defragmenting(self.leader())
        yield from super().member_states()

    @contextlib.contextmanager
    def defragmenting(self, name):
        """A stalled snapshot download prolongs the defragmentation, as a large database would."""
        for _ in range(30):
            self.write_through(name, "AAAA" * 330_000)
        command = ["etcdctl", "--user=root:lab", f"--endpoints={self.address(name)}:2379", "--command-timeout=5m"]
        with self.stream(name, "maintenance/snapshot"):
            defrag = subprocess.Popen([*command, "defrag"], stdout=subprocess.DEVNULL)
            self.addCleanup(defrag.kill)
            wait(lambda: any(Path(self.path("lab/data"), name).glob("member/snap/db.tmp*")), "the defragmentation")
            yield
            self.assertIsNone(defrag.poll(), "the defragmentation ended early")
        self.assertEqual(defrag.wait(), 0)
