"""The systems that `up` can start: the modules that define up(). They are imported on demand, so that the other verbs start quickly."""

import importlib
import os
import types


def _defines_up(path: str) -> bool:
    with open(path, encoding="utf-8") as file:
        return "\ndef up(" in file.read()


NAMES = sorted(
    entry.name.removesuffix(".py").replace("_", "-")
    for entry in os.scandir(os.path.dirname(__file__))
    if entry.name.endswith(".py") and _defines_up(entry.path)
)


def module(name: str) -> types.ModuleType:
    return importlib.import_module("." + name.replace("-", "_"), __package__)
