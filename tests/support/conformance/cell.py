"""What one scenario did to one system: the daemons' recordings, and when each phase began."""

import json
import lzma
import re
import urllib.parse
from dataclasses import asdict, dataclass, field
from pathlib import Path

from support.paths import ROOT

RECORDINGS = Path(ROOT, "tests/replay/conformance")


@dataclass
class Cell:
    column: str
    scenario: str
    subjects: list = field(
        default_factory=list
    )  # the address and name of the broken member, or the name of what was deleted
    message: str = ""  # a pattern for the warning or error that explains the fault
    split_brain: bool = False  # both sides of the partition accept writes
    needs_history: bool = False  # only a daemon that saw the fault begin can prove it
    failover_seconds: float = 0  # as in Column
    # Unix times.
    writes_failed: float = 0  # a client's last successful write, if none succeeded during the rest of the fault
    broken: float = 0
    steady: float = 0  # the cluster has finished reacting
    restarted: float = 0  # the daemon is about to be restarted
    repaired: float = 0  # the steady phase ends
    recovered: float = 0  # after a fault of writes, the cluster was repaired and its clients have returned
    # Recordings, as `quorumwatch record` writes them.
    watched: str = ""  # of the daemon that saw the fault begin, and was restarted during it
    fresh: str = ""  # of a daemon that started during the fault, without stored state

    def messages(self):
        """The warnings, errors and details of all probe rounds."""
        found = re.findall(
            r"(?m)^(?:warning .*?\btext|reading .*?\bdetail|(?:unanswered|round) .*?\breason)=(\S+)", self.watched
        )
        return sorted({urllib.parse.unquote(text) for text in found})

    def save(self, directory=RECORDINGS):
        file = path(self.column, self.scenario, directory)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(lzma.compress(json.dumps(asdict(self), indent=0).encode()))


def path(column, scenario, directory=RECORDINGS):
    return directory / column / f"{scenario}.json.xz"


def load(column, scenario, directory=RECORDINGS):
    return Cell(**json.loads(lzma.decompress(path(column, scenario, directory).read_bytes())))
