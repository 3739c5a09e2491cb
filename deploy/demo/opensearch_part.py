"""The demo's OpenSearch cluster, and its faults."""

import demo
import stage

PARTS = """\
opensearch-1 opensearch-2 opensearch-3  with --opensearch: an OpenSearch cluster"""


def addresses(shown: stage.Shown) -> list[str]:
    return [f"{node['address']}:{node['port']}" for node in demo.nodes_of(shown, "opensearch").values()]


def target(shown: stage.Shown) -> str:
    """Its line in the daemon's configuration."""
    members = ", ".join(addresses(shown))
    return (
        f"  - {{system: opensearch, name: search, members: [{members}], interval: 2s, timeout: 2s}}\n"
        if members
        else ""
    )


def lose_quorum(shown: stage.Shown) -> str:
    demo.address_of(shown, "opensearch-1", "--opensearch")
    demo.lab("kill", "opensearch-2", "opensearch-3")
    return "opensearch-2 and opensearch-3 were killed. opensearch-1 still answers HTTP requests, but has no cluster manager."


# Name: (what it does, the metric to watch, how to break it).
BREAKS = {
    "opensearch-quorum": (
        "kills two of the three nodes (run --opensearch)",
        'quorumwatch_quorum_failures_tolerated{.*system="elasticsearch"',
        lose_quorum,
    ),
}
