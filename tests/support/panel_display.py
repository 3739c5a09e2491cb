"""Computes the text and colours of dashboard panels with @grafana/data. The Node.js side is in tests/e2e/dashboards/display."""

import fcntl
import hashlib
import json
import os
import re
import shutil
import subprocess
from typing import NamedTuple

from support.paths import ROOT

SOURCE = os.path.join(ROOT, "tests/e2e/dashboards/display")
_NETWORK_ERROR = r"code (ERR_SOCKET_TIMEOUT|E(TIMEDOUT|NOTFOUND|AI_AGAIN|CONN[A-Z]+|NETUNREACH|HOSTUNREACH|5\d\d))"


class Unavailable(Exception):
    """The library cannot be installed on this machine."""


class Item(NamedTuple):
    """One value of a stat, one state of a timeline, one line of a graph, one cell of a table, or one annotation."""

    name: str
    text: str
    color: str
    links: list


def install(source=SOURCE):
    """Installs the locked packages of `source` into .cache/ once, and returns their directory."""
    if not (shutil.which("node") and shutil.which("npm")):
        raise Unavailable("Node.js 26 with npm is not installed")
    with open(os.path.join(source, "package-lock.json"), "rb") as file:
        folder = os.path.join(
            ROOT, ".cache", f"grafana-{os.path.basename(source)}-{hashlib.sha256(file.read()).hexdigest()[:12]}"
        )
    os.makedirs(os.path.dirname(folder), exist_ok=True)
    with open(f"{folder}.lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.isdir(folder):
            new = shutil.copytree(source, f"{folder}.new", dirs_exist_ok=True)
            done = subprocess.run(
                ["npm", "ci", "--ignore-scripts", "--no-progress"], cwd=new, capture_output=True, text=True, check=False
            )
            if done.returncode != 0 and re.search(_NETWORK_ERROR, done.stderr):
                raise Unavailable("the npm registry is unreachable")
            assert done.returncode == 0, f"npm ci failed:\n{done.stdout}{done.stderr}"
            os.rename(new, folder)
    return os.path.join(folder, "node_modules")


class Display:
    """A Node.js process that has the library loaded. Each result is the list `data.result` of a Prometheus response."""

    def __init__(self):
        self._process = subprocess.Popen(
            ["node", os.path.join(SOURCE, "main.js")],
            env={**os.environ, "NODE_PATH": install()},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            encoding="utf-8",
        )

    def close(self):
        self._process.communicate()

    def panel(self, panel, results, variables):
        return self._request(panel=panel, results=results, variables=variables)

    def annotation(self, annotation, result):
        return self._request(annotation=annotation, results=[result])

    def _request(self, **request):
        print(json.dumps(request), file=self._process.stdin, flush=True)
        response = self._process.stdout.readline()
        assert response, f"node exited; its error is above. The request was: {json.dumps(request)[:2000]}"
        return [Item(**item) for item in json.loads(response)]
