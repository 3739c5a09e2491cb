"""A Kubernetes cluster with real nodes (`lab up kubelets`), used with kubectl and Helm as docs/kubernetes.md describes."""

import contextlib
import ctypes
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
import urllib.request
from pathlib import Path

import yaml

from support import blocks, labs
from support.daemon import Daemon
from support.lab.qwlab import errors, images, kubelets
from support.packaging import rendering
from support.paths import ROOT
from support.waiting import PATIENCE, until

NAMESPACE = "quorumwatch"
REPOSITORY = "registry.example/quorumwatch"
_MANUAL = Path(ROOT, "docs/kubernetes.md")
_CLONE_NEWNET = 0x40000000
# A rollout consists of several steps, each of which may be slow on a busy machine.
_ROLLOUT_SECONDS = 3 * PATIENCE


def documented(start):
    """The first command of the manual that starts with these words."""
    return re.search(rf"(?m)(?:^    |`)({re.escape(start)}[^`\n]*)", _MANUAL.read_text(encoding="utf-8"))[1]


def documented_values():
    """Without the example's clusters, which do not exist here."""
    (block,) = [
        candidate for candidate in blocks.of(str(_MANUAL), _MANUAL.name) if candidate.info.endswith("my-values.yaml")
    ]
    return {key: value for key, value in yaml.safe_load(block.text).items() if key != "clusters"}


class Cluster(contextlib.ExitStack):
    """A context manager. While it is open, this thread and its children are in the control plane's network, and reach every Pod."""

    def __init__(self, count):
        super().__init__()
        helm = rendering.tool("helm")
        self.folder = Path(tempfile.mkdtemp(prefix="qw-kubelets-"))
        self._cgroups = []
        self.callback(self._remove)
        try:
            self.nodes = self.lab("up", "kubelets", "--count", str(count))["started"]
            shown = self.lab("show")
            self._inside = {name: shown["nodes"][name]["inside"] for name in self.nodes}
            self._cgroups = shown["nodes"][self.nodes[0]]["cgroups"]
            api_server = shown["nodes"]["kube-apiserver"]
            # A copy, because an edit of a rule during the test would replace the Pods.
            shutil.copytree(
                Path(ROOT, "deploy/helm"), self.folder / "deploy/helm", ignore=shutil.ignore_patterns("node_modules")
            )
            self._environment = {
                "PATH": f"{Path(helm).parent}:{Path(api_server['kubectl']).parent}:/usr/sbin:/usr/bin",
                "HOME": str(self.folder),
                "KUBECONFIG": api_server["kubeconfig"],
            }
            self.callback(_enter_network, self.enter_context(open("/proc/thread-self/ns/net", "rb")))
            with open("/run/netns/" + shown["hosts"][kubelets.CONTROL]["namespace"], "rb") as network:
                _enter_network(network)
        except BaseException:
            self.close()
            raise

    def lab(self, *words):
        return labs.lab(str(self.folder / "lab"), *words)

    def attempt(self, command, text=None):
        """Runs a command line in a directory that has the source tree's deploy/helm. The result's `stdout` includes the errors."""
        return subprocess.run(
            shlex.split(command),
            input=text,
            cwd=self.folder,
            env=self._environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )

    def run(self, command, text=None):
        done = self.attempt(command, text)
        if done.returncode != 0:
            raise AssertionError(f"{command}: {done.stdout}\n{self.describe()}")
        return done.stdout

    def describe(self):
        return (
            self.attempt("kubectl get nodes,pods -A -o wide").stdout
            + self.attempt("kubectl events -A --types=Warning").stdout[-4000:]
        )

    def apply(self, *objects):
        self.run("kubectl apply -f -", yaml.safe_dump_all(objects))

    def get(self, what, namespace=NAMESPACE):
        return json.loads(self.run(f"kubectl -n {namespace} get -o json {what}"))

    def on(self, node, *command):
        return subprocess.run([*self._inside[node], *command], stdout=subprocess.PIPE, text=True, check=True).stdout

    def load(self, image, repository=""):
        for node in self.nodes:
            images.load(self._inside[node], image, repository)

    def write_values(self, values):
        (self.folder / "my-values.yaml").write_text(yaml.safe_dump(values))

    def pods(self):
        """The daemon's Pods by node."""
        return {pod["spec"]["nodeName"]: pod for pod in self.get("pods -l app.kubernetes.io/name=quorumwatch")["items"]}

    def daemons(self):
        """Waits for the rollout, and returns the daemons by node."""
        self.run(f"kubectl -n {NAMESPACE} rollout status daemonset/quorumwatch --timeout={_ROLLOUT_SECONDS}s")
        until(
            lambda: "deletionTimestamp" not in str(self.get("pods -l app.kubernetes.io/name=quorumwatch")),
            PATIENCE,
            "the old Pods to disappear",
            pause=1,
        )
        return {node: Daemon(pod["status"]["podIP"]) for node, pod in self.pods().items()}

    def replicas(self):
        """Waits for the rollout, and returns the daemons of `clusters` by node."""
        self.run(
            f"kubectl -n {NAMESPACE} rollout status statefulset/quorumwatch-clusters --timeout={_ROLLOUT_SECONDS}s"
        )
        pods = self.get("pods -l app.kubernetes.io/name=quorumwatch-clusters")["items"]
        return {pod["spec"]["nodeName"]: Daemon(pod["status"]["podIP"]) for pod in pods}

    def open_link(self, url):
        """Returns the page, which is fetched through the manual's port-forward."""
        forward = subprocess.Popen(
            shlex.split(documented("kubectl -n quorumwatch port-forward")),
            env=self._environment,
            stdout=subprocess.PIPE,
        )
        with forward:
            try:
                assert forward.stdout.readline().startswith(b"Forwarding from 127.0.0.1:"), (
                    "the port-forward did not start"
                )
                with urllib.request.urlopen(url, timeout=PATIENCE) as reply:
                    return reply.read().decode()
            finally:
                forward.kill()

    def _remove(self):
        self.lab("down")
        until(lambda: not any(map(os.path.exists, self._cgroups)), PATIENCE, "the nodes' cgroups to be removed")
        if os.environ.get("QW_KEEP_LAB"):
            print(f"the logs are in {self.folder}/lab")
        else:
            shutil.rmtree(self.folder)


def _enter_network(namespace):
    if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), _CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "setns")


def main():
    """Runs the tests, or exits with 77 and the reason if this machine cannot run nodes."""
    try:
        if os.geteuid() != 0:
            raise errors.NotToBeHad("the nodes need root")
        kubelets.require(tempfile.gettempdir())
    except errors.NotToBeHad as reason:
        print(f"NOT TESTED: {reason}")
        sys.exit(77)
    rendering.need("helm")
    # A proxy of this machine cannot be reached from the cluster's network.
    urllib.request.install_opener(urllib.request.build_opener(urllib.request.ProxyHandler({})))
    unittest.main(verbosity=2)
