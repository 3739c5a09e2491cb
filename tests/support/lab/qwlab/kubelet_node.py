"""One Kubernetes node: containerd and a kubelet in namespaces of their own.

A kubelet sets kernel parameters and manages cgroups, so it must not run as this machine's root. The node's root is an unprivileged
user, its /proc/sys is read-only except for its own network, and it sees only its own cgroups.
"""

import ctypes
import json
import os
import signal
import socket
import subprocess
import sys
import traceback
from collections.abc import Callable
from pathlib import Path
from typing import Any

from . import cgroups, unpacked
from .command import run

# The node's root on this machine. The kernel checks this ID, not the mapped one, before it changes a global parameter.
ROOT = 1_000_000
USERS = 65536
# Where the node finds its configuration and the kubelet.
FILES = "/run/node"
_CONTAINERD = "/run/containerd-programs"
_ENVIRONMENT = {"PATH": f"/usr/sbin:/usr/bin:{_CONTAINERD}"}
_NEW_MOUNTS, _NEW_CGROUP, _NEW_UTS, _NEW_IPC = 0x20000, 0x2000000, 0x4000000, 0x8000000
_NEW_USER, _NEW_PID, _NEW_NET = 0x10000000, 0x20000000, 0x40000000
_PR_SET_PDEATHSIG, _PR_SET_DUMPABLE = 1, 4
_libc = ctypes.CDLL(None, use_errno=True)


def boot(directory: Path) -> None:
    """Runs as this machine's root, in the control plane's network namespace, until the node ends."""
    node = json.loads((directory / "node.json").read_text())
    for group in node["cgroups"].values():
        cgroups.enter_new(group, ROOT)
    # The node's own /tmp may hide the directory.
    os.chdir(directory)
    _mount_directories(directory, node["kubelet"])
    outside, inside = socket.socketpair()
    child = _fork(lambda: _confine(node, inside, outside))
    inside.close()
    _await(outside)
    for name in ("uid_map", "gid_map"):
        Path(f"/proc/{child}/{name}").write_text(f"0 {ROOT} {USERS}")
    outside.send(b".")
    _await(outside)
    # The interface of the previous boot disappears with a delay.
    run(["ip", "link", "delete", node["name"]], check=False)
    run(
        [
            "ip",
            "link",
            "add",
            node["name"],
            "master",
            node["bridge"],
            "up",
            "type",
            "veth",
            "peer",
            "eth0",
            "address",
            node["mac"],
            "netns",
            str(child),
        ]
    )
    Path("pid").write_text(str(child))
    outside.send(b".")
    os.waitpid(child, 0)


def enter(directory: Path, command: list[str]) -> None:
    try:
        pid = (directory / "pid").read_text()
        is_on = Path(f"/proc/{pid}/cmdline").read_text().endswith(f"\0{directory}\0")
    except OSError:
        is_on = False
    if not is_on:
        sys.exit(f"{directory.name} is not running")
    os.execvpe(
        "nsenter",
        [
            "nsenter",
            f"--target={pid}",
            "--user",
            "--mount",
            "--net",
            "--uts",
            "--ipc",
            "--cgroup",
            f"--pid=/proc/{pid}/ns/pid_for_children",
            *command,
        ],
        _ENVIRONMENT,
    )


def _mount_directories(directory: Path, kubelet: str) -> None:
    """Gives the node its own writable directories. Its root may be unable to reach them, or the kubelet, by their paths on this machine."""
    _unshare(_NEW_MOUNTS)
    run(["mount", "--make-rslave", "/"])
    run(["mount", "-t", "tmpfs", "-o", f"mode=755,uid={ROOT},gid={ROOT}", "tmpfs", "/run"])
    os.mkdir(FILES)
    run(["mount", "--bind", "-o", "ro", str(directory / "files"), FILES])
    run(["mount", "--bind", "-o", "ro", kubelet, f"{FILES}/kubelet"])
    os.mkdir(_CONTAINERD)
    run(["mount", "--bind", "-o", "ro", os.path.dirname(unpacked.program("containerd")), _CONTAINERD])
    for name in ("log", "lib"):
        run(["mount", "--bind", str(directory / name), f"/var/{name}"])
    run(["mount", "-t", "tmpfs", "tmpfs", "/tmp"])


def _confine(node: dict[str, Any], parent: socket.socket, other_end: socket.socket) -> None:
    other_end.close()
    os.chdir("/")
    os.environ.clear()
    os.environ.update(_ENVIRONMENT)
    _unshare(_NEW_USER)
    parent.send(b".")
    _await(parent)
    os.setgroups([])
    os.setresgid(0, 0, 0)
    os.setresuid(0, 0, 0)
    # The change of user has reset both settings.
    _libc.prctl(_PR_SET_PDEATHSIG, signal.SIGKILL)
    _libc.prctl(_PR_SET_DUMPABLE, 1)
    _unshare(_NEW_MOUNTS | _NEW_CGROUP | _NEW_UTS | _NEW_IPC | _NEW_PID | _NEW_NET)
    parent.send(b".")
    _await(parent)
    os.waitpid(_fork(lambda: _init(node)), 0)


def _init(node: dict[str, Any]) -> None:
    """The node's first process. When it ends, the kernel ends all others."""
    socket.sethostname(node["name"])
    _mount_kernel_file_systems(list(node["cgroups"]))
    run(["ip", "-batch", "-"], text="\n".join(node["network"]) + "\n")
    # containerd sends this notification when it accepts connections, which the kubelet needs at its start.
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notifications:
        notifications.bind("/run/notify")
        notifications.settimeout(120)
        containerd = subprocess.Popen(
            ["env", "NOTIFY_SOCKET=/run/notify", "containerd", f"--config={FILES}/containerd.toml"]
        )
        notifications.recv(64)
    kubelet = subprocess.Popen(
        [
            f"{FILES}/kubelet",
            f"--config={FILES}/kubelet.yml",
            f"--kubeconfig={FILES}/kubeconfig",
            "--node-ip=" + ",".join(node["addresses"]),
        ]
    )
    while os.wait()[0] not in (containerd.pid, kubelet.pid):
        pass


def _mount_kernel_file_systems(hierarchies: list[str]) -> None:
    run(["mount", "-t", "proc", "proc", "/proc"])
    run(["mount", "--bind", "/proc/sys/net", "/proc/sys/net"])
    run(["mount", "--rbind", "/proc/sys", "/proc/sys"])
    run(["mount", "-o", "remount,bind,ro", "/proc/sys"])
    run(["mount", "-t", "sysfs", "-o", "ro", "sysfs", "/sys"])
    run(["mount", "-t", "tmpfs", "tmpfs", "/sys/fs/cgroup"])
    for controllers in hierarchies:
        path = "/sys/fs/cgroup/" + controllers.removeprefix("name=")
        os.mkdir(path)
        run(["mount", "-t", "cgroup", "-o", controllers.replace("name=", "none,name="), "cgroup", path])
    # For volumes with mount propagation. Nothing propagates back to this machine from a less privileged namespace.
    run(["mount", "--make-rshared", "/"])


def _fork(function: Callable[[], None]) -> int:
    """Runs the function in a child that ends with this process."""
    if child := os.fork():
        return child
    try:
        _libc.prctl(_PR_SET_PDEATHSIG, signal.SIGKILL)
        function()
    except Exception:
        traceback.print_exc()
    finally:
        os._exit(1)


def _await(peer: socket.socket) -> None:
    if not peer.recv(1):
        sys.exit("the node did not boot")


def _unshare(flags: int) -> None:
    if _libc.unshare(flags) != 0:
        raise OSError(ctypes.get_errno(), "unshare: " + os.strerror(ctypes.get_errno()))
