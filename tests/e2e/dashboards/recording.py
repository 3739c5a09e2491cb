"""The scrapes that `record` has saved, as series for a real Prometheus, and larger installations that are made of copies of them."""

import functools
import json
import lzma
import random
import re
from pathlib import Path

from support import dashboards
from support.prometheus import STALE

PATH = Path(__file__).with_name("recording.json.xz")
SCRAPE_SECONDS = 15
# The time of the first scrape. It is not on a step of the graphs, as a real one rarely is.
START = 1_780_300_807
MAIN_DAEMON = "monitor:10979"
# A little less than the time for which Prometheus uses a sample.
_LOOKBACK_SECONDS = 240


@functools.cache
def _content():
    return json.loads(lzma.decompress(PATH.read_bytes()))


def verdict(moment):
    """The main daemon's response to /api/v1/health at the moment "healthy" or "fault"."""
    return _content()["moments"][moment]["verdict"]


def scrape_of(moment):
    return _content()["moments"][moment]["scrape"]


def time_of(moment):
    return START + SCRAPE_SECONDS * scrape_of(moment)


@functools.cache
def scraped():
    """The labels of each series, and its value in each scrape, or None."""
    found = []
    for instance, series in _content()["series"].items():
        for text, values in series.items():
            labels = {name: json.loads(value) for name, value in re.findall(r'(\w+)=("(?:[^"\\]|\\.)*")', text)}
            labels = {name: value for name, value in labels.items() if value}
            labels |= {"__name__": text.partition("{")[0], "job": "quorumwatch", "instance": instance}
            found.append((labels, [None if value is None else float(value) for value in values]))
    return found


def values_at(moment, metric, **wanted):
    """What the daemons exported at that moment, as pairs of labels and a value."""
    wanted, scrape = {"__name__": metric, **wanted}.items(), scrape_of(moment)
    return [
        (labels, values[scrape])
        for labels, values in scraped()
        if wanted <= labels.items() and values[scrape] is not None
    ]


def samples(values, start=START, every=1, first=0):
    """What Prometheus stores if it takes one scrape in `every`, from the scrape `first` on."""
    points = []
    for number in range(first, len(values), every):
        if values[number] is not None or (points and points[-1][1] != STALE):
            points.append(
                (1000 * (start + SCRAPE_SECONDS * number), STALE if values[number] is None else values[number])
            )
    return points


def installation():
    return [(labels, samples(values)) for labels, values in scraped()]


def _is_shown(labels):
    return labels["__name__"] in _shown_metrics() and labels["instance"] == MAIN_DAEMON


@functools.cache
def _shown_metrics():
    return {"ALERTS", *re.findall(r"quorumwatch_\w+", json.dumps(dashboards.load()))}


def many_targets(count):
    """Copies of four clusters with long names, at two sites. Those of the site us have the faults, and the others are healthy."""
    originals = ("control-plane", "sessions", "orders", "jobs")
    series = [(labels, values) for labels, values in scraped() if _is_shown(labels) and "le" not in labels]
    end = time_of("fault")
    for number in range(count):
        # Both sites use the same names.
        site, moment = (("eu", "healthy"), ("us", "fault"))[number % 2]
        original = originals[number // 2 % len(originals)]
        for labels, values in series:
            if labels.get("target") == original and (value := values[scrape_of(moment)]) is not None:
                copy = {name: re.sub(r"^\d+\.\d+\.", f"10.{number}.", text) for name, text in labels.items()}
                copy |= {
                    "cluster": site,
                    "instance": f"monitor.{site}:10979",
                    "target": f"checkout-{original}-{number // 2:03}",
                }
                yield copy, [(1000 * (end - age), value) for age in (_LOOKBACK_SECONDS, 0)]


def many_groups(count):
    """Kafka with copies of a stalled group and of a healthy one.

    The first 200 groups have an hour of samples, and half of them are stalled, so the graphs show these. The others have
    only the last scrape, because a full hour of all groups would take Prometheus several times as long."""
    end, noise = time_of("fault"), random.Random(1)
    numbers = {"shipping": range(100), "analytics": range(100, count), None: [0]}
    for labels, values in scraped():
        name, value = labels["__name__"], values[scrape_of("fault")]
        if not _is_shown(labels) or labels.get("system") != "kafka" or value is None:
            continue
        # With so many groups, the daemon exports only the statuses that it has seen.
        if name.endswith("_status") and not value:
            continue
        for number in numbers.get(labels.get("consumer_group"), []):
            copy = {"consumer_group": f"order-fulfilment-{number:04}"} if "consumer_group" in labels else {}
            # A graph needs only one sample in each lookback period, but a rate needs more.
            step = SCRAPE_SECONDS if name.endswith("_total") and number % 100 < 20 else _LOOKBACK_SECONDS
            ages, scale = [0], 1
            if number < 200:
                ages = range(3600, -1, -step)
                # Real values have many digits.
                if name.endswith(("_seconds", "_per_second")) and "threshold" not in name:
                    scale = (1 + noise.random()) ** (-1 if "retention" in name else 1)
            yield labels | copy, [(1000 * (end - age), value * scale) for age in ages]
