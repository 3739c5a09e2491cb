"""The demo's Kafka: three nodes, what produces and consumes there, and what can be broken about them."""
import os
import subprocess

import demo

CLIENT = os.path.join(demo.ROOT, "tests", "support", "lab", "kafka-client")
PARTS = """\
kafka-1 kafka-2 kafka-3                 a KRaft cluster; each node is a broker and a controller
kafka-producer                          produces 20 messages per second to the topic orders
kafka-consumer                          group shipping: two members that keep up with orders
kafka-slow                              group analytics: reads orders, too slowly during the fault kafka-retention
kafka-payments                          produces short transactions to the topic payments
kafka-ledger                            group ledger: reads payments with read_committed"""
# The daemon's canary sings here.
CANARY_TOPIC = "quorumwatch-canary"
# A file here makes a client misbehave: so what is broken shows, and heal need not remember it.
SWITCHES = os.path.join(demo.FOLDER, "kafka-switches")
# Kafka's own tools, under the names of its distribution.
TOOLS = os.path.join(demo.FOLDER, "kafka-bin")
_TOOL = os.path.join(demo.ROOT, "deploy", "demo", "kafka-tool")
_TOOL_NAMES = ("consumer-groups", "topics", "configs", "get-offsets", "leader-election", "metadata-quorum", "transactions",
               "console-consumer", "log-dirs")


def start():
    """Without its jars the demo goes on, and says so."""
    try:
        # Kafka's own fetch time-out: with the lab's shorter one, three JVMs that share two processors with all of this come close to it.
        demo.lab("up", "kafka", "--fast", "--heap", "128m", "--set", "controller.quorum.fetch.timeout.ms=2000")
    except demo.NotToBeHad as trouble:
        print(f"demo: NO KAFKA in this demo: {trouble}", flush=True)
        return
    os.makedirs(SWITCHES)
    os.makedirs(TOOLS)
    for tool in _TOOL_NAMES:
        os.symlink(_TOOL, os.path.join(TOOLS, f"kafka-{tool}.sh"))
    shown = demo.lab("show")
    client(shown, "topic", "create", "orders", "payments", "--partitions", "6")
    client(shown, "topic", "create", CANARY_TOPIC, "--partitions", "3")
    keep(shown, "kafka-producer", "produce", "orders", "--rate", "20")
    keep(shown, "kafka-consumer", "consume", "orders", "--group", "shipping", "--members", "2",
          "--stall-while", _switch("kafka-stall"), "--rejoin-while", _switch("kafka-rebalance"))
    keep(shown, "kafka-slow", "consume", "orders", "--group", "analytics", "--slow", "0.5",
          "--slow-while", _switch("kafka-retention"))
    keep(shown, "kafka-payments", "produce", "payments", "--rate", "10", "--transactional", "payments", "--per-transaction", "0.3",
          "--hold-while", _switch("kafka-open-transaction"))
    keep(shown, "kafka-ledger", "consume", "payments", "--group", "ledger")


def target(shown):
    """Its lines in the daemon's configuration."""
    nodes = demo.nodes_of(shown, "kafka").values()
    if not nodes:
        return ""
    bootstrap, controllers = (", ".join(f"{node['address']}:{node[port]}" for node in nodes)
                              for port in ("port", "controller_port"))
    return f"""\
  - system: kafka
    name: streams
    bootstrap: [{bootstrap}]
    controllers: [{controllers}]
    consumer_window: 10s
    consumers:
      # Without this threshold, the group would page 5 minutes after it stops, or 15 minutes after it stalls.
      - {{match: shipping, purpose: work, thresholds: {{consumer_lag_critical: 30s}}}}
      - {{match: analytics|ledger, purpose: work}}
    canary: {{topic: {CANARY_TOPIC}, interval: 250ms}}
"""


def stall(shown):
    _turn_on(shown, "kafka-stall")
    return ("Both members of the group shipping stopped consuming but are still connected, as if stuck on a message.\n"
            "Kafka considers the group healthy, but its committed offsets do not advance while new messages arrive.")


def dead_consumer(shown):
    _need(shown)
    demo.lab("kill", "kafka-consumer")
    return "kafka-consumer was killed. Its sessions expire after 6 s, and the group shipping is then empty."


def broker(shown):
    _need(shown)
    demo.lab("kill", "kafka-2")
    return ("kafka-2 was killed. Its partitions get new leaders within 5 s and are under-replicated. Until then, lag is unknown\n"
            "for the groups that it coordinated and the partitions that it led. All other values stay accurate.")


def rebalance(shown):
    _turn_on(shown, "kafka-rebalance")
    return "A member of the group shipping now leaves and rejoins every second, which causes a rebalance each time."


def open_transaction(shown):
    _turn_on(shown, "kafka-open-transaction")
    return ("kafka-payments is holding its transaction open. The group ledger has read all committed messages, so its lag\n"
            "is caused by the producer.")


def retention(shown):
    _turn_on(shown, "kafka-retention")
    client(shown, "topic", "set", "orders", "retention.ms=2000", "segment.ms=1000")
    return ("The topic orders now has a retention of 2 s. The group analytics falls further behind, so messages are deleted\n"
            "before it commits them.")


# Name: (what it does, the metric to watch, how to break it).
BREAKS = {
    "kafka-stall": ("stalls a connected consumer", 'quorumwatch_consumer_status{.*="shipping".* 1$', stall),
    "kafka-dead-consumer": ("kills a consumer", 'quorumwatch_consumer_(members|lag_messages){.*="shipping"', dead_consumer),
    "kafka-broker": ("kills a broker", "quorumwatch_kafka_(broker_up|partitions_under_replicated)", broker),
    "kafka-rebalance": ("makes a group member leave and rejoin repeatedly", 'quorumwatch_consumer_rebalances_total{.*="shipping"',
                        rebalance),
    "kafka-open-transaction": ("leaves a transaction open", 'quorumwatch_consumer_lag_(blocked_)?messages{.*="ledger"',
                               open_transaction),
    "kafka-retention": ("deletes messages before they are consumed", 'quorumwatch_consumer_(lost_messages_total|status){.*="analytics"',
                        retention),
}


def heal(shown):
    """Undoes the switches; what was killed, any heal starts again."""
    healed = []
    for name in sorted(os.listdir(SWITCHES)) if os.path.isdir(SWITCHES) else []:
        if name == "kafka-retention":
            client(shown, "topic", "set", "orders")
        os.remove(_switch(name))
        healed.append(f"{name} is undone")
    return healed


def _turn_on(shown, name):
    _need(shown)
    with open(_switch(name), "w", encoding="ascii"):
        pass


def _switch(name):
    return os.path.join(SWITCHES, name)


def _need(shown):
    if not demo.nodes_of(shown, "kafka"):
        raise demo.Trouble("this demo runs without Kafka because its JARs could not be downloaded at startup")


def _command(shown, *arguments):
    brokers = ",".join(f"{node['address']}:{node['port']}" for node in demo.nodes_of(shown, "kafka").values())
    return [CLIENT, "--bootstrap", brokers, *arguments]


def client(shown, *arguments):
    done = subprocess.run(_command(shown, *arguments), capture_output=True, text=True, timeout=60, check=False)
    if done.returncode != 0:
        raise demo.Trouble(done.stderr.strip())


def keep(shown, name, *arguments):
    demo.lab("run", name, "--", *_command(shown, "--quiet", *arguments))
