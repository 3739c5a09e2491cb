"""Local stand-ins for a webhook, PagerDuty, Slack and a mail server, for the example receivers of deploy/alertmanager.yml."""

import contextlib
import email
import email.policy
import http.server
import json
import socketserver
import threading


class _Http(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.server.received.append(
            (self.path.lstrip("/"), json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
        )
        self.send_response(200)
        self.send_header("Content-Length", "2")
        self.end_headers()
        self.wfile.write(b"ok")

    def log_message(self, *_):
        pass


class _Smtp(socketserver.StreamRequestHandler):
    def handle(self):
        replies = {b"EHLO": b"250-localhost\r\n250 AUTH PLAIN", b"AUTH": b"235 ok", b"QUIT": b"221 bye"}
        self.wfile.write(b"220 localhost\r\n")
        for line in self.rfile:
            if line.startswith(b"DATA"):
                self.wfile.write(b"354 continue\r\n")
                self._read_message()
            self.wfile.write(replies.get(line[:4], b"250 ok") + b"\r\n")

    def _read_message(self):
        lines = []
        for line in self.rfile:
            if line == b".\r\n":
                self.server.received.append(
                    ("email", email.message_from_bytes(b"".join(lines), policy=email.policy.default))
                )
                return
            lines.append(line.removeprefix(b"."))


class _Server(socketserver.ThreadingTCPServer):
    daemon_threads = True
    # Alertmanager sends all groups that are due at the same moment.
    request_queue_size = 1024


class Receivers(contextlib.ExitStack):
    """A context manager. `http` and `smtp` are addresses on loopback."""

    def __init__(self):
        super().__init__()
        self._received = []
        self.http, self.smtp = self._serve(_Http), self._serve(_Smtp)

    def _serve(self, handler):
        server = self.enter_context(_Server(("127.0.0.1", 0), handler))
        server.received = self._received
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.callback(server.shutdown)
        return "{}:{}".format(*server.server_address)

    def messages(self, path):
        """The JSON bodies that were posted to the path, or the messages for "email", oldest first."""
        return [message for to, message in self._received if to == path]
