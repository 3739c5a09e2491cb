"""The tour of the demo: what to break, where to look then, and which alert pages after how long."""
import textwrap

import demo
import stage

# Break: (whose status page, which target on it, what is seen there, the alert and when it fires where one does).
STOPS = {
    "etcd-kill": ("quorumwatch", "etcd/control-plane", "an unplanned election; one more failure loses quorum", "QuorumwatchQuorumAtRisk, 5 min"),
    "etcd-flap": ("quorumwatch", "etcd/control-plane", "a dozen elections in a row", "QuorumwatchElectionStorm, 15 s"),
    "etcd-partition": ("quorumwatch", "etcd/control-plane", "two leaders for 1 to 2 s; harmless, as the old one is fenced", ""),
    "redis-failover": ("quorumwatch", "redis/sessions", "a planned failover, not a split brain", ""),
    "redis-split": ("quorumwatch", "redis/sessions", "a split brain, with the bytes that will be lost", "QuorumwatchSplitBrain, immediately"),
    "postgres-split": ("quorumwatch", "postgres/orders", "two primaries on two timelines, and how far they diverge", "QuorumwatchSplitBrain, immediately"),
    "postgres-lag": ("quorumwatch", "postgres/orders", "lag grows while the link stays up", "QuorumwatchReplicationLag, 90 s"),
    "postgres-cut": ("quorumwatch", "postgres/orders", "the link is down after 3 s, and lag grows", "QuorumwatchReplicationLinkDown, 1 min"),
    "kafka-stall": ("quorumwatch", "kafka/streams", "shipping is stalled: its members are connected but do not commit", "QuorumwatchConsumerLagLong, 1 min"),
    "kafka-dead-consumer": ("quorumwatch", "kafka/streams", "shipping is stopped: the group has no members", "QuorumwatchConsumerLagLong, 1 min"),
    "kafka-broker": ("quorumwatch", "kafka/streams", "a broker is down and partitions are under-replicated", "QuorumwatchPartitionsUnderReplicated, 5 min"),
    "kafka-rebalance": ("quorumwatch", "kafka/streams", "shipping rebalances continuously", "QuorumwatchRebalanceStorm, about 15 s"),
    "kafka-open-transaction": ("quorumwatch", "kafka/streams", "ledger is blocked by an open transaction", "QuorumwatchConsumerBlocked, 2 min"),
    "kafka-retention": ("quorumwatch", "kafka/streams", "messages are deleted before analytics has read them", "QuorumwatchMessagesLost, immediately"),
    "consul-kill": ("quorumwatch", "consul/discovery", "a new leader in the next term; the lock keeps its holder", "QuorumwatchQuorumAtRisk, 5 min"),
    "consul-lock-flap": ("quorumwatch", "consul/discovery", "the lock holder keeps changing", "QuorumwatchElectionStorm, 15 s"),
    "consul-lost-watch": ("quorumwatch", "application/transcode", "two leaders, and which one holds the lock", "QuorumwatchLeaderWithoutLock, immediately"),
    "zookeeper-kill": ("quorumwatch", "zookeeper/locks", "a new leader in the next epoch; one more failure loses quorum", "QuorumwatchQuorumAtRisk, 5 min"),
    "rabbitmq-poison": ("quorumwatch", "rabbitmq/jobs", "a poison message and the backlog behind it", "QuorumwatchConsumerPoisoned, 1 min"),
    **{f"{kind}-dead-worker": ("quorumwatch", f"{system}/jobs", "jobs is stopped: it has a backlog and no worker", "QuorumwatchConsumerLagLong, 1 min")
       for kind, system in (("rabbitmq", "rabbitmq"), ("nats", "nats"), ("temporal", "temporal"), ("stream", "redis"))},
    "mysql-split": ("quorumwatch", "mysql/shop", "two writers, and the transactions that only one has", "QuorumwatchSplitBrain, 5 s"),
    "galera-cut": ("quorumwatch", "mysql/galera", "one node is in a minority and does not serve", "QuorumwatchMemberNotServing, 5 min"),
    "mongodb-secondary": ("quorumwatch", "mongodb/catalog", "a primary with a quorum, whose majority writes hang", "QuorumwatchCommitsHang, 50 s"),
    "cassandra-schema": ("quorumwatch", "cassandra/ring", "differing cluster views and schema versions", "QuorumwatchSchemaDisagreement, 1 min"),
    "opensearch-quorum": ("quorumwatch", "elasticsearch/search", "one node answers, and has no master", "QuorumwatchQuorumLost, 30 s"),
    "link-delay": ("mesh-1", "etcd/stretched", "the round-trip time between two members rises to 40 ms", "QuorumwatchRoundTripSlow, 5 min"),
    "link-loss": ("mesh-1", "nodes/mesh", "20% packet loss, and its direction", "QuorumwatchLinkFault, 90 s"),
    "link-asymmetric": ("mesh-1", "nodes/mesh", "the clock's error bound grows, with no false skew", "QuorumwatchRoundTripSlow, 5 min"),
    "cpu-starved-peer": ("mesh-1", "nodes/mesh", "the peer replies late; round-trip time is unchanged", "QuorumwatchRoundTripSlow, 5 min"),
    "clock-skew": ("quorumwatch", "clocks/time", "an offset of +750 ms, and which clock is the outlier", "QuorumwatchHostClockSkewed, seconds"),
    "clock-step": ("quorumwatch", "clocks/time", "which clock was stepped by 30 s", "QuorumwatchHostClockSkewed, seconds"),
}
_NEED_FIREWALL = ("etcd-partition", "postgres-cut")
# The component that a fault needs, where the first word of its name is not the component.
_PARTS = {"link": "mesh", "cpu": "mesh", "clock": "chrony"}


def is_offered(shown: stage.Shown, name: str) -> bool:
    word = name.partition("-")[0]
    return f"{_PARTS.get(word, word)}-1" in shown["nodes"] and not (shown["loopback"] and name in _NEED_FIREWALL)


def left_out(shown: stage.Shown) -> str:
    """A paragraph that names the faults that a demo on loopback lacks. It is empty for other demos."""
    if not shown["loopback"]:
        return ""
    names = ", ".join(name for name in STOPS if not is_offered(shown, name))
    listed = textwrap.indent(textwrap.fill(names, 116, break_on_hyphens=False), "    ")
    return f"\nThese faults are left out, because they need {stage.NAMESPACES}:\n\n{listed}\n"


def lines(shown):
    """A line each, under the address of the page to look at."""
    page = ""
    for name, (whose, target, seen, alert) in STOPS.items():
        if not is_offered(shown, name):
            continue
        if page != (page := f"{demo.url(shown, whose)}/target/{target}"):
            yield page
        yield f"    deploy/demo/break {name:24} {seen}" + (f" ({alert})" if alert else "")
