#!/usr/bin/env tests/python
"""A target's labels reach its alerts, even if the verdict's gauges have labels with the same names."""

import json
import tempfile
import unittest
from pathlib import Path

from support.conformance import replaying
from support.multi_host import recordings
from support.multi_host.estate import configuration, write_configuration


def labels_of_alerts(labels):
    settings = configuration(recordings.ADDRESS, "monitor")
    settings["targets"] = [target | {"labels": labels} for target in settings["targets"]]
    with tempfile.TemporaryDirectory() as directory:
        config, file = Path(directory, "quorumwatch.yml"), Path(directory, "recording")
        write_configuration(config, settings)
        file.write_bytes(recordings.load("power-loss", "monitor"))
        lines = replaying.replay(f"--config.file={config}", "--output=json", file).splitlines()
    return [json.loads(line)["labels"] for line in lines]


class TargetLabels(unittest.TestCase):
    def test_the_same_alerts_fire_with_the_labels(self):
        own = {"code": "a", "impact": "b", "text": "c", "first_step": "d"}
        plain = labels_of_alerts({})
        self.assertGreater(len(plain), 1)
        self.assertCountEqual(labels_of_alerts(own), [labels | own for labels in plain])


if __name__ == "__main__":
    unittest.main(verbosity=2)
