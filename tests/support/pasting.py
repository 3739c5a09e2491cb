"""Pastes the blocks of docs/accounts.md and of each system's README.md into servers of the lab. For tests/e2e and tests/integration."""
import glob
import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest

from support import blocks, labs
from support.daemon import LocalDaemon
from support.paths import DAEMON, ROOT
from support.waiting import until

SYSTEM_PAGES = sorted(page for folder in ("systems/*", "network/*", "host") for page in glob.glob(f"probes/{folder}/README.md", root_dir=ROOT))
ALL_BLOCKS = [block for page in ("docs/accounts.md", *SYSTEM_PAGES) for block in blocks.of(os.path.join(ROOT, page), page)]
BLOCKS = {block.info: block.text for block in ALL_BLOCKS}
# A machine of two cores may be busy with eight other tests; an answer is waited for, never assumed.
WITHIN = 30


class Pasting(unittest.TestCase):
    """A folder with passwords, a lab, and what the page says to do with both."""

    def setUp(self):
        self.folder = tempfile.mkdtemp(prefix="qw-accounts-")
        self.addCleanup(shutil.rmtree, self.folder, ignore_errors=True)
        self.variables = {}
        # Where nobody may look: the checkout may be root's alone.
        os.chmod(self.folder, 0o755)
        self.daemon = self.path("quorumwatch")
        shutil.copy(DAEMON, self.daemon)

    # The lab.

    def lab(self, *words, skip=None):
        try:
            return labs.lab(self.path("lab"), *words)
        except labs.Unavailable:
            if not skip or os.environ.get("CI") == "true":
                raise
        print(f"NOT TESTED: {skip}")
        return self.skipTest(skip)

    def up(self, system, *options, skip=None):
        """The nodes by name."""
        self.lab("up", system, *options, skip=skip)
        self.addCleanup(self.lab, "down")
        return self.lab("show")["nodes"]

    # The page.

    def path(self, name):
        return os.path.join(self.folder, name)

    def write(self, name, text):
        with open(self.path(name), "w", encoding="utf-8") as file:
            file.write(text)

    def shell(self, text, prefix=()):
        done = subprocess.run([*prefix, "bash", "-euo", "pipefail", "-c", text], cwd=self.folder, capture_output=True, text=True, check=False,
                              env={**os.environ, **self.variables})
        self.assertEqual(done.returncode, 0, f"{text}\n{done.stdout}{done.stderr}")
        self.assertNotRegex(done.stdout, r"(?m)^(ERR|NOPERM|NOAUTH|WRONGPASS)", text)
        return done.stdout

    def paste(self, name, prefix=()):
        return self.shell(BLOCKS[f"sh {name}"], prefix)

    def configure(self, name, addresses, change=lambda text: text):
        self.write("quorumwatch.yml", "targets:\n" + change(printed(name, addresses)))

    def once(self, prefix=()):
        done = subprocess.run([*prefix, self.daemon, "once", "--output=json", "--config.file=quorumwatch.yml"], cwd=self.folder,
                              capture_output=True, text=True, check=False)
        self.assertNotEqual(done.stdout, "", done.stderr)
        return Round(json.loads(done.stdout), done.stderr)

    def until(self, condition, what, prefix=()):
        """The first round of which this holds."""
        rounds = []
        until(lambda: rounds.append(self.once(prefix)) or condition(rounds[-1]), WITHIN, lambda: f"{what}\n{json.dumps(rounds[-1].all, indent=1)}")
        return rounds[-1]

    def all_answered(self, prefix=()):
        return self.until(lambda one: one.success and not one.reasons, "everybody to answer", prefix)

    def start(self):
        """The daemon with the printed configuration."""
        daemon = LocalDaemon(self.folder, "quorumwatch.yml", program=["env", "-C", self.folder, self.daemon], stores=False)
        self.addCleanup(daemon.stop)
        return daemon

    def until_page(self, daemon, pattern, what):
        until(lambda: re.search(pattern, daemon.get("/metrics")), WITHIN,
              lambda: f"{what}\n" + "\n".join(re.findall(r"(?m)^quorumwatch_kafka_canary.*$", daemon.get("/metrics"))))


class Round:
    """What `quorumwatch once --output=json` says of one target."""

    def __init__(self, parsed, stderr=""):
        self.all = parsed
        self.stderr = stderr
        self.success = parsed["success"]
        self.reasons = "; ".join(f"{one['member']}: {one['reason']}" for one in parsed["facts"]["unanswered"])

    def samples(self, family, **labels):
        return [sample for sample in self.all["samples"] if sample["name"] == "quorumwatch_" + family
                and all(sample["labels"].get(name) == value for name, value in labels.items())]

    def values(self, family, **labels):
        return [sample["value"] for sample in self.samples(family, **labels)]

    def labels(self, family, label):
        return {sample["labels"][label] for sample in self.samples(family)}

    def unanswered(self):
        return {one["member"] for one in self.all["facts"]["unanswered"]}

    def warned(self, words):
        """Whose warnings say this."""
        return {one["member"] for one in self.all["facts"]["warnings"] if words in one["text"]}

    def clocks(self):
        return {clock["member"]: clock["source"] for clock in self.all["facts"]["clocks"]}

    def followed(self):
        return [claim["follows"] for claim in self.all["facts"]["claims"] if claim["claim"] == "not_leader" and claim["follows"]]

    def retentions(self):
        """What the topics are known to keep; a running daemon makes quorumwatch_consumer_retention_seconds of it."""
        return [topic["retention_seconds"] for topic in self.all["facts"]["topics"] if topic["retention_seconds"] is not None]


def commands(text):
    """A block taken apart where a command ends."""
    return re.sub(r"\\\n *", "", text).splitlines()


def printed(name, addresses):
    """The printed lines of a configuration with real addresses: by the printed ones, which must all be given, or a list in their order."""
    rest = iter(addresses)
    # A key can be a printed list, for a lab with fewer servers.
    lists = "".join(re.escape(key) + "|" for key in addresses if "," in key) if isinstance(addresses, dict) else ""
    return re.sub(lists + r"\b10\.0\.\d+\.\d+(?::\d+)?" if isinstance(addresses, dict) else r"\b10\.0\.\d+\.\d+",
                  lambda found: addresses[found[0]] if isinstance(addresses, dict) else next(rest), BLOCKS[f"yaml {name}"])
