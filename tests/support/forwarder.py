"""Makes a server of the lab reachable on [::1], because the lab's network has only IPv4."""

import contextlib
import select
import socket
import socketserver
import ssl
import threading


class Forwarder(socketserver.ThreadingTCPServer):
    """Forwards each connection to `server`, a (host, port) pair. With an SSL context, it also terminates TLS."""

    address_family = socket.AF_INET6
    daemon_threads = True

    def __init__(self, server, context=None):
        super().__init__(("::1", 0), socketserver.BaseRequestHandler)
        self.server, self.context = server, context
        self.address = f"[::1]:{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, args=(0.1,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def finish_request(self, request, _client_address):
        with contextlib.suppress(OSError), socket.create_connection(self.server, 10) as upstream:
            with self.context.wrap_socket(request, server_side=True) if self.context else request as client:
                _copy_both_ways(client, upstream)


def _copy_both_ways(client, upstream):
    while True:
        for source in select.select([client, upstream], [], [])[0]:
            # More than a TLS record, so that nothing stays in the SSL buffer where select() cannot see it.
            data = source.recv(1 << 16)
            if not data:
                if isinstance(client, ssl.SSLSocket):
                    client.unwrap()
                return
            (upstream if source is client else client).sendall(data)
