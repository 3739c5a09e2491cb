"""An application with job queues of its own, and an exporter for them. It has the interface of the classes in brokers.py."""

import collections
import http.server
import json
import threading
import time


class _Queue:
    def __init__(self):
        self.arrivals, self.consumed, self.consumers = collections.deque(), 0, 0

    def statistics(self):
        oldest = next(iter(self.arrivals.copy()), None)
        return {
            "count": len(self.arrivals),
            "age": 0 if oldest is None else round(time.monotonic() - oldest),
            "consumed": self.consumed,
            "consumers": self.consumers,
        }


class _Consumer:
    def __init__(self, queue):
        self.queue = queue
        queue.consumers += 1

    def take(self):
        if not self.queue.arrivals:
            time.sleep(1)
        return bool(self.queue.arrivals)

    def finish(self):
        self.queue.arrivals.popleft()
        self.queue.consumed += 1

    def close(self):
        self.queue.consumers -= 1


class JobServer(http.server.ThreadingHTTPServer):
    """With `cache_seconds`, the exporter repeats its response for that long, as an exporter of CloudWatch does."""

    def __init__(self, cache_seconds=0):
        super().__init__(("127.0.0.1", 0), _Exporter)
        self.address = f"127.0.0.1:{self.server_port}"
        self.queues, self.cache_seconds, self.cached, self.expiry = {}, cache_seconds, b"", 0
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def declare(self, habit):
        self.queues[habit.name] = _Queue()

    def send(self, queue):
        self.queues[queue].arrivals.append(time.monotonic())

    def consumer(self, habit):
        return _Consumer(self.queues[habit.name])

    def response(self):
        if time.monotonic() >= self.expiry:
            self.cached = json.dumps({name: queue.statistics() for name, queue in self.queues.items()}).encode()
            self.expiry = time.monotonic() + self.cache_seconds
        return self.cached


class _Exporter(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = self.server.response()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass
