"""The tour of the demo: what to break, where to look then, and which alert pages after how long."""
import demo

# Break: (whose status page, which target on it, what is seen there, the alert and when it fires where one does).
STOPS = {
    "etcd-kill": ("quorumwatch", "etcd/control-plane", "an election that nobody asked for; no further voter may fail", "QuorumwatchQuorumAtRisk, 5 min"),
    "etcd-partition": ("quorumwatch", "etcd/control-plane", "two claims in two epochs for a second or two: fenced, no harm", ""),
    "redis-failover": ("quorumwatch", "redis/sessions", "two servers say master, one is followed: a hand-over", ""),
    "redis-split": ("quorumwatch", "redis/sessions", "a split brain, with the bytes that will be lost", "QuorumwatchSplitBrain, at once"),
    "postgres-split": ("quorumwatch", "postgres/orders", "two primaries on two timelines, and how far they diverge", "QuorumwatchSplitBrain, at once"),
    "postgres-lag": ("quorumwatch", "postgres/orders", "the lag grows second by second, the link is up", "QuorumwatchReplicationLag, 90 s"),
    "postgres-cut": ("quorumwatch", "postgres/orders", "the link is down after 3 s, the lag grows", "QuorumwatchReplicationLinkDown, 1 min"),
    "kafka-stall": ("quorumwatch", "kafka/streams", "shipping is stalled: members live, nothing is committed", "QuorumwatchConsumerStalled, 2 min"),
    "kafka-dead-consumer": ("quorumwatch", "kafka/streams", "shipping is stopped: nobody is in the group", "QuorumwatchConsumerStopped, 1 min"),
    "kafka-broker": ("quorumwatch", "kafka/streams", "a broker is missing, partitions have one replica less", "QuorumwatchPartitionsUnderReplicated, 5 min"),
    "kafka-rebalance": ("quorumwatch", "kafka/streams", "shipping rebalances all the time", "QuorumwatchRebalanceStorm, some 15 s"),
    "kafka-open-transaction": ("quorumwatch", "kafka/streams", "ledger is blocked by an open transaction", "QuorumwatchConsumerBlocked, 2 min"),
    "kafka-retention": ("quorumwatch", "kafka/streams", "messages are deleted before analytics has read them", "QuorumwatchMessagesLost, at once"),
    "consul-kill": ("quorumwatch", "consul/discovery", "a new leader in the next term; the lock keeps its holder", "QuorumwatchQuorumAtRisk, 5 min"),
    "consul-lock-flap": ("quorumwatch", "consul/discovery", "the lock has one holder after the other", "QuorumwatchElectionStorm, 15 s"),
    "consul-lost-watch": ("quorumwatch", "application/transcode", "two lead, and who of them holds the lock", "QuorumwatchLeaderWithoutLock, at once"),
    "zookeeper-kill": ("quorumwatch", "zookeeper/locks", "a new leader in the next epoch; no further voter may fail", "QuorumwatchQuorumAtRisk, 5 min"),
    "rabbitmq-poison": ("quorumwatch", "rabbitmq/jobs", "poison, and how many wait behind it", "QuorumwatchConsumerPoisoned, 1 min"),
    **{f"{kind}-dead-worker": ("quorumwatch", f"{system}/jobs", "jobs is stopped: messages wait, and no worker", "QuorumwatchConsumerStopped, 90 s")
       for kind, system in (("rabbitmq", "rabbitmq"), ("nats", "nats"), ("temporal", "temporal"), ("stream", "redis"))},
    "mysql-split": ("quorumwatch", "mysql/shop", "two writers, and the transactions that only one has", "QuorumwatchSplitBrain, 5 s"),
    "galera-cut": ("quorumwatch", "mysql/galera", "one node is in a minority and does not serve", "QuorumwatchMemberNotServing, 5 min"),
    "cassandra-schema": ("quorumwatch", "cassandra/ring", "views that differ, and the odd schema", "QuorumwatchSchemaDisagreement, 1 min"),
    "link-loss": ("mesh-1", "nodes/mesh", "one packet in five is lost, and in which direction", "QuorumwatchPacketLoss, seconds"),
    "link-delay": ("mesh-1", "nodes/mesh", "40 ms to node-2, the wire is slow", "QuorumwatchRoundTripSlow, 5 min"),
    "link-asymmetric": ("mesh-1", "nodes/mesh", "a longer way one way: the clock's bound grows, no false skew", "QuorumwatchRoundTripSlow, 5 min"),
    "cpu-starved-peer": ("mesh-1", "nodes/mesh", "the peer holds packets, the round trip stays", "QuorumwatchRoundTripSlow, 5 min"),
    "clock-skew": ("quorumwatch", "clocks/time", "+750 ms give or take microseconds, and who is out of step", "QuorumwatchClockSkewed, 10 s"),
    "clock-step": ("quorumwatch", "clocks/time", "a clock that jumped by 30 s, and whose it is", "QuorumwatchClockStepped, at once"),
}


def lines(shown):
    """A line each, under the address of the page to look at."""
    page = ""
    for name, (whose, target, seen, alert) in STOPS.items():
        part = name.partition("-")[0]
        if part not in ("link", "cpu", "clock") and f"{part}-1" not in shown["nodes"]:
            continue
        if page != (page := f"{demo.url(shown, whose)}/target/{target}"):
            yield page
        yield f"    deploy/demo/break {name:24} {seen}" + (f" ({alert})" if alert else "")
