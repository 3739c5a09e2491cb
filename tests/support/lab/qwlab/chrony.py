"""Starts chronyd, each in a namespace of its own, whose served clock is off by an exact amount. `-x` keeps it from touching
the clock of this machine: it believes a reference clock that a feeder tells it of ten times a second."""
import filecmp
import os
import shutil
import sys

from . import ask, unpacked
from .command import run
from .conda import CACHE
from .errors import LabError

PORT, COMMAND_PORT, DATE_PORT = 123, 323, 8080
_FOLDER = os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "chrony")
# No `makestep`: it would try to step the clock, which -x refuses, and the offset would stay 0.
# Paths are relative, because chrony cannot quote a space.
_CONFIGURATION = """port {port}
cmdport {command_port}
bindcmdaddress 0.0.0.0
bindcmdaddress /
allow all
cmdallow all
refclock SOCK reference.sock refid FAKE poll -1 filter 1 precision 1e-6
pidfile chronyd.pid
"""


def program():
    """The path of a copy of chronyd, with the same name.

    AppArmor attaches a profile to /usr/sbin/chronyd, even in a privileged container, and that profile denies access to the lab's files.
    """
    installed = unpacked.program("chronyd")
    copy = os.path.join(CACHE, "chrony", "chronyd")
    if not (os.path.exists(copy) and filecmp.cmp(installed, copy)):
        os.makedirs(os.path.dirname(copy), exist_ok=True)
        # Another lab may be running or writing the copy.
        os.replace(shutil.copy2(installed, f"{copy}.{os.getpid()}"), copy)
    return copy


def add_arguments(parser):
    parser.add_argument("--nodes", type=int, default=1)
    parser.add_argument("--offset", type=float, default=0.0, help="seconds by which all of them are ahead (see also `lab clock`)")
    parser.add_argument("--date", action="store_true", help="also a web server at each, whose Date is off by as much")


def up(keeper, options):
    names = keeper.fresh_names("chrony", options.nodes)
    for name in names:
        keeper.network.add_host(name)
        set_offset(keeper, name, options.offset)
        _start(keeper, name, options.date)
    keeper.await_ready(*names)
    return names


def set_offset(keeper, name, offset):
    """A served clock steps; what asks it sees that within 2 s, once chronyd believes its reference clock again."""
    if not name.startswith("chrony"):
        raise LabError(f"{name}: only the clocks that chronyd serves can be set, never this machine's")
    path = os.path.join(keeper.data_folder(name), "offset")
    with open(path + ".new", "w", encoding="utf-8") as file:
        file.write(f"{offset!r}\n")
    os.replace(path + ".new", path)


def _start(keeper, name, date):
    folder = keeper.data_folder(name)
    configuration = os.path.join(folder, "chrony.conf")
    with open(configuration, "w", encoding="utf-8") as file:
        file.write(_CONFIGURATION.format(port=PORT, command_port=COMMAND_PORT))
    address = keeper.network.hosts[name]["address"]
    server = keeper.process(name, "chrony", name, ["env", "-C", folder, program(), "-x", "-d", "-u", "root", "-f", configuration])
    server.facts = {"address": address, "port": PORT, "command_port": COMMAND_PORT}
    server.ready = lambda: _offset(address) is not None
    keeper.start(server)
    feeder = keeper.process(f"{name}-reference", "reference clock", name, [sys.executable, os.path.join(_FOLDER, "feed"), folder])
    feeder.facts = {"address": address}
    keeper.start(feeder)
    if date:
        web = keeper.process(f"{name}-date", "date", name,
                             [sys.executable, os.path.join(_FOLDER, "date"), folder, str(DATE_PORT)])
        web.facts = {"address": address, "port": DATE_PORT}
        keeper.start(web)


def _offset(address):
    """What chronyd says once it is synchronised."""
    chronyc = unpacked.program("chronyc")
    try:
        fields = run([chronyc, "-h", address, "-p", str(COMMAND_PORT), "-c", "tracking"]).strip().split(",")
    except LabError as problem:
        raise ask.NotReady(str(problem)) from None
    if len(fields) < 14 or fields[13] == "Not synchronised":
        raise ask.NotReady("not synchronised")
    return float(fields[4])
