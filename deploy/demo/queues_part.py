"""The demo's RabbitMQ, NATS, Temporal and Redis stream: each has a queue with a producer and a worker."""

import functools
import os
import pathlib
import subprocess

import demo
import stage

PARTS = """\
rabbitmq-1 nats-1 temporal-1 stream-1   with --queues: four queue systems (stream-1 is Redis), each with a producer and a worker"""
_CLIENT = os.path.join(demo.ROOT, "tests", "support", "lab", "queue-client")
_SYSTEMS = {"rabbitmq": "rabbitmq", "nats": "nats", "temporal": "temporal", "stream": "redis"}
_SETTINGS = {
    "rabbitmq": "username: guest, password_file: rabbitmq.password, ",
    "nats": "",
    "temporal": "task_queues: [jobs], ",
    "stream": "streams: [jobs], ",
}
_REDIS_PORT = 6379
_POISONED = pathlib.Path(demo.FOLDER, "rabbitmq-poison")


def start_stream() -> None:
    host, port = demo.listen_address("stream-1", _REDIS_PORT).split(":")
    stream = demo.lab(
        "run",
        "stream-1",
        "--",
        "redis-server",
        "--bind",
        host,
        "--port",
        port,
        "--protected-mode",
        "no",
        "--save",
        "",
        "--dir",
        demo.FOLDER,
    )
    demo.until(lambda: demo.redis({**stream, "port": port}, "ping") == "PONG", 30, "the Redis stream server")
    _start_clients(demo.lab("show"), "stream")


def start() -> None:
    for system in ("rabbitmq", "nats"):
        demo.lab("up", system, "--members", "1")
    stage.start_if_there("temporal")
    stage.write(os.path.join(demo.FOLDER, "rabbitmq.password"), "guest")
    shown = demo.lab("show")
    for kind in _running(shown):
        _start_clients(shown, kind)
    start_stream()


def _start_clients(shown: stage.Shown, kind: str) -> None:
    stage.must(_client(shown, kind, "declare"))
    demo.lab("run", f"{kind}-worker", "--", *_client(shown, kind, "work"))
    demo.lab("run", f"{kind}-producer", "--", *_client(shown, kind, "feed", "0.2"))


def targets(shown: stage.Shown) -> str:
    """Its lines in the daemon's configuration. The threshold makes a dead worker page after a minute."""
    return "".join(
        f"  - {{system: {_SYSTEMS[kind]}, name: jobs, members: [{_address(shown, kind)}], {_SETTINGS[kind]}"
        "consumer_window: 15s, interval: 3s, timeout: 3s, "
        "consumers: [{topic: jobs, purpose: work, thresholds: {consumer_lag_critical: 30s}}]}\n"
        for kind in _running(shown)
    )


def kill_worker(kind: str, shown: stage.Shown) -> str:
    _address(shown, kind)
    demo.lab("kill", f"{kind}-worker")
    return f"{kind}-worker was killed; its producer keeps running."


def poison(shown: stage.Shown) -> str:
    stage.must(_client(shown, "rabbitmq", "send", "1", "poison"))
    _POISONED.touch()
    return "The RabbitMQ worker keeps rejecting one message, which is redelivered immediately and blocks all others."


def _status(system: str) -> str:
    return f'quorumwatch_consumer_status{{.*system="{system}".* 1$'


# Name: (what it does, the metric to watch, how to break it).
BREAKS = {
    "rabbitmq-poison": ("sends a message that is always rejected (run --queues)", _status("rabbitmq"), poison),
    **{
        f"{kind}-dead-worker": (
            "kills the queue's worker (run --queues)",
            _status(system),
            functools.partial(kill_worker, kind),
        )
        for kind, system in _SYSTEMS.items()
    },
}


def heal(shown: stage.Shown) -> list[str]:
    if not _POISONED.exists():
        return []
    # A message that a worker holds is not purged.
    demo.lab("kill", "rabbitmq-worker")
    subprocess.run(
        [
            "curl",
            "-fsS",
            "-u",
            "guest:guest",
            "-X",
            "DELETE",
            f"http://{_address(shown, 'rabbitmq')}:15672/api/queues/%2F/jobs/contents",
        ],
        check=True,
    )
    demo.lab("start", "rabbitmq-worker")
    _POISONED.unlink()
    return ["the RabbitMQ queue was purged"]


def _running(shown: stage.Shown) -> list[str]:
    return [kind for kind in _SYSTEMS if f"{kind}-1" in shown["nodes"]]


def _address(shown: stage.Shown, kind: str) -> str:
    address = demo.address_of(shown, f"{kind}-1", "--queues")
    return f"{address}:{demo.port(shown, _REDIS_PORT)}" if kind == "stream" else address


def _client(shown: stage.Shown, kind: str, *words: str) -> list[str]:
    return [_CLIENT, _SYSTEMS[kind], _address(shown, kind), "jobs", *words]
