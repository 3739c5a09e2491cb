"""The estate's recordings: one archive for each fault, with the recording of each daemon."""

import collections
import gzip
import io
import pathlib
import re
import tarfile

from support.multi_host.estate import MACHINES
from support.paths import ROOT

_DIRECTORY = pathlib.Path(ROOT, "tests/replay/multi_host")
# Every lab has its own subnet.
ADDRESS = {machine: f"10.0.0.{number}" for number, machine in enumerate(MACHINES, 1)}
# How many of these facts are kept for each member in a round. Loss is counted in `train` lines, which all stay.
_KEPT = {"trip": 4, "clock": 1, "state": 0}
_STEP = 10_000_000
_OBSERVATION_STEP = 100_000_000


def _coarse(word, line):
    """Digits below 10 ms are noise that does not compress. Clock readings stay true, as wider intervals."""

    def down(number):
        return str(int(number[0]) // _STEP * _STEP)

    if word == "observation":
        # Rounding inwards never makes an observation last longer than it did.
        line = re.sub(r"(?<= at=)-?\d+", lambda at: str(int(at[0]) // _OBSERVATION_STEP * _OBSERVATION_STEP), line)
        line = re.sub(
            r"(?<= since=)-?\d+", lambda since: str(-(-int(since[0]) // _OBSERVATION_STEP) * _OBSERVATION_STEP), line
        )
    line = re.sub(
        r"\b(asked|took|ended|last_sent|lost_at|remote)=(\S+)",
        lambda field: field[1] + "=" + re.sub(r"-?\d+", down, field[2]),
        line,
    )
    if word == "round":
        started, at = (int(re.search(rf" {name}=(\d+)", line)[1]) for name in ("started", "at"))
        return line.replace(f" started={started}", f" started={started - started % _STEP}").replace(
            f" at={at}", f" at={round(at - started, -6) + started - started % _STEP}"
        )
    if word == "clock":
        fields = dict(field.split("=") for field in line.split()[1:])
        sent, took = map(int, fields.get("asked", "0+0").split("+"))
        took += 2 * _STEP
        return (
            f"clock member={fields['member']} source={fields['source']} asked={sent}+{took} local_sent={sent} local_received={sent + took} "
            f"remote={fields.get('remote', 0)} resolution={int(fields.get('resolution', 0)) + _STEP}"
        )
    if word == "trip":
        return re.sub(
            r"(?<=value=)(\d)(\d+)",
            lambda value: value[1] + "0" * len(value[2]),
            re.sub(r" (error|held|send_lag)=\d+", "", line),
        )
    return line


def _thinned(recording):
    seen = collections.Counter()
    for line in recording.splitlines():
        word, _, rest = line.partition(" ")
        if word == "round":
            seen.clear()
        key = (word, rest.partition(" ")[0])
        seen[key] += 1
        if seen[key] > _KEPT.get(word, seen[key]):
            continue
        yield _coarse(word, line)


def save(fault, packed_by_host, address, directory=_DIRECTORY, other_files=None):
    subnet = address[MACHINES[0]].rpartition(".")[0] + "."
    files = {
        f"{host}.rec": "\n".join(_thinned(gzip.decompress(packed).decode())) + "\n"
        for host, packed in packed_by_host.items()
    }
    files |= other_files or {}
    with tarfile.open(pathlib.Path(directory, f"{fault}.tar.xz"), "w:xz") as archive:
        for name, text in files.items():
            data = text.replace(subnet, "10.0.0.").encode()
            entry = tarfile.TarInfo(name)
            entry.size = len(data)
            archive.addfile(entry, io.BytesIO(data))


def load(fault, host, directory=_DIRECTORY):
    with tarfile.open(pathlib.Path(directory, f"{fault}.tar.xz")) as archive:
        return archive.extractfile(f"{host}.rec").read()
