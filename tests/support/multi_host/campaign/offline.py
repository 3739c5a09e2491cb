"""Replays a kept run through the current build, its outbox and the model of Alertmanager."""

import json
import pathlib
import subprocess
import tempfile
from datetime import UTC, datetime

import yaml

from support.multi_host.campaign import archive, grouping
from support.multi_host.campaign.grouping import Json
from support.paths import DAEMON, ROOT


def _requests(directory: pathlib.Path, host: str, daemon: Json) -> list[Json]:
    # The runs of earlier builds set what the defaults provide.
    config = yaml.load((directory / f"{host}.yml").read_bytes(), yaml.CSafeLoader)
    config.pop("causes", None)
    config.get("alerting", {}).pop("group_label", None)
    config.get("rules", {}).pop("overrides", None)
    (directory / f"{host}.yml").write_text(json.dumps(config))
    undelivered = [
        "--undelivered=" + "/".join(datetime.fromtimestamp(at, UTC).isoformat() for at in period)
        for period in daemon["cut_off"] + daemon["frozen"]
    ]
    command = [DAEMON, "replay", f"{host}.rec", f"--config.file={host}.yml", "--output=json", "--sends", *undelivered]
    done = subprocess.run(command, cwd=directory, capture_output=True, text=True, check=False, timeout=600)
    if done.returncode != 0:
        raise RuntimeError(f"cannot replay {directory.name}/{host}.rec: {done.stderr}")
    return [json.loads(line) for line in done.stdout.splitlines()]


def sent_requests(path: pathlib.Path) -> tuple[Json, list[Json]]:
    """Returns the run's record, and what the daemons of this build would have posted to Alertmanager."""
    with tempfile.TemporaryDirectory(prefix=f"qw-{path.name}-") as name:
        directory = pathlib.Path(name)
        archive.extract(path, directory)
        record = json.loads((directory / "run.json").read_bytes())
        daemons = record["daemons"].items()
        return record, [sent for host, daemon in daemons for sent in _requests(directory, host, daemon)]


def replay(path: pathlib.Path) -> tuple[Json, Json]:
    """Returns the run's record, and the same with the notifications that this build would have caused."""
    configuration = yaml.load(pathlib.Path(ROOT, "deploy/alertmanager.yml").read_bytes(), yaml.CSafeLoader)
    record, requests = sent_requests(path)
    return record, record | {"notifications": grouping.notifications(configuration, requests, record["ended"])}
