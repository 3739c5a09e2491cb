"""Starts a dual-stack Kubernetes cluster with real nodes and CoreDNS, in a network that has no route to this machine or beyond."""

import argparse
import json
import os
import secrets
import subprocess
from pathlib import Path
from typing import Any

from . import cgroups, conda, images, kubelet_node
from .command import run
from .errors import LabError, NotToBeHad

CONTROL = "control-plane"
# There is no kube-proxy, so the Service addresses of the API server and of DNS are real addresses of the control plane.
ADDRESS, API_SERVER, DNS = "10.99.0.1", "10.96.0.1", "10.96.0.10"
_BRIDGE = "nodes"
_PAUSE = "localhost/pause:1"
_VERSION, _COREDNS_VERSION = "1.34.3", "1.8.4"
_NODE = str(Path(__file__).resolve().parent.parent / "kubelet-node")
_CNI_PLUGINS = "/usr/lib/cni"


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--count", type=int, default=3, choices=range(1, 10), metavar="N", help="nodes (default 3, at most 9)"
    )


def require(directory: str) -> dict[str, str]:
    """Returns the paths of the programs, or raises NotToBeHad if this machine cannot run confined nodes in the directory."""
    cgroups.require()
    _require_user_namespaces()
    if run(["stat", "--file-system", "--format=%T", directory]).strip() == "overlayfs":
        raise NotToBeHad(f"containerd cannot keep its images in {directory}, which is on an overlay file system")
    return {
        "programs": os.path.dirname(conda.program("kubernetes-server", _VERSION, "kubelet")),
        "kubectl": conda.program("kubernetes-client", _VERSION, "kubectl"),
        "coredns": conda.program("coredns", _COREDNS_VERSION, "coredns"),
    }


def prepare(options: argparse.Namespace) -> None:
    os.makedirs(options.dir, exist_ok=True)
    vars(options).update(require(options.dir))
    if not os.path.exists(f"{_CNI_PLUGINS}/ptp"):
        raise LabError("containernetworking-plugins is not installed (tests/packages installs it)")


def up(keeper: Any, options: argparse.Namespace) -> list[str]:
    if CONTROL in keeper.network.hosts:
        raise LabError("this lab already has a cluster with nodes")
    numbers = range(1, options.count + 1)
    in_network = _create_network(keeper, numbers)
    directory = Path(keeper.data_folder(CONTROL))
    kubeconfig = _write_credentials(directory)
    kubectl = [*in_network, options.kubectl, f"--kubeconfig={kubeconfig}", f"--cache-dir={directory}/cache"]

    def wait_for(what: str, *command: str) -> None:
        keeper.wait(lambda: subprocess.run(command, capture_output=True, check=False).returncode == 0, what, 240)

    groups = cgroups.create(f"quorumwatch-lab-{keeper.lab_id}")
    # The API server exits if it starts too slowly, so the control plane gets the same share of the CPU as the nodes.
    in_group = cgroups.cpu_prefix(groups)
    api_server, clients = _control_plane(directory, options)
    for name, command in api_server.items():
        _start(keeper, name, [*in_group, *command], {"kubeconfig": str(kubeconfig), "kubectl": options.kubectl})
    wait_for("the API server", *kubectl, "get", "--raw=/readyz")
    for name, command in clients.items():
        _start(keeper, name, [*in_group, *command], {})

    names = [f"node{number}" for number in numbers]
    for name, number in zip(names, numbers, strict=True):
        home = Path(keeper.data_folder(name))
        _write_node_files(home, number, kubeconfig)
        (home / "node.json").write_text(
            json.dumps(
                {
                    "name": name,
                    "addresses": _addresses(number),
                    "mac": f"02:00:00:00:00:{number:02}",
                    "bridge": _BRIDGE,
                    "network": _node_network(number, numbers),
                    "kubelet": f"{options.programs}/kubelet",
                    "cgroups": {controllers: f"{group}/{name}" for controllers, group in groups.items()},
                }
            )
        )
        _start(
            keeper,
            name,
            [_NODE, str(home)],
            {"address": _addresses(number)[0], "inside": [_NODE, str(home)], "cgroups": list(groups.values())},
        )
    pause = images.archive(_PAUSE, ["sleep"], ["sleep", "infinity"])
    for name in names:
        wait_for(f"{name} to be ready", *kubectl, "wait", "--for=condition=Ready", "--timeout=10s", f"node/{name}")
        images.load(keeper.processes[name].facts["inside"], pause)
    wait_for("the controllers", *kubectl, "get", "serviceaccount", "default")
    return names


def _require_user_namespaces() -> None:
    ranges = [[int(word) for word in line.split()] for line in Path("/proc/self/uid_map").read_text().splitlines()]
    if not any(
        first <= kubelet_node.ROOT and kubelet_node.ROOT + kubelet_node.USERS <= first + count
        for first, _, count in ranges
    ):
        raise NotToBeHad(f"the nodes cannot be confined: this user namespace has no user {kubelet_node.ROOT}")
    done = subprocess.run(
        ["unshare", "--user", "--net", "--cgroup", "--pid", "--fork", "--mount-proc", "true"],
        capture_output=True,
        text=True,
        check=False,
    )
    if done.returncode != 0:
        raise NotToBeHad(f"the nodes cannot be confined: {done.stderr.strip()}")


def _addresses(number: int) -> list[str]:
    return [f"10.99.0.1{number}", f"fd00:99::1{number}"]


def _pod_ranges(number: int) -> list[str]:
    return [f"10.244.{number}.0/24", f"fd00:244:{number}::/64"]


def _routes_to_pods(numbers: list[int]) -> list[str]:
    return [
        f"route add {pods} via {node}"
        for number in numbers
        for pods, node in zip(_pod_ranges(number), _addresses(number), strict=True)
    ]


def _create_network(keeper: Any, numbers: range) -> list[str]:
    """Replaces the control plane's link to the lab with a bridge for the nodes. Returns the command prefix that enters its network."""
    keeper.network.add_host(CONTROL, "watcher")
    host = keeper.network.hosts[CONTROL]
    host["address"] = ADDRESS
    # A bridge without a fixed address takes one from its ports, and would change it when a node is powered off.
    commands = [
        "link delete eth0",
        f"link add {_BRIDGE} address 02:00:00:00:01:00 up type bridge forward_delay 0",
        *(f"address add {address} dev {_BRIDGE}" for address in (f"{ADDRESS}/24", API_SERVER, DNS)),
        f"address add fd00:99::1/64 dev {_BRIDGE} nodad",
        *_routes_to_pods(list(numbers)),
    ]
    run(["ip", "-n", host["namespace"], "-batch", "-"], text="\n".join(commands) + "\n")
    return ["nsenter", f"--net=/run/netns/{host['namespace']}"]


def _node_network(number: int, numbers: range) -> list[str]:
    ipv4, ipv6 = _addresses(number)
    return [
        "link set lo up",
        "link set eth0 up",
        f"address add {ipv4}/24 dev eth0",
        f"address add {ipv6}/64 dev eth0 nodad",
        f"route add 10.96.0.0/24 via {ADDRESS}",
        *_routes_to_pods([other for other in numbers if other != number]),
    ]


def _write_credentials(directory: Path) -> Path:
    """One key pair serves TLS and signs the service accounts' tokens. Returns the administrator's kubeconfig."""
    directory.chmod(0o700)
    run(
        [
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "ec",
            "-pkeyopt",
            "ec_paramgen_curve:P-256",
            "-nodes",
            "-days",
            "30",
            "-subj",
            "/CN=kubernetes",
            "-addext",
            f"subjectAltName=IP:{API_SERVER},DNS:kubernetes.default.svc",
            "-keyout",
            f"{directory}/tls.key",
            "-out",
            f"{directory}/tls.crt",
        ]
    )
    token = secrets.token_hex(16)
    (directory / "tokens.csv").write_text(f"{token},admin,admin,system:masters\n")
    cluster = {
        "server": f"https://{API_SERVER}",
        "certificate-authority-data": run(["base64", "--wrap=0", f"{directory}/tls.crt"]),
    }
    kubeconfig = directory / "kubeconfig"
    kubeconfig.write_text(
        json.dumps(
            {
                "apiVersion": "v1",
                "kind": "Config",
                "current-context": "lab",
                "clusters": [{"name": "lab", "cluster": cluster}],
                "users": [{"name": "admin", "user": {"token": token}}],
                "contexts": [{"name": "lab", "context": {"cluster": "lab", "user": "admin"}}],
            }
        )
    )
    kubeconfig.chmod(0o600)
    return kubeconfig


def _control_plane(directory: Path, options: argparse.Namespace) -> tuple[dict[str, list[str]], dict[str, list[str]]]:
    """The commands of the API server with its etcd, and those of its clients."""
    certificate, key = directory / "tls.crt", directory / "tls.key"
    client = [f"--kubeconfig={directory}/kubeconfig", "--leader-elect=false", "--secure-port=0"]
    # The time to live and the cache are those of kubeadm.
    (directory / "Corefile").write_text(f""".:53 {{
  bind {DNS}
  errors
  kubernetes cluster.local in-addr.arpa ip6.arpa {{
    kubeconfig {directory}/kubeconfig lab
    ttl 30
  }}
  cache 30
  loadbalance
}}
""")
    return {
        "kube-etcd": ["etcd", f"--data-dir={directory}/etcd", "--unsafe-no-fsync"],
        "kube-apiserver": [
            f"{options.programs}/kube-apiserver",
            "--etcd-servers=http://127.0.0.1:2379",
            "--secure-port=443",
            f"--advertise-address={ADDRESS}",
            f"--tls-cert-file={certificate}",
            f"--tls-private-key-file={key}",
            f"--token-auth-file={directory}/tokens.csv",
            "--authorization-mode=RBAC",
            f"--service-account-key-file={certificate}",
            f"--service-account-signing-key-file={key}",
            "--service-account-issuer=https://kubernetes.default.svc",
            "--service-cluster-ip-range=10.96.0.0/24,fd00:96::/112",
            "--kubelet-preferred-address-types=InternalIP",
        ],
    }, {
        "kube-controller-manager": [
            f"{options.programs}/kube-controller-manager",
            *client,
            f"--root-ca-file={certificate}",
            f"--service-account-private-key-file={key}",
            f"--flex-volume-plugin-dir={directory}/flex",
        ],
        "kube-scheduler": [f"{options.programs}/kube-scheduler", *client],
        "coredns": [options.coredns, "-conf", f"{directory}/Corefile"],
    }


def _write_node_files(home: Path, number: int, kubeconfig: Path) -> None:
    home.chmod(0o700)
    addresses = {
        "type": "host-local",
        "dataDir": "/run/cni",
        "ranges": [[{"subnet": pods}] for pods in _pod_ranges(number)],
        "routes": [{"dst": "0.0.0.0/0"}, {"dst": "::/0"}],
    }
    files = {
        "kubelet": "",  # a mount point
        "kubeconfig": kubeconfig.read_text(),
        "pods.conflist": json.dumps(
            {"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "ptp", "ipam": addresses}]}
        ),
        "containerd.toml": f"""version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{_PAUSE}"
restrict_oom_score_adj = true
disable_apparmor = true
cni = {{bin_dir = "{_CNI_PLUGINS}", conf_dir = "{kubelet_node.FILES}"}}
""",
        "kubelet.yml": json.dumps(
            {
                "apiVersion": "kubelet.config.k8s.io/v1beta1",
                "kind": "KubeletConfiguration",
                "featureGates": {"KubeletInUserNamespace": True},
                "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
                "authorization": {"mode": "AlwaysAllow"},
                "clusterDNS": [DNS],
                "clusterDomain": "cluster.local",
                "resolvConf": "",
                "makeIPTablesUtilChains": False,
                "failSwapOn": False,
                "volumePluginDir": "/var/lib/kubelet/flex",
                # The disk and the memory are this machine's, and a deleted image could not be pulled again.
                "imageGCHighThresholdPercent": 100,
                "evictionHard": {"memory.available": "1Mi"},
            }
        ),
    }
    for name in ("files", "lib", "log"):
        (home / name).mkdir()
    for name, text in files.items():
        (home / "files" / name).write_text(text)
    for path in home.rglob("*"):
        os.chown(path, kubelet_node.ROOT, kubelet_node.ROOT)


def _start(keeper: Any, name: str, command: list[str], facts: dict[str, Any]) -> None:
    process = keeper.process(name, "kubelets", CONTROL, command)
    process.facts = {"address": ADDRESS, **facts}
    keeper.start(process)
