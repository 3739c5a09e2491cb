"""The demo's mesh: three daemons that measure each other over a delay line, and what can be broken about their network."""
import os

import demo
import clocks_part

PARTS = """\
mesh-1 mesh-2 mesh-3                    daemons with reflectors on node-1 to node-3, with a 1 ms round trip between them;
                                        one of them at a time probes the target clocks/reference
stretched-1 stretched-2 stretched-3     an etcd cluster on those nodes, whose members talk over the same links; those daemons probe it"""
MESH = {"mesh-1": "node-1", "mesh-2": "node-2", "mesh-3": "node-3"}
STARVED = "mesh-2"
# A process number in here is one that stands still most of the time: so what is broken shows, and heal need not remember it.
SWITCH = os.path.join(demo.FOLDER, "mesh-starved")
# As the kernel treats a container whose quota of processor time is spent; works the same however many processors there are.
_THROTTLE = f"""\
while :; do
  if pid=$(cat '{SWITCH}' 2>/dev/null); then kill -STOP "$pid"; sleep 0.05; kill -CONT "$pid"; sleep 0.01; else sleep 0.2; fi
done"""


def start():
    demo.lab("up", "nodes", "--count", "3", "--delay", "0.5")
    shown = demo.lab("show")
    hosts = shown["hosts"]
    members, peers = (", ".join(hosts[node][way] for node in MESH.values()) for way in ("line", "address"))
    start_stretched_etcd(hosts)
    with open(os.path.join(demo.FOLDER, "reference.yml"), "w", encoding="utf-8") as file:
        file.write(f"- targets: ['chrony://{clocks_part.own(shown)}']\n")
    path = os.path.join(demo.FOLDER, "mesh.yml")
    with open(path, "w", encoding="utf-8") as file:
        file.write(f"""\
defaults: {{interval: 1s, timeout: 900ms}}
reflector: {{listen: ["0.0.0.0:862"]}}
targets:
  - system: nodes
    name: mesh
    members: [{members}]
  - system: etcd
    name: stretched
    members: [{peers}]
    interval: 5s
  - system: host
    name: localhost
    chrony: {clocks_part.own(shown)}
  # One of the three at a time asks it, and its address comes from a file.
  - system: clocks
    name: reference
    members: {{files: [reference.yml]}}
    placement: one_node
placement: {{peers: [{peers}]}}
""")
    for name, node in MESH.items():
        demo.lab("run", "--at", node, name, "--", os.path.join(demo.BUILD, "quorumwatch"), "run", f"--config.file={path}",
                 f"--web.listen-address=0.0.0.0:{demo.DAEMON_PORT}", f"--storage.path={demo.FOLDER}/{name}-state")
    demo.lab("run", "mesh-throttle", "--", "sh", "-c", _THROTTLE)


def start_stretched_etcd(hosts: dict[str, dict[str, str]]) -> None:
    """Only the traffic between the members crosses the delay line, so their response time never changes."""
    nodes = {f"stretched-{number}": node for number, node in enumerate(MESH.values(), 1)}
    cluster = ",".join(f"{name}=http://{hosts[node]['line']}:2380" for name, node in nodes.items())
    for name, node in nodes.items():
        client, peer = f"http://{hosts[node]['address']}:2379", f"http://{hosts[node]['line']}:2380"
        demo.lab("run", "--at", node, name, "--", "etcd", f"--name={name}", f"--data-dir={demo.FOLDER}/{name}",
                 f"--listen-client-urls={client}", f"--advertise-client-urls={client}", f"--listen-peer-urls={peer}",
                 f"--initial-advertise-peer-urls={peer}", f"--initial-cluster={cluster}", "--election-timeout=1000",
                 "--pre-vote", "--unsafe-no-fsync", "--logger=zap", "--log-level=warn")


def scrape_config(shown):
    """Its lines in Prometheus' configuration."""
    if shown["loopback"]:
        return ""
    watched = ", ".join(f'"{shown["nodes"][name]["address"]}:{demo.DAEMON_PORT}"' for name in MESH)
    return f"""\
  - job_name: mesh
    static_configs: [{{targets: [{watched}]}}]
"""


def line_address(shown, node):
    return shown["hosts"][node]["line"]


def loss(shown):
    demo.lab("link", "node-1", "node-2", "--loss", "0.2", "--one-way")
    return (f"20% of the packets from node-1 to node-2 ({line_address(shown, 'node-2')}) are dropped, and none in the other direction.\n"
            "mesh-1 can identify the direction because the reflector reports how many packets it received.")


def delay(shown):
    demo.lab("link", "node-1", "node-2", "--delay", "20")
    return (f"The delay between node-1 and node-2 ({line_address(shown, 'node-2')}) is now 20 ms instead of 0.5 ms, in both directions.\n"
            "No packets are lost, and the latency to node-3 is unchanged. The etcd cluster `stretched` uses this link too. Its\n"
            "members report a moving average, so their round-trip time approaches 40 ms over about two minutes.")


def asymmetric(shown):
    demo.lab("link", "node-1", "node-2", "--delay", "30", "--one-way")
    return (f"The delay from node-1 to node-2 ({line_address(shown, 'node-2')}) is now 30 ms, and still 0.5 ms on the return path. This looks\n"
            "like a clock offset of 15 ms, but the error bound grows by the same amount, so no false skew is reported.")


def starve(shown):
    pid = shown["nodes"][STARVED]["pid"]
    if not pid:
        raise demo.Trouble(f"{STARVED} is not running; run deploy/demo/heal, then try again")
    with open(SWITCH + ".new", "w", encoding="ascii") as file:
        file.write(f"{pid}\n")
    os.replace(SWITCH + ".new", SWITCH)
    return (f"{STARVED} ({line_address(shown, MESH[STARVED])}) now runs for only 10 ms in every 60 ms, like a CPU-throttled container.\n"
            "Packets wait in its socket. The round-trip time is unchanged, and the peer's delay is reported separately.")


# Name: (what it does, the metric to watch, how to break it, whose metric it is).
BREAKS = {
    "link-loss": ("drops packets in one direction", 'quorumwatch_rtt_loss_(direction_ratio|confirmed){.*"10.63.0.2"', loss, "mesh-1"),
    "link-delay": ("adds latency to a link", 'quorumwatch_(member_)?rtt_seconds{', delay, "mesh-1"),
    "link-asymmetric": ("adds latency in one direction", 'quorumwatch_(rtt_seconds|clock_(offset|bound)_seconds){.*"10.63.0.2"',
                        asymmetric, "mesh-1"),
    "cpu-starved-peer": ("throttles a peer's CPU", 'quorumwatch_rtt_(seconds|peer_held_seconds|slow){.*"10.63.0.2"',
                         starve, "mesh-1"),
}


def heal(shown):
    healed = []
    if shown["links"]:
        demo.lab("heal", *MESH.values())
        healed.append("the links between the nodes are restored")
    if os.path.exists(SWITCH):
        os.remove(SWITCH)
        healed.append(f"{STARVED} is no longer throttled")
    return healed
