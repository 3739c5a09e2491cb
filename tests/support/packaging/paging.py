"""The first thing that an installed daemon must do: watch a real Redis, and page through a real Alertmanager when it has a split brain."""

import contextlib
import os
import subprocess
import tempfile

from support.labs import lab
from support.pager import Pager
from support.waiting import PATIENCE, until

NOBODY = 65534
SPLIT_BRAIN = "QuorumwatchSplitBrain"


class Paging(contextlib.ExitStack):
    """A Redis primary and replica, and Alertmanager with the shipped routes. The daemon is to run in `namespace` with `configuration`."""

    def __init__(self):
        super().__init__()
        with contextlib.ExitStack() as stack:
            self.directory = stack.enter_context(tempfile.TemporaryDirectory(prefix="qw-installed-"))
            os.chmod(self.directory, 0o755)
            self.lab("host", "daemon")
            stack.callback(self.lab, "down", "--remove")
            self.lab("up", "redis", "--replicas", "1", "--sentinels", "0")
            shown = self.lab("show")
            self.namespace = shown["hosts"]["daemon"]["namespace"]
            self._redis = [shown["nodes"][name]["address"] for name in ("redis-1", "redis-2")]
            self._pager = stack.enter_context(Pager(shown["monitor"]))
            alertmanager = self._start_alertmanager()
            self.push(stack.pop_all())
        self.configuration = (
            f"targets: [{{system: redis, name: sessions, members: [{', '.join(self._redis)}]}}]\n"
            f"alertmanagers: [{{url: 'http://{alertmanager}:9093'}}]\n"
        )

    def lab(self, *words):
        return lab(os.path.join(self.directory, "lab"), *words)

    def _start_alertmanager(self):
        path = os.path.join(self.directory, "alertmanager.yml")
        with open(path, "w", encoding="utf-8") as file:
            file.write(self._pager.routes())
        return self.lab(
            "run",
            "alertmanager",
            "--",
            "prometheus-alertmanager",
            f"--config.file={path}",
            "--cluster.listen-address=",
            f"--storage.path={self.directory}/alertmanager",
        )["address"]

    def pages(self):
        """The status and the labels of each alert of each notification that the pager has got."""
        return [(status, labels) for receiver, status, labels in self._pager.received if receiver == "pager"]

    def check(self, log):
        """Expects the watchdog and no page, then promotes the replica and expects the page. `log` returns the daemon's output."""

        def redis(address, *command):
            subprocess.run(["redis-cli", "-e", "-h", address, *command], check=True, stdout=subprocess.DEVNULL)

        def paged():
            for address in self._redis:
                redis(address, "incr", "counter")
            return self._pager.alerts("pager", alertname=SPLIT_BRAIN, target="sessions")

        until(
            lambda: self._pager.alerts("dead-mans-switch"),
            PATIENCE,
            lambda: f"the watchdog alert did not arrive\n{log()}",
        )
        if self._pager.alerts("pager"):
            raise AssertionError(f"a healthy Redis paged: {self._pager.alerts('pager')}\n{log()}")
        redis(self._redis[1], "replicaof", "no", "one")
        until(paged, PATIENCE, lambda: f"{SPLIT_BRAIN} did not page: {self._pager.received}\n{log()}")


def check_program(program, root="/"):
    """Runs the program without privileges and with an empty environment, in a chroot if `root` is given."""
    with (
        Paging() as paging,
        tempfile.TemporaryDirectory(prefix="qw-installed-", dir=os.path.join(root, "tmp")) as directory,
    ):
        os.chown(directory, NOBODY, NOBODY)
        with open(os.path.join(directory, "quorumwatch.yml"), "w", encoding="utf-8") as file:
            file.write(paging.configuration)
        inside = "/" + os.path.relpath(directory, root)
        paging.lab(
            "run",
            "--at",
            "daemon",
            "daemon",
            "--",
            "env",
            "-i",
            "/usr/sbin/chroot",
            f"--userspec={NOBODY}:{NOBODY}",
            root,
            program,
            "run",
            f"--config.file={inside}/quorumwatch.yml",
            f"--storage.path={inside}/state",
        )

        def log():
            with open(paging.lab("show")["nodes"]["daemon"]["log"], encoding="utf-8") as file:
                return file.read()

        paging.check(log)
        paging.lab("kill", "daemon")
