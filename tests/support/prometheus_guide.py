"""An existing Alertmanager installation to which docs/production.md is applied as printed, with local addresses."""

import contextlib
import json
import shutil
import tempfile
import urllib.request
from pathlib import Path

import yaml

from support import blocks
from support.measured import Program
from support.paths import ROOT
from support.ports import free_port
from support.receivers import Receivers
from support.waiting import PATIENCE, until

GUIDE = f"{ROOT}/docs/production.md"


def printed(name, page=GUIDE):
    (block,) = (block for block in blocks.of(page) if block.info == f"yaml {name}")
    return block.text


def daemon_settings(prometheus=None):
    """The guide's settings without its targets. With the address of a Prometheus, the daemon is in shadow mode."""
    config = yaml.safe_load(printed("quorumwatch.yml"))
    del config["targets"]
    if prometheus:
        config |= yaml.safe_load(printed("shadow.yml").replace("prometheus-1.example:9090", prometheus))
    return config


def get_json(url):
    with urllib.request.urlopen(url, timeout=PATIENCE) as reply:
        return json.load(reply)


class Alertmanagers(contextlib.ExitStack):
    """The receivers `pager` and `tickets` use the shipped template, and the team's pager has Alertmanager's default texts."""

    def __init__(self):
        super().__init__()
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="qw-guide-")))
        self.receivers = self.enter_context(Receivers())
        self.urls = []

    def run(self, name, *command):
        program = Program(command, self.folder / f"{name}.log")
        self.callback(program.stop)
        return program

    def start(self, count, listen=None):
        hooks = f"http://{self.receivers.http}"
        config = yaml.safe_load(printed("alertmanager.yml").replace("https://hooks.example", hooks))
        config["global"] = {"pagerduty_url": f"{hooks}/pagerduty"}
        config["route"] |= {"group_wait": "2s", "group_interval": "1m"}
        shortened = yaml.safe_load(
            printed("templates.yml", f"{ROOT}/docs/alerting.md").replace("https://hooks.example", hooks)
        )
        receivers = {receiver["name"]: receiver for receiver in config["receivers"] + shortened["receivers"]}
        receivers["payments-pager"]["pagerduty_configs"][0]["url"] = f"{hooks}/payments-pager"
        config |= {"templates": shortened["templates"], "receivers": list(receivers.values())}
        (self.folder / "alertmanager.yml").write_text(json.dumps(config))
        shutil.copy(Path(ROOT, "deploy/quorumwatch.tmpl"), self.folder)
        peers = [f"127.0.0.1:{free_port()}" for _ in range(count)] if count > 1 else []
        for number, own in enumerate(peers or [""]):
            address = listen or f"127.0.0.1:{free_port()}"
            self.urls.append(f"http://{address}")
            self.run(
                f"alertmanager-{number}",
                "prometheus-alertmanager",
                f"--config.file={self.folder}/alertmanager.yml",
                f"--storage.path={self.folder}/alertmanager-{number}",
                f"--web.listen-address={address}",
                f"--cluster.listen-address={own}",
                *(f"--cluster.peer={peer}" for peer in peers),
            )

        def is_ready(url):
            cluster = get_json(f"{url}/api/v2/status")["cluster"]
            return not peers or (cluster["status"] == "ready" and len(cluster["peers"]) == count)

        until(lambda: all(map(is_ready, self.urls)), PATIENCE, "Alertmanager", pause=0.5, ignoring=OSError)

    def pages(self, title=""):
        """The PagerDuty events with these words in their title."""
        return [event for event in self.receivers.messages("pagerduty") if title in event["payload"]["summary"]]

    def tickets(self, title=""):
        attachments = (message["attachments"][0] for message in self.receivers.messages("slack"))
        return [attachment for attachment in attachments if title in attachment["title"]]
