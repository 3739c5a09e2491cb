"""Draws dashboards in Chromium with Grafana's libraries. The browser's side is in tests/e2e/dashboards/viewer."""

import contextlib
import http.client
import http.server
import json
import mimetypes
import os
import subprocess
import tempfile
import threading
import urllib.parse
from pathlib import Path

from support import browser, dashboards, panel_display
from support.paths import ROOT

SOURCE = Path(ROOT, "tests/e2e/dashboards/viewer")
# Grafana's own typeface, from the Debian package fonts-inter. Another one would change which names fit.
FONTS = Path("/usr/share/fonts/opentype/inter")
SCREEN = (1600, 900)
DRAWING_SECONDS = 300
# Animations would take most of the CPU time, and a table below the first screen would stay blank.
_PAGE = b"""<!doctype html><meta charset="utf-8"><link rel="stylesheet" href="/main.css">
<style>body { margin: 0 } * { animation: none !important; transition: none !important; content-visibility: visible !important }</style>
<div id="root"></div><script src="/main.js"></script>"""


def install():
    """Returns the directory of the libraries, or raises panel_display.Unavailable."""
    if not browser.program() or not FONTS.is_dir():
        raise panel_display.Unavailable("Chromium or the font Inter is missing; tests/packages installs them")
    return Path(panel_display.install(SOURCE))


class Drawing:
    """What a dashboard displays. An item has a name, a text, a colour and links. The items of a table are its rows, by column."""

    def __init__(self, result):
        assert result and "error" not in result, result or "the dashboard was not drawn in time"
        self.panels, self.marks, self.clipped = result["panels"], result["marks"], result["clipped"]
        self.bytes, self.height = result["bytes"], result["height"]

    def items(self, title, kind=None):
        (panel,) = (one for one in self.panels if one["title"] == title and kind in (None, one["type"]))
        return panel["items"]


class Viewer:
    """A browser, and a server that gives it the libraries and forwards its queries to Prometheus."""

    def __init__(self):
        self._modules = install()
        self._folder = tempfile.TemporaryDirectory(prefix="qw-viewer-")
        self._prometheus = None
        self._boards = dashboards.load()
        environment = {**os.environ, "NODE_PATH": str(self._modules)}
        subprocess.run(["node", SOURCE / "bundle.js", self._folder.name], env=environment, check=True)
        respond = self._respond

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                status, content_type, body = respond(self.path)
                self.send_response(status)
                self.send_header("Content-Type", content_type)
                # The browser cancels its request for an icon that it no longer shows.
                with contextlib.suppress(ConnectionError):
                    self.end_headers()
                    self.wfile.write(body)

            def log_message(self, *_):
                pass

        self._server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self._server.serve_forever, daemon=True).start()
        self.browser = browser.Browser(*SCREEN, dark=True, patience=DRAWING_SECONDS)
        self.browser.open(f"http://127.0.0.1:{self._server.server_port}/")

    def close(self):
        self.browser.close()
        self._server.shutdown()
        self._server.server_close()
        self._folder.cleanup()

    def draw(self, prometheus, url, all_rows=False):
        """`url` is as in Grafana, such as /d/quorumwatch-overview?from=0&to=60000&var-target=main."""
        self._prometheus = prometheus
        parts = urllib.parse.urlsplit(url)
        board = self._boards[parts.path.removeprefix("/d/quorumwatch-")]
        self.browser.run(f"draw(...{json.dumps([board, parts.query, all_rows])})")
        return Drawing(self.browser.wait_for("window.drawn", DRAWING_SECONDS))

    def screenshot(self, path):
        """Resizes the window itself, because a capture beyond the window can make the panels shrink."""
        height = self.browser.run("document.getElementById('board').offsetHeight")
        metrics = {"width": SCREEN[0], "height": height, "deviceScaleFactor": 1, "mobile": False}
        self.browser.call("Emulation.setDeviceMetricsOverride", **metrics)
        self.browser.screenshot(path)

    def _respond(self, path):
        if path.startswith("/api/v1/"):
            connection = http.client.HTTPConnection("127.0.0.1", self._prometheus.port, timeout=DRAWING_SECONDS)
            try:
                connection.request("GET", path)
                response = connection.getresponse()
                return response.status, "application/json", response.read()
            finally:
                connection.close()
        if path == "/":
            return 200, "text/html", _PAGE
        if path.startswith("/public/fonts/inter/"):
            file = FONTS / Path(path).with_suffix(".otf").name
        elif path.startswith("/public/build/"):
            file = self._modules / "@grafana/ui/dist/public" / path.removeprefix("/public/build/")
        else:
            file = Path(self._folder.name, Path(path).name)
        if not file.is_file():
            return 404, "text/plain", b""
        return 200, mimetypes.guess_type(file)[0] or "application/octet-stream", file.read_bytes()
