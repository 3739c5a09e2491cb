"""Stands in for the receivers of the shipped Alertmanager configuration."""

import http.server
import json
import re
import threading
from pathlib import Path

from support.paths import ROOT
from support.waiting import PATIENCE, until


class _Webhook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.received += [(self.path.lstrip("/"), alert["status"], alert["labels"]) for alert in body["alerts"]]
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


class Pager(http.server.ThreadingHTTPServer):
    """A context manager. `received` has the receiver, the status and the labels of each alert of each notification."""

    def __init__(self, address="127.0.0.1", patience=PATIENCE):
        super().__init__((address, 0), _Webhook)
        self.received, self._patience = [], patience
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def routes(self):
        """deploy/alertmanager.yml with every webhook pointing here, and without the delays for grouping."""
        text = Path(ROOT, "deploy/alertmanager.yml").read_text(encoding="utf-8")
        text = text.replace("[quorumwatch.tmpl]", json.dumps([f"{ROOT}/deploy/quorumwatch.tmpl"]))
        text = text.replace("https://hooks.example", "http://{}:{}".format(*self.server_address))
        text = re.sub(r"group_wait: \w+", "group_wait: 0s", text)
        return re.sub(r"group_interval: \w+", "group_interval: 1s", text)

    def alerts(self, receiver, status="firing", **labels):
        """The labels of the alerts that the receiver has got with this status and these labels."""
        return [
            got
            for to, state, got in self.received
            if (to, state) == (receiver, status) and labels.items() <= got.items()
        ]

    def notified(self, receiver, status="firing", **labels):
        until(
            lambda: self.alerts(receiver, status, **labels),
            self._patience,
            lambda: f"{receiver} did not get {status} {labels}: {self.received}",
        )
