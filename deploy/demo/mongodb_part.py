"""The demo's MongoDB: a primary, a secondary and an arbiter, and what can be broken about them."""

import os

import demo
import stage

from qwlab import mongodb

PARTS = """\
mongodb-1 mongodb-2 mongodb-3           with --mongodb: a MongoDB primary, secondary and arbiter"""


def start() -> None:
    try:
        demo.lab("up", "mongodb", "--members", "2", "--arbiters", "1", "--majority")
    except demo.NotToBeHad as error:
        stage.step(f"NO MONGODB in this demo: {error}")
    stage.write(os.path.join(demo.FOLDER, "mongodb.password"), "lab")


def target(shown: stage.Shown) -> str:
    """Its line in the daemon's configuration."""
    members = ", ".join(node["address"] for node in demo.nodes_of(shown, "mongodb").values())
    return (
        f"  - {{system: mongodb, name: catalog, members: [{members}], username: lab, password_file: mongodb.password}}\n"
        if members
        else ""
    )


def kill_secondary(shown: stage.Shown) -> str:
    for name in ("mongodb-1", "mongodb-2"):
        if mongodb.primaries([demo.address_of(shown, name, "--mongodb")]):
            secondary = "mongodb-2" if name == "mongodb-1" else "mongodb-1"
            demo.lab("kill", secondary)
            return f"{secondary}, the secondary, was killed. The arbiter keeps {name} primary, but no write reaches a majority."
    raise demo.Trouble("MongoDB has no primary; run deploy/demo/heal, then try again")


# Name: (what it does, the metric to watch, how to break it).
BREAKS = {
    "mongodb-secondary": ("kills the only secondary (run --mongodb)", "quorumwatch_commits_hanging", kill_secondary),
}
