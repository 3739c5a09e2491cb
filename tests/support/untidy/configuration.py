"""The daemon's configuration. It has only addresses, the names of keys and values, and the declarations of the habits."""

from support.untidy.habits import habits_of

_SELECTED_VALUES = {"jobs": ("count", "consumed", "consumers"), "counts": ("count",), "cached": ("count", "age")}
QUEUE_TARGETS = ("kafka", "rabbitmq", "streams", "lists", "nats", *_SELECTED_VALUES)


def configuration(addresses):
    """`addresses` has the host of each target, with the port for an exporter."""
    targets = {
        "kafka": {"system": "kafka", "bootstrap": [addresses["kafka"] + ":9092"]},
        "rabbitmq": {"system": "rabbitmq", "username": "guest", "password_file": "rabbitmq.password"},
        "streams": {"system": "redis", "streams": [habit.name for habit in habits_of("streams")]},
        "lists": {"system": "redis", "lists": [f"queue:{habit.name}" for habit in habits_of("lists")]},
        "nats": {"system": "nats"},
        "postgres": {"system": "postgres", "username": "monitor"},
    }
    for name, values in _SELECTED_VALUES.items():
        backlog = {value: {"pointer": f"/*/{value}"} for value in values}
        targets[name] = {"system": "application", "path": "/queues", "backlog": backlog}
    for name, target in targets.items():
        target["name"] = name
        if "bootstrap" not in target:
            target["members"] = [addresses[name]]
        prefix = "queue:" if name == "lists" else ""
        declared = [
            {"match": prefix + habit.name} | habit.declaration for habit in habits_of(name) if habit.declaration
        ]
        if declared:
            target["consumers"] = declared
    return {"targets": list(targets.values())}
