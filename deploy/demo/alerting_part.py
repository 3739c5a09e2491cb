"""Alertmanager in the demo: the daemon and Prometheus both evaluate the built-in rules and both send to it; a receiver prints each page."""
import os
import re
import subprocess

import demo

PARTS = """\
alertmanager                            receives and deduplicates alerts from the daemon and Prometheus
pages                                   a webhook receiver; the demo prints each notification"""

PORT, PAGES_PORT = 9093, 9095
# What Prometheus calls the daemon that it scrapes.
INSTANCE = "quorumwatch"


def alertmanager_config(receiver: str) -> str:
    """The shipped configuration, changed to send each alert to `receiver` separately and immediately."""
    with open(os.path.join(demo.ROOT, "deploy", "alertmanager.yml"), encoding="utf-8") as file:
        text = file.read().replace("https://hooks.example", receiver)
    for key, value in (("group_by", '["..."]'), ("group_wait", "0s"), ("group_interval", "1s")):
        text = re.sub(rf"({key}): (\[.*\]|\w+)", rf"\1: {value}", text)
    return text


def start():
    """Before the daemon and Prometheus, which are told where it is."""
    demo.lab("run", "pages", "--", os.path.join(demo.ROOT, "deploy", "demo", "receiver"),
             demo.listen_address("pages", PAGES_PORT))
    pages = demo.endpoint(demo.lab("show"), "pages", PAGES_PORT)
    path = os.path.join(demo.FOLDER, "alertmanager.yml")
    with open(path, "w", encoding="utf-8") as file:
        file.write(alertmanager_config(f"http://{pages}"))
    demo.lab("run", "alertmanager", "--", "prometheus-alertmanager", f"--config.file={path}",
             f"--storage.path={demo.FOLDER}/alertmanager", "--cluster.listen-address=", "--log.level=warn",
             f"--web.listen-address={demo.listen_address('alertmanager', PORT)}")


def address(shown):
    return demo.endpoint(shown, "alertmanager", PORT)


def daemon_config(shown, overrides="{}"):
    """Both must give an alert the same labels, or it would page twice."""
    return f"""\
rules:
  overrides: {overrides}
  interval: 1s
  scrape_labels: {{job: quorumwatch, instance: {INSTANCE}}}
alertmanagers: [{{url: "http://{address(shown)}"}}]
"""


def prometheus_config(shown):
    """Call it after the daemon has started. The rules that it exports have its overrides and its links."""
    exported = os.path.join(demo.FOLDER, "quorumwatch.rules.yml")
    with open(exported, "w", encoding="utf-8") as file:
        subprocess.run([os.path.join(demo.BUILD, "quorumwatch"), "rules", f"--config.file={demo.FOLDER}/quorumwatch.yml"],
                       stdout=file, check=True)
    return f"""\
rule_files: ["{exported}"]
alerting: {{alertmanagers: [{{static_configs: [{{targets: ["{address(shown)}"]}}]}}]}}
"""


class Pages:
    """The pages since it was made, a line each."""

    def __init__(self, shown):
        self.log = shown["nodes"]["pages"]["log"]
        self.read = 0

    def new(self):
        with open(self.log, encoding="utf-8", errors="replace") as file:
            file.seek(self.read)
            text = file.read()
        end = text.rfind("\n") + 1
        self.read += len(text[:end].encode())
        return text[:end].splitlines()
