"""The demo's ZooKeeper: three members, and what can be broken about them."""

import subprocess

import demo
import stage

PARTS = """\
zookeeper-1 zookeeper-2 zookeeper-3     a ZooKeeper ensemble"""


def start() -> None:
    """Without its jars, which are among Kafka's, the demo goes on."""
    try:
        # With the lab's shorter tick, JVMs that share two processors with all of this lose each other.
        demo.lab("up", "zookeeper", "--tick", "1000")
    except demo.NotToBeHad as error:
        print(f"demo: NO ZOOKEEPER in this demo: {error}", flush=True)


def target(shown: stage.Shown) -> str:
    """Its lines in the daemon's configuration."""
    members = ", ".join(addresses(shown))
    return (
        f"""\
  - system: zookeeper
    name: locks
    members: [{members}]
"""
        if members
        else ""
    )


def addresses(shown: stage.Shown) -> list[str]:
    return [f"{node['address']}:{node['port']}" for node in demo.nodes_of(shown, "zookeeper").values()]


def kill(shown: stage.Shown) -> str:
    for name, node in demo.nodes_of(shown, "zookeeper").items():
        response = subprocess.run(
            ["curl", "-sS", "-m", "2", f"telnet://{node['address']}:{node['port']}"],
            input="srvr",
            capture_output=True,
            text=True,
            check=False,
        )
        if "Mode: leader" in response.stdout:
            demo.lab("kill", name)
            return f"{name}, the ZooKeeper leader, was killed. The other two members elect a new leader within 1 s."
    raise demo.Trouble("ZooKeeper has no leader; run deploy/demo/heal, then try again")


# Name: (what it does, the metric to watch, how to break it).
BREAKS = {
    "zookeeper-kill": ("kills the ZooKeeper leader", 'quorumwatch_leader_elections_total{.*system="zookeeper"', kill),
}
