"""Starts nodes of Pacemaker on Corosync, with the resource vip and the clone ping. `inside` of a node is what runs a command on it."""

import subprocess
from pathlib import Path

from .process import ALL_OR_NONE

_NODE = str(Path(__file__).resolve().parent.parent / "pacemaker/node")


def add_arguments(parser):
    parser.add_argument("--members", type=int, default=2, help="nodes (default 2, which both keep the quorum in a cut)")
    parser.add_argument("--fencing", action="store_true", help="a node that is lost is ended; the first wins a race")


def up(keeper, options):
    names = keeper.fresh_names("pacemaker", options.members)
    addresses = {name: keeper.network.add_host(name) for name in names}
    for name in names:
        directory = Path(keeper.data_folder(name))
        (directory / "corosync.conf").write_text(_corosync(addresses))
        (directory / "cib.xml").write_text(_cib(names, options.fencing))
        process = keeper.process(name, "pacemaker", name, [*ALL_OR_NONE, "--uts", _NODE, str(directory)])
        process.family = True
        keeper.start(process)
        process.facts = {"address": addresses[name], "inside": _inside(process)}
        process.ready = lambda process=process: _locate_vip(process) in names
    keeper.await_ready(*names)
    return names


def _inside(process):
    pid = process.shown()["pid"]
    return ["nsenter", f"--target={pid}", "--net", "--mount", "--uts", f"--pid=/proc/{pid}/ns/pid_for_children"]


def _locate_vip(process):
    """A node knows where the resource runs only after it has joined the cluster."""
    command = [*_inside(process), "crm_resource", "--locate", "--quiet", "--resource", "vip"]
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout.strip()


def _corosync(addresses):
    nodes = "".join(
        f"node {{\nname: {name}\nnodeid: {number}\nring0_addr: {address}\n}}\n"
        for number, (name, address) in enumerate(addresses.items(), 1)
    )
    return (
        "totem {\nversion: 2\ncluster_name: lab\ntransport: udpu\ntoken: 2000\n}\nsystem {\nsched_rr: no\nmove_to_root_cgroup: no\n}\n"
        f"quorum {{\nprovider: corosync_votequorum\ntwo_node: {int(len(addresses) == 2)}\n}}\nnodelist {{\n{nodes}}}\nlogging {{\nto_syslog: no\n}}\n"
    )


def _cib(names, fencing):
    def pairs(values):
        return "".join(f'<nvpair id="{key}" name="{key}" value="{value}"/>' for key, value in values.items())

    agent = 'class="ocf" provider="lab" type="service"'
    fence = pairs({"pcmk_host_list": " ".join(names), "pcmk_delay_base": f"{names[0]}:8s;{names[-1]}:3s"})
    device = f'<primitive id="fence" class="stonith" type="fence_lab"><instance_attributes id="how">{fence}</instance_attributes></primitive>'
    settings = pairs({"stonith-enabled": str(fencing).lower(), "dc-deadtime": "3s", "startup-fencing": "false"})
    return (
        '<cib validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0"><configuration>'
        f'<crm_config><cluster_property_set id="cib-bootstrap-options">{settings}</cluster_property_set></crm_config><nodes/>'
        f'<resources><primitive id="vip" {agent}/><clone id="pings"><primitive id="ping" {agent}/></clone>{device if fencing else ""}</resources>'
        "<constraints/></configuration><status/></cib>"
    )
