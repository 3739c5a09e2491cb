"""What `run`, `break` and `heal` share: the demo's lab, its addresses, and who leads at the moment."""
import json
import os
import subprocess
import sys
import time
import urllib.request

from qwlab.loopback import clear_server_variables

ROOT = os.path.realpath(os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", ".."))
LAB = os.path.join(ROOT, "tests", "support", "lab", "lab")
# One directory, one demo. The end-to-end test has one of its own.
FOLDER = os.environ.get("QW_DEMO_DIR") or os.path.join(ROOT, "build", "demo")
STATE = os.path.join(FOLDER, "state")  # of the daemon
# The release build if there is one, else the unoptimised build that tests/run also uses, which takes half the time.
BUILD = os.environ.get("QW_BUILD_DIR") or os.path.join(
    ROOT, "build", "release" if os.path.exists(os.path.join(ROOT, "build", "release", "quorumwatch")) else "dev")
DAEMON_PORT, PROMETHEUS_PORT = 10979, 9090
SENTINEL_MASTER = "mymaster"
_WITHOUT_PROXY = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Trouble(Exception):
    """One sentence for the user."""


class NotToBeHad(Trouble):
    """What was to be started cannot be had on this machine."""


def lab(*arguments):
    """Carries out one verb of the lab and returns what it says."""
    done = subprocess.run([LAB, "--dir", FOLDER, *arguments], capture_output=True, text=True, check=False,
                          env={**os.environ, "QW_BUILD_DIR": BUILD})
    if done.returncode != 0:
        raise (NotToBeHad if done.returncode == 77 else Trouble)(done.stderr.strip())
    return json.loads(done.stdout) if done.stdout.strip() else {}


def running_demo():
    """The lab's `show`, for `break` and `heal`."""
    try:
        shown = lab("show")
    except Trouble:
        raise Trouble("no demo is running: start it with deploy/demo/run in another terminal, as this user") from None
    if "prometheus" not in shown["nodes"]:
        raise Trouble("the demo is still starting: wait until it prints its URLs")
    return shown


def url(shown, part):
    return "http://" + endpoint(shown, part, PROMETHEUS_PORT if part == "prometheus" else DAEMON_PORT)


def port(shown: dict, standard: int) -> int:
    """On loopback, the lab replaces each standard port with a free one."""
    return shown["ports"].get(str(standard), standard)


def endpoint(shown: dict, part: str, standard_port: int) -> str:
    return f"{shown['nodes'][part]['address']}:{port(shown, standard_port)}"


def listen_address(part: str, standard_port: int) -> str:
    """HOST:PORT for a program that is about to start. Only a program in a namespace may listen on all addresses."""
    shown = lab("show")
    host = lab("host", part)["address"] if shown["loopback"] else "0.0.0.0"
    return f"{host}:{port(shown, standard_port)}"


def fetch(address, body=None, timeout=1.0):
    """The reply's text, or nothing when there is none in time."""
    try:
        with _WITHOUT_PROXY.open(urllib.request.Request(address, data=body), timeout=timeout) as reply:
            return reply.read().decode()
    except OSError:
        return None


def nodes_of(shown, system):
    return {name: node for name, node in shown["nodes"].items() if node["system"] == system}


def address_of(shown, name, flag):
    """Of a part that `flag` of `run` starts."""
    if name not in shown["nodes"]:
        raise Trouble(f"this demo runs without {name}: start it with deploy/demo/run {flag}")
    return shown["nodes"][name]["address"]


def etcd_leader(shown):
    """The running member that every answering member can agree is the leader: the one that claims it."""
    for name, node in nodes_of(shown, "etcd").items():
        text = node["state"] == "running" and fetch(node["url"] + "/v3/maintenance/status", b"{}")
        status = json.loads(text) if text else {}
        if status.get("leader") and status["leader"] == status["header"]["member_id"]:
            return name
    raise Trouble("etcd has no leader; run deploy/demo/heal, then try again")


def redis(node, *words):
    done = subprocess.run(["redis-cli", "-h", node["address"], "-p", str(node["port"]), *words], capture_output=True,
                          text=True, timeout=10, check=False)
    return done.stdout.strip()


def redis_primaries(shown):
    return [name for name, node in nodes_of(shown, "redis").items()
            if node["state"] == "running" and redis(node, "role").startswith("master")]


def one_redis_primary(shown):
    primaries = redis_primaries(shown)
    if len(primaries) != 1:
        raise Trouble(f"Redis has {len(primaries)} primaries; run deploy/demo/heal, wait 15 s, then try again")
    return primaries[0]


def redis_sides(shown):
    """The older and the newer primary where there are two, by the word of most Sentinels; else a replica and the primary."""
    names = list(nodes_of(shown, "redis"))
    primaries = redis_primaries(shown)
    words = [redis(node, "sentinel", "get-master-addr-by-name", SENTINEL_MASTER).split() for node in nodes_of(shown, "sentinel").values()
             if node["state"] == "running"]

    def votes(name):
        return sum(word[:1] == [shown["nodes"][name]["address"]] for word in words)

    newer = max(primaries or names, key=votes)
    older = next(name for name in primaries + names if name != newer)
    return older, newer


def until(condition, seconds, what):
    """Waits for `condition`; what it returned, or Trouble."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        result = condition()
        if result:
            return result
        time.sleep(0.1)
    raise Trouble(f"timed out after {seconds} s waiting for {what}")


def main(act):
    """Runs `act` and turns Trouble into a line and an exit code."""
    clear_server_variables()
    try:
        return act(sys.argv[1:])
    except Trouble as trouble:
        print(f"{os.path.basename(sys.argv[0])}: {trouble}", file=sys.stderr)
        return 1
