"""The demo's Consul: three servers, two instances of a job service that elect by a lock there, and what can be broken about them."""

import json
import os
import pathlib
import shutil
import urllib.request

import demo
import stage

PARTS = """\
consul-1 consul-2 consul-3              with --consul: the servers of a Consul datacenter
jobs-1 jobs-2                           with --consul: a job service whose leader holds a Consul lock"""
LOCK = "service/transcode/leader"
_JOBS, _JOBS_PORT = ("jobs-1", "jobs-2"), 8080
# A file here makes the job service misbehave.
_SWITCHES = pathlib.Path(demo.FOLDER, "consul-switches")


def start(*options: str) -> None:
    # With the lab's shorter time-outs, servers that are far apart or short of a processor lose each other.
    up = ("up", "consul", "--multiplier", "5", *options)
    try:
        demo.lab(*up)
    except demo.NotToBeHad:
        if not shutil.which("go"):
            raise demo.NotToBeHad("Consul is not available: install micromamba or Go") from None
        stage.must([os.path.join(demo.ROOT, "tests", "support", "lab", "build-go"), "consul"])
        demo.lab(*up)
    _SWITCHES.mkdir()
    shown = demo.lab("show")
    servers = dict.fromkeys(_url(shown, name) for name in (leader(shown), *demo.nodes_of(shown, "consul")))
    for name in _JOBS:
        demo.lab(
            "run",
            name,
            "--",
            os.path.join(demo.ROOT, "deploy", "demo", "jobs"),
            name,
            str(_JOBS_PORT),
            LOCK,
            str(_SWITCHES),
            *servers,
        )
    shown = demo.lab("show")
    demo.until(
        lambda: _holder(shown) and all(demo.fetch(url) for url in _instances(shown)),
        30,
        "the job service to elect a leader",
    )


def targets(shown: stage.Shown) -> str:
    """Its lines in the daemon's configuration."""
    servers = ", ".join(_url(shown, name) for name in demo.nodes_of(shown, "consul"))
    return (
        f"""\
  - system: consul
    name: discovery
    members: [{servers}]
    locks: [{LOCK}]
    lock_canary: {{interval: 2s}}
  - system: application
    name: transcode
    members: [{", ".join(_instances(shown))}]
    leader: {{pointer: /leader/isLeader}}
    instance: /instance
    progress: /jobsDone
    lock: {{target: consul/discovery, scope: {LOCK}}}
"""
        if servers
        else ""
    )


def leader(shown: stage.Shown) -> str:
    if not demo.nodes_of(shown, "consul"):
        raise demo.Trouble("this demo runs without Consul: start it with deploy/demo/run --consul")
    for name in demo.nodes_of(shown, "consul"):
        response = demo.fetch(_url(shown, name) + "/v1/agent/self")
        if response and json.loads(response)["Stats"]["raft"]["state"] == "Leader":
            return name
    raise demo.Trouble("Consul has no leader; run deploy/demo/heal, then try again")


def kill(shown: stage.Shown) -> str:
    name = leader(shown)
    demo.lab("kill", name)
    return f"{name}, the Consul leader, was killed. The other two servers elect a new leader within 10 s."


def lock_flap(shown: stage.Shown) -> str:
    leader(shown)
    (_SWITCHES / "consul-lock-flap").touch()
    return f"The job service instances now keep releasing the lock {LOCK}. Its holder changes 47 times per minute."


def lost_watch(shown: stage.Shown) -> str:
    server = _url(shown, leader(shown))
    (_SWITCHES / "consul-lost-watch").touch()

    def two_lead() -> bool:
        leaders = [
            response
            for url in _instances(shown)
            if (response := json.loads(demo.fetch(url) or "{}")).get("leader", {}).get("isLeader")
        ]
        if len(leaders) == 1 and leaders[0]["session"] == _holder(shown):
            urllib.request.urlopen(
                urllib.request.Request(f"{server}/v1/session/destroy/{leaders[0]['session']}", method="PUT"), timeout=10
            ).close()
        return len(leaders) == 2

    demo.until(two_lead, 30, "two instances to claim leadership")
    return "The job service leader lost its watch on the lock, and then its session. It keeps working alongside the new leader."


# Name: (what it does, the metric to watch, how to break it).
BREAKS = {
    "consul-kill": (
        "kills the Consul leader (run --consul)",
        'quorumwatch_leader_elections_total{.*system="consul"',
        kill,
    ),
    "consul-lock-flap": (
        "makes a lock flap between holders (run --consul)",
        "quorumwatch_leader_elections_recent{scope",
        lock_flap,
    ),
    "consul-lost-watch": (
        "keeps a service acting as leader without its lock (run --consul)",
        "quorumwatch_leader_without_lock",
        lost_watch,
    ),
}


def heal() -> list[str]:
    switches = sorted(_SWITCHES.glob("*"))
    for switch in switches:
        switch.unlink()
    return [f"{switch.name} is undone" for switch in switches]


def _holder(shown: stage.Shown) -> str | None:
    response = demo.fetch(f"{_url(shown, leader(shown))}/v1/kv/{LOCK}")
    return response and json.loads(response)[0].get("Session")


def _instances(shown: stage.Shown) -> list[str]:
    return [f"http://{shown['nodes'][name]['address']}:{_JOBS_PORT}" for name in _JOBS]


def _url(shown: stage.Shown, name: str) -> str:
    return f"http://{shown['nodes'][name]['address']}:{shown['nodes'][name]['port']}"
