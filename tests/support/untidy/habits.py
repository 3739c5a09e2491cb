"""What the producers and consumers of the untidy installation do. All times are minutes since the daemon's first start."""

import enum
import math
from collections.abc import Callable
from dataclasses import dataclass, field

CLIENTS_START = -3
# An undeclared consumer is expected to run after one hour.
FAULTS = 62
DAEMON_RESTART = 65
END = 81


class State(enum.Enum):
    WORKING = "takes messages and finishes them"
    BUSY = "holds one message"
    COLLECTING = "takes messages and finishes none"
    SKIPPING = "works on all partitions but one"
    IDLE = "is connected and takes nothing"
    AWAY = "is not connected"


WORKING, BUSY, COLLECTING, SKIPPING, IDLE, AWAY = State


@dataclass(frozen=True)
class Habit:
    """One queue in each of `targets`, with its producer and its consumer. The queue and its group have the habit's name."""

    name: str
    targets: str
    state: Callable[[float], State] = lambda _: WORKING
    messages_per_minute: Callable[[float], float] = lambda _: 20
    seconds_per_message: float = 0.2
    joins_group: bool = True  # Kafka only. Flink and Spark assign partitions themselves.
    prefetch: int = 1  # RabbitMQ only. 0 is unlimited.
    declaration: dict = field(default_factory=dict)  # its entry in `consumers`
    pages_after: tuple[float, float] | None = None  # the earliest and the latest time after FAULTS


def _every(period, length, start=0.0):
    return lambda now: (now - start) % period < length


def _at(*starts, length):
    return lambda now: any(start <= now < start + length for start in starts)


def _during(applies, value, otherwise=WORKING):
    return lambda now: value if applies(now) else otherwise


def _after_fault(state):
    return _during(_at(FAULTS, length=math.inf), state)


def _checkpoints(now):
    """A checkpoint each minute, but two of them take 4 minutes."""
    return WORKING if now % 1 < 0.1 and not _at(30.5, 66.5, length=3)(now) else COLLECTING


def _slowing_sink(now):
    return WORKING if now % (0.25 if now < 56 else 7) < 0.1 else COLLECTING


def _crash_loop(now):
    if now < FAULTS:
        return WORKING
    return BUSY if now % 0.5 < 0.2 else AWAY


# The targets `jobs`, `counts` and `cached` are exporters. See job_server.py.
_BROKERS = "kafka rabbitmq streams nats jobs"
_ALL = _BROKERS + " lists"
_ONE_MESSAGE_IN_20_MINUTES = _during(_every(20, 0.5, start=FAULTS + 0.2), 1, 0)

HEALTHY = (
    Habit("steady", _ALL + " counts cached"),
    Habit("leftover", _BROKERS, _during(_at(CLIENTS_START, length=1), WORKING, AWAY)),
    Habit("connected-batch", _ALL + " cached", _during(_every(7, 1, start=4), WORKING, IDLE)),
    Habit("cron-job", _ALL, _during(_every(7, 1, start=4), WORKING, AWAY)),
    Habit("rare-job", "kafka rabbitmq", _during(_every(20, 2.5, start=17), WORKING, AWAY)),
    Habit(
        "declared-job",
        "kafka rabbitmq lists",
        _during(_every(20, 2.5, start=17), WORKING, AWAY),
        declaration={"consumer_window": "30m"},
    ),
    Habit("long-tasks", _ALL, _during(_at(-1, 20, 40, 63, 72, length=6), BUSY)),
    Habit("checkpoints", "kafka", _checkpoints, joins_group=False),
    Habit("slowing-sink", "kafka", _slowing_sink),
    Habit(
        "reminders",
        "rabbitmq",
        _during(_every(12, 10, start=-2), COLLECTING),
        _during(_every(12, 1, start=-2), 20, 0),
        prefetch=0,
    ),
    Habit(
        "celery",
        "rabbitmq",
        _during(_every(20, 18, start=1), COLLECTING),
        _during(_every(20, 1, start=1), 20, 0),
        prefetch=0,
    ),
    Habit(
        "imports",
        _ALL + " counts cached",
        messages_per_minute=_during(_at(8, 62, length=8), 120, 10),
        seconds_per_message=1,
    ),
    Habit("paused", _ALL, _during(_at(15, 66, length=7), IDLE)),
    Habit("long-pause", "kafka rabbitmq", _during(_at(62, length=18), IDLE), declaration={"consumer_window": "30m"}),
    Habit("deployed", _ALL, _during(_at(12, 34, 64, 74, length=1.5), AWAY)),
    Habit("deployed-late", "kafka rabbitmq", _during(_at(64, 74, length=3), AWAY)),
    # The autoscaler starts a worker 90 s after the first message of a burst.
    Habit("on-demand", _BROKERS, _during(_every(9, 3, start=1.5), WORKING, AWAY), _during(_every(9, 2), 20, 0)),
    Habit("scaled-to-zero", _ALL, _during(_at(63, length=13), AWAY), _during(_at(62, length=12), 0, 20)),
)

BROKEN = (
    Habit("exits", "kafka rabbitmq jobs", _after_fault(AWAY), pages_after=(5, 5)),
    # These servers cannot tell a consumer that has left from one that is busy.
    Habit("vanishes", "streams nats", _after_fault(AWAY), pages_after=(5, 15)),
    Habit("declared-exits", "rabbitmq", _after_fault(AWAY), declaration={"purpose": "work"}, pages_after=(5, 5)),
    Habit("hangs", _BROKERS, _after_fault(BUSY), pages_after=(15, 15)),
    # This exporter shows no consumers, and no progress of an empty queue. Undeclared, the hang would only warn.
    Habit("hangs", "cached", _after_fault(BUSY), declaration={"purpose": "work"}, pages_after=(15, 15)),
    # The times without a member add up.
    Habit("crash-loop", "kafka rabbitmq", _crash_loop, pages_after=(5, 15)),
    Habit("stuck-partition", "kafka", _after_fault(SKIPPING), pages_after=(15, 15)),
    Habit("quiet-hangs", "kafka rabbitmq", _after_fault(BUSY), _ONE_MESSAGE_IN_20_MINUTES, pages_after=(15, 15)),
    Habit("quiet-exits", "kafka rabbitmq", _after_fault(AWAY), _ONE_MESSAGE_IN_20_MINUTES, pages_after=(5, 5)),
    Habit("memberless-job", "kafka", _after_fault(AWAY), joins_group=False, pages_after=(15, 15)),
    Habit("list-worker", "lists", _after_fault(AWAY), pages_after=(15, 15)),
)


def habits_of(target):
    return [habit for habit in HEALTHY + BROKEN if target in habit.targets.split()]
