"""Receives the notifications of an Alertmanager with the shipped configuration."""

import http.server
import json
import pathlib
import threading
import time

import yaml

from support.paths import ROOT


class Pager:
    """`notifications` are the webhook's bodies. `messages` are the same notifications as the shipped template renders them for Slack."""

    def __init__(self, address):
        self.notifications, self.messages = [], []
        received = {"webhook": self.notifications, "slack": self.messages}

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                _, kind, receiver = self.path.split("/")
                if receiver != "dead-mans-switch":
                    received[kind].append(body | {"at": time.time(), "receiver": receiver})
                self.send_response(200)
                self.send_header("Content-Length", "2")
                self.end_headers()
                self.wfile.write(b"ok")

            def log_message(self, *_):
                pass

        self._server = http.server.ThreadingHTTPServer((address, 0), Handler)
        threading.Thread(target=self._server.serve_forever, daemon=True).start()

    def has_open_page(self):
        latest = {(body["receiver"], body["groupKey"]): body for body in list(self.notifications)}
        return any(body["status"] == "firing" and body["receiver"] == "pager" for body in latest.values())

    def write_configuration(self, path):
        """Only the addresses of the receivers differ from the shipped file."""
        shipped = yaml.safe_load(pathlib.Path(ROOT, "deploy/alertmanager.yml").read_text())
        url = "http://{}:{}".format(*self._server.server_address)
        slack = next(receiver for receiver in shipped["receivers"] if receiver["name"] == "slack")["slack_configs"][0]
        del slack["api_url_file"]
        receivers = [
            {
                "name": receiver["name"],
                "webhook_configs": [{"url": f"{url}/webhook/{receiver['name']}"}],
                "slack_configs": [slack | {"api_url": f"{url}/slack/{receiver['name']}"}],
            }
            for receiver in shipped["receivers"]
            if "webhook_configs" in receiver
        ]
        path.write_text(
            json.dumps(shipped | {"templates": [f"{ROOT}/deploy/quorumwatch.tmpl"], "receivers": receivers})
        )
