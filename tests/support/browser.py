"""A headless Chromium, spoken to over pipes (the DevTools protocol), for tests that look at the status page."""
import base64
import collections
import json
import math
import os
import select
import shutil
import struct
import subprocess
import tempfile
import time
import zlib

PROGRAMS = ("chromium-headless-shell", "chromium")
# Chromium aborts its requests whenever an address of this machine changes, as when another test starts a lab.
_NETWORK_CHANGED = "net::ERR_NETWORK_CHANGED"
PATIENCE = 20


def program():
    """The browser's path; nothing where none is installed."""
    return next((path for path in map(shutil.which, PROGRAMS) if path), None)


def shrink(path):
    """Rewrites a screenshot with a palette of 256 colours, which takes about a third of the space."""
    width, rows = read_png(path)
    counts = collections.Counter(pixel for row in rows for pixel in row)
    palette = choose_palette(counts)
    index = {colour: min(range(len(palette)), key=lambda i, colour=colour: math.dist(colour, palette[i])) for colour in counts}
    pixels = b"".join(b"\0" + bytes(index[pixel] for pixel in row) for row in rows)
    chunks = ((b"IHDR", struct.pack(">IIBBBBB", width, len(rows), 8, 3, 0, 0, 0)), (b"PLTE", b"".join(map(bytes, palette))),
              (b"IDAT", zlib.compress(pixels, 9)), (b"IEND", b""))
    with open(path, "wb") as file:
        file.write(b"\x89PNG\r\n\x1a\n")
        for kind, body in chunks:
            file.write(struct.pack(">I", len(body)) + kind + body + struct.pack(">I", zlib.crc32(kind + body)))


def choose_palette(counts):
    """The most common colours. Rare ones, at the edges of letters, are skipped if the palette has a similar one."""
    palette = []
    for colour, count in counts.most_common():
        if len(palette) < 256 and (count > 2000 or all(math.dist(colour, other) > 10 for other in palette)):
            palette.append(colour)
    return palette


def read_png(path):
    """The width, and rows of (red, green, blue), of an 8-bit RGB or RGBA image."""
    with open(path, "rb") as file:
        data = file.read()
    width, height, _, colour_type = struct.unpack_from(">IIBB", data, 16)
    packed, at = b"", 8
    while at < len(data):
        size, kind = struct.unpack_from(">I4s", data, at)
        packed += data[at + 8:at + 8 + size] if kind == b"IDAT" else b""
        at += size + 12
    filtered, step = zlib.decompress(packed), {2: 3, 6: 4}[colour_type]
    length = 1 + width * step
    rows, above = [], bytes(length - 1)
    for start in range(0, height * length, length):
        above = unfilter(filtered[start], bytearray(filtered[start + 1:start + length]), above, step)
        rows.append(list(zip(above[0::step], above[1::step], above[2::step], strict=True)))
    return width, rows


def unfilter(method, row, above, step):
    for i, up in enumerate(above):
        left, corner = (row[i - step], above[i - step]) if i >= step else (0, 0)
        if method == 4:
            predicted = min(left, up, corner, key=lambda value, estimate=left + up - corner: abs(estimate - value))
        else:
            predicted = (0, left, up, (left + up) // 2)[method]
        row[i] = (row[i] + predicted) % 256
    return row


class Browser:
    """One browser with one page. Everything that the page complains about is in `complaints`."""

    def __init__(self, width=1280, height=900, dark=False, script=True, patience=PATIENCE):
        self.patience = patience
        self.profile = tempfile.mkdtemp(prefix="qw-browser-")
        read_end, browser_writes = os.pipe()
        browser_reads, write_end = os.pipe()
        # Root has no sandbox to give; nothing but our own page is loaded.
        options = ["--no-sandbox", "--headless", "--remote-debugging-pipe", "--disable-gpu", "--hide-scrollbars",
                   "--no-first-run", "--disable-dev-shm-usage", f"--user-data-dir={self.profile}", "about:blank"]
        self.process = subprocess.Popen(
            ["bash", "-c", f'exec "$0" "$@" 3<&{browser_reads} 4>&{browser_writes}', program(), *options],
            pass_fds=(browser_reads, browser_writes), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        os.close(browser_reads)
        os.close(browser_writes)
        self.input, self.output = read_end, write_end
        self.rest, self.number, self.session = b"", 0, None
        self.complaints, self.events = [], []
        target = self.call("Target.createTarget", url="about:blank")["targetId"]
        self.session = self.call("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]
        for domain in ("Page", "Runtime", "Log", "Network"):
            self.call(f"{domain}.enable")
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height,
                  deviceScaleFactor=1 if width > 600 else 2, mobile=width <= 600)
        self.set_scheme("dark" if dark else "light")
        if not script:
            self.call("Emulation.setScriptExecutionDisabled", value=True)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        self.process.kill()
        self.process.wait()
        for descriptor in (self.input, self.output):
            os.close(descriptor)
        shutil.rmtree(self.profile, ignore_errors=True)

    def set_scheme(self, scheme):
        self.call("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme}])

    def call(self, method, **parameters):
        self.number += 1
        message = {"id": self.number, "method": method, "params": parameters}
        if self.session:
            message["sessionId"] = self.session
        os.write(self.output, json.dumps(message).encode() + b"\0")
        deadline = time.monotonic() + self.patience
        while True:
            reply = self.receive(deadline)
            if reply is None:
                raise TimeoutError(f"{method}: no answer from the browser")
            if reply.get("id") == message["id"]:
                if "error" in reply:
                    raise RuntimeError(f"{method}: {reply['error']}")
                return reply["result"]

    def receive(self, deadline):
        """The next message, or nothing by then; what the page complains about is noted."""
        while b"\0" not in self.rest:
            ready, _, _ = select.select([self.input], [], [], max(0, deadline - time.monotonic()))
            if not ready:
                return None
            more = os.read(self.input, 1 << 16)
            if not more:
                raise RuntimeError("the browser has gone")
            self.rest += more
        text, self.rest = self.rest.split(b"\0", 1)
        message = json.loads(text)
        self.note(message)
        return message

    def note(self, message):
        method, parameters = message.get("method"), message.get("params", {})
        if method == "Log.entryAdded":
            entry = parameters["entry"]
            if _NETWORK_CHANGED in entry["text"]:
                self.events.append(_NETWORK_CHANGED)
            elif entry["level"] in ("error", "warning"):
                self.complaints.append(f"{entry['source']}: {entry['text']}")
        elif method == "Runtime.exceptionThrown":
            self.complaints.append(json.dumps(parameters["exceptionDetails"])[:500])
        elif method == "Runtime.consoleAPICalled" and parameters["type"] in ("error", "warning", "assert"):
            self.complaints.append(json.dumps(parameters["args"])[:500])
        if method:
            self.events.append(method)

    def open(self, url):
        deadline = time.monotonic() + 3 * self.patience
        while time.monotonic() < deadline:
            self.events.clear()
            error = self.call("Page.navigate", url=url).get("errorText")
            if error == _NETWORK_CHANGED:
                continue
            if error:
                raise RuntimeError(f"{url}: {error}")
            while "Page.loadEventFired" not in self.events and self.receive(deadline) is not None:
                pass
            # A page whose script was aborted loads, but is never updated.
            if "Page.loadEventFired" in self.events and _NETWORK_CHANGED not in self.events:
                return
        raise TimeoutError(f"{url}: not loaded")

    def run(self, expression):
        """The value of a script expression in the page."""
        result = self.call("Runtime.evaluate", expression=expression, returnByValue=True, awaitPromise=True)
        if "exceptionDetails" in result:
            raise RuntimeError(json.dumps(result["exceptionDetails"])[:500])
        return result["result"].get("value")

    def text(self, selector="body"):
        return self.run(f"document.querySelector({json.dumps(selector)})?.innerText ?? ''")

    def wait_for(self, expression, patience=PATIENCE):
        """The first value of the expression that is true, looked at ten times a second."""
        deadline = time.monotonic() + patience
        while True:
            value = self.run(expression)
            if value or time.monotonic() > deadline:
                return value
            time.sleep(0.1)

    def screenshot(self, path, whole=False, down_to=None, tallest=6000):
        """What is seen without scrolling, the whole page, or all down to the end of one element."""
        options = {"format": "png"}
        if down_to:
            bottom = self.run(f"document.querySelector({json.dumps(down_to)}).getBoundingClientRect().bottom + scrollY")
            width = self.run("document.documentElement.clientWidth")
            options |= {"captureBeyondViewport": True,
                        "clip": {"x": 0, "y": 0, "width": width, "height": bottom + 8, "scale": 1}}
        if whole:
            size = self.call("Page.getLayoutMetrics")["cssContentSize"]
            options |= {"captureBeyondViewport": True,
                        "clip": {"x": 0, "y": 0, "width": size["width"], "height": min(size["height"], tallest), "scale": 1}}
        with open(path, "wb") as file:
            file.write(base64.b64decode(self.call("Page.captureScreenshot", **options)["data"]))
