"""What can be asked of a lab: one function a verb, carried out by the keeper."""
import argparse
import os
import shutil
import signal

from . import chrony, disks, loopback, nodes, postgres, shared_memory, systems
from .errors import LabError
from .network import NODES, WATCHERS


def carry_out(keeper, request):
    options = argparse.Namespace(**request)
    return _VERBS[options.verb](keeper, options)


def _up(keeper, options):
    if keeper.loopback and (options.system not in loopback.SYSTEMS or options.share or options.disk):
        raise LabError(f"a lab on loopback starts only {', '.join(loopback.SYSTEMS)}, without --share and --disk")
    keeper.network.to_share = [_host_of(keeper, host) for host in options.share.split(",")] if options.share else []
    keeper.disk_megabytes = options.disk
    return {"started": systems.module(options.system).up(keeper, options)}


def _run(keeper, options):
    """Starts any program under the lab's care, in a watcher's namespace, which cuts between nodes do not reach."""
    if options.name in keeper.processes and keeper.processes[options.name].running():
        raise LabError(f"{options.name}: is running already")
    home = options.at or options.name
    if home not in keeper.network.hosts:
        keeper.network.add_host(home, "watcher")
    process = keeper.process(options.name, "program", home, options.command)
    process.facts = {"address": keeper.network.hosts[home]["address"]}
    keeper.start(process)
    return process.shown()


def _host(keeper, options):
    return {"address": keeper.network.add_host(options.name, "watcher")}


def _cut(keeper, options):
    ranges = []
    if options.from_monitor:
        ranges.append(WATCHERS)
    for other in options.from_nodes or []:
        ranges.append(keeper.network.hosts[_host_of(keeper, other)]["address"].rpartition(".")[2])
    keeper.network.cut(_host_of(keeper, options.node), ranges or [NODES])
    return {}


def _heal(keeper, options):
    names = [_host_of(keeper, node) for node in options.nodes] or list(keeper.network.hosts)
    for name in names:
        keeper.network.heal(name)
    for directory in disks.of_lab(keeper.folder):
        if not options.nodes or os.path.basename(directory) in options.nodes:
            disks.heal(directory)
    if keeper.line is not None:
        keeper.line.heal(names)
    return {}


def _disk(keeper, options):
    for process in _processes(keeper, options.nodes):
        (disks.fill if options.fault == "fill" else disks.freeze)(keeper.data_folder(process.name))
    return {}


def _kill(keeper, options):
    for process in _processes(keeper, options.nodes):
        process.kill(signal.SIGINT if options.in_order else signal.SIGKILL)
    return {}


def _remove(keeper, options):
    for process in _processes(keeper, options.nodes):
        if process.running():
            process.kill(signal.SIGKILL)
    for name in options.nodes:
        del keeper.processes[name]
        shared_memory.release(keeper.folder, name)
        for entry in os.scandir(keeper.data_folder(name)):
            shutil.rmtree(entry.path) if entry.is_dir(follow_symlinks=False) else os.remove(entry.path)
        keeper.network.vacant.add(name)
    return {}


def _stop(keeper, options):
    for process in _processes(keeper, options.nodes):
        process.pause()
    return {}


def _cont(keeper, options):
    for process in _processes(keeper, options.nodes):
        process.resume()
    return {}


def _start(keeper, options):
    for process in _processes(keeper, options.nodes):
        extra = ["--force-new-cluster", *options.flag] if options.force_new_cluster else options.flag
        if options.follow:
            postgres.follow(keeper, process, options.follow, options.rebuild)
        keeper.start(process, extra)
    if not options.no_wait:
        keeper.await_ready(*options.nodes)
    return {}


def _clock(keeper, options):
    for process in _processes(keeper, options.nodes):
        chrony.set_offset(keeper, process.name, options.offset)
    return {}


def _show(keeper, _):
    return keeper.shown()


def _down(keeper, _):
    keeper.tear_down()
    return {}


def _host_of(keeper, node):
    if node in keeper.processes:
        return keeper.processes[node].host
    if node in keeper.network.hosts:
        return node
    raise LabError(f"no node '{node}' here; there are: {', '.join(sorted({*keeper.processes, *keeper.network.hosts}))}")


def _processes(keeper, names):
    for name in names:
        if name not in keeper.processes:
            raise LabError(f"no server '{name}' here; there are: {', '.join(sorted(keeper.processes))}")
    return [keeper.processes[name] for name in names]


_VERBS = {"up": _up, "run": _run, "host": _host, "cut": _cut, "link": nodes.link, "heal": _heal, "kill": _kill, "stop": _stop,
          "cont": _cont, "remove": _remove, "disk": _disk, "start": _start, "clock": _clock, "show": _show, "down": _down}
