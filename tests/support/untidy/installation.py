"""Runs the untidy installation on real servers, and monitors it."""

import contextlib
import functools
import glob
import json
import math
import subprocess
from pathlib import Path

from support.daemon import LocalDaemon
from support.labs import lab
from support.lab.qwlab.postgres import sql
from support.paths import DAEMON
from support.untidy import brokers, clients, verdict
from support.untidy.configuration import QUEUE_TARGETS, configuration
from support.untidy.habits import DAEMON_RESTART, END, habits_of
from support.untidy.job_server import JobServer

_SERVERS = {
    "kafka": ("kafka --nodes 1", brokers.Kafka),
    "rabbitmq": ("rabbitmq --members 1", brokers.Rabbitmq),
    "streams": ("redis --replicas 0 --sentinels 0", brokers.RedisStreams),
    "nats": ("nats --members 1", brokers.Nats),
    "postgres": ("postgres --standbys 0 --set wal_level=logical", None),
}


def _start_servers(folder, speed, cleanups):
    """Returns the address of each target, and for those with queues a function that connects to it."""
    addresses, connectors = {}, {}
    cleanups.callback(lab, folder, "down")
    for target, (command, broker) in _SERVERS.items():
        (name,) = lab(folder, "up", *command.split())["started"]
        addresses[target] = lab(folder, "show")["nodes"][name]["address"]
        if broker:
            connectors[target] = functools.partial(broker, addresses[target])
    addresses["lists"] = addresses["streams"]
    connectors["lists"] = functools.partial(brokers.RedisLists, addresses["lists"])
    for target, cache_seconds in (("jobs", 0), ("counts", 0), ("cached", 60 / speed)):
        server = cleanups.enter_context(JobServer(cache_seconds))
        cleanups.callback(server.shutdown)
        addresses[target], connectors[target] = server.address, lambda server=server: server
    return addresses, connectors


def _start_change_capture(folder, address):
    """Two slots capture a table that never changes, while another table is busy."""
    sql(
        address,
        "CREATE TABLE countries (name text PRIMARY KEY)",
        "CREATE TABLE visits (page text)",
        "CREATE PUBLICATION countries FOR TABLE countries",
        "SELECT pg_create_logical_replication_slot(name, 'pgoutput') FROM unnest('{prompt,lazy}'::name[]) name",
    )
    programs = Path(max(glob.glob("/usr/lib/postgresql/*/bin/pg_recvlogical"))).parent
    login = f"host={address} user=postgres dbname=postgres sslmode=disable"
    script = Path(folder, "visits.sql")
    script.write_text("INSERT INTO visits SELECT 'home' FROM generate_series(1, 50) \\watch 1\n", encoding="utf-8")
    lab(folder, "run", "visits", "--", f"{programs}/psql", "-Xq", login, f"--file={script}")
    # Like Debezium without heartbeats, the lazy reader stays connected but rarely confirms a position.
    for slot, confirm_seconds in (("prompt", 10), ("lazy", 25 * 60)):
        options = f"--slot={slot} --start --file={folder}/{slot}.changes --fsync-interval={confirm_seconds}"
        options += " --option=proto_version=1 --option=publication_names=countries"
        lab(folder, "run", slot, "--", f"{programs}/pg_recvlogical", f"--dbname={login}", *options.split())


def _start_clients(folder, speed, connectors, cleanups):
    connections = {target: connectors[target]() for target in QUEUE_TARGETS}
    for target, broker in connections.items():
        for habit in habits_of(target):
            broker.declare(habit)
    timeline, threads = clients.Timeline(Path(folder, "events.jsonl"), speed), []
    cleanups.callback(lambda: [thread.join(5) for thread in threads])
    cleanups.callback(timeline.stopped.set)
    for target, broker in connections.items():
        habits = habits_of(target)
        threads.append(timeline.start_client(f"{target} producer", clients.produce, connectors[target], habits))
        threads += (timeline.start_client(f"{target}/{habit.name}", clients.consume, broker, habit) for habit in habits)
    return timeline


def _monitor(folder, timeline, until, alerts):
    """Runs a daemon until that minute, and updates the list of the alerts that have fired."""
    # Like a service, the daemon has its own session, and so its own share of the CPU.
    daemon = LocalDaemon(Path(folder, "storage"), Path(folder, "quorumwatch.yml"), program=("setsid", DAEMON))
    timeline.note("daemon started", url=daemon.url)
    try:
        while timeline.now() < until:
            timeline.sleep(5)
            assert daemon.process.poll() is None, "the daemon has exited"
            try:
                current = json.loads(daemon.get("/api/v1/alerts"))["data"]["alerts"]
            except OSError as error:
                timeline.note("the daemon did not respond", error=repr(error))
                continue
            _update(alerts, [alert for alert in current if alert["state"] == "firing"], timeline)
    finally:
        timeline.note("daemon stopped", exit_code=daemon.stop())


def _update(alerts, firing, timeline):
    ongoing = [alert for alert in alerts if alert.end == math.inf]
    for alert in ongoing:
        if all(alert.labels != other["labels"] for other in firing):
            alert.end = timeline.now()
            timeline.note("resolved", labels=alert.labels)
    for alert in firing:
        if all(alert["labels"] != other.labels for other in ongoing):
            alerts.append(verdict.Fired(alert["labels"], alert["annotations"].get("description", ""), timeline.now()))
            timeline.note("firing", labels=alert["labels"], description=alerts[-1].description)


def _save_recording(folder):
    with open(Path(folder, "untidy.rec.gz"), "wb") as file:
        subprocess.run([DAEMON, "record", f"--storage.path={folder}/storage", "--since=3h"], stdout=file, check=False)


def run(folder, speed=1):
    """Returns the problems. The recording (untidy.rec.gz) and the log of events (events.jsonl) stay in `folder`.

    A `speed` above 1 only tests the clients, because the daemon's times do not change."""
    Path(folder, "storage").mkdir(parents=True)
    alerts = []
    with contextlib.ExitStack() as cleanups:
        addresses, connectors = _start_servers(f"{folder}/lab", speed, cleanups)
        Path(folder, "rabbitmq.password").write_text("guest", encoding="utf-8")
        Path(folder, "quorumwatch.yml").write_text(json.dumps(configuration(addresses)), encoding="utf-8")
        _start_change_capture(f"{folder}/lab", addresses["postgres"])
        timeline = _start_clients(folder, speed, connectors, cleanups)
        cleanups.callback(_save_recording, folder)
        timeline.sleep_until(0)
        _monitor(folder, timeline, DAEMON_RESTART, alerts)
        timeline.sleep(10)
        _monitor(folder, timeline, END, alerts)
    for name, subjects in verdict.warnings_of_healthy_parts(alerts).items():
        print(f"untidy installation: warning {name} for {', '.join(subjects)}", flush=True)
    false_pages = [f"false page: {page}" for page in verdict.false_pages(alerts)]
    return false_pages + verdict.wrong_pages_of_broken_consumers(alerts)
