"""Stand-ins for the logins of managed services. Each checks the login, then relays to a real server. For managed_test.py."""

import base64
import selectors
import socket
import socketserver
import struct
import threading
import time

from integration.managed.cloud_identity import REGION, unsecured_jwt


def _read(stream, count):
    data = b""
    while len(data) < count:
        more = stream.recv(count - len(data))
        if not more:
            raise ConnectionError("closed")
        data += more
    return data


def _relay(client, server, from_client=lambda client: client.recv(65536)):
    with selectors.DefaultSelector() as selector:
        selector.register(client, selectors.EVENT_READ)
        selector.register(server, selectors.EVENT_READ)
        while True:
            for source in [client] if client.pending() else [key.fileobj for key, _ in selector.select()]:
                data = from_client(client) if source is client else server.recv(65536)
                if not data:
                    return
                (server if source is client else client).sendall(data)


class Gateway(socketserver.ThreadingTCPServer):
    """`passwords` are all that clients sent, and `accepted` the key IDs of valid ones. `denies` rejects valid ones too."""

    daemon_threads = allow_reuse_address = True

    def __init__(self, identity, tls, backend, port=0):
        super().__init__(("127.0.0.1", port), None)
        self.identity, self.tls, self.backend = identity, tls, backend
        self.address = f"localhost:{self.server_address[1]}"
        self.passwords, self.accepted = [], []
        self.denies = False
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, request, _address):
        request.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        try:
            with socket.create_connection(("127.0.0.1", self.backend)) as server:
                self.serve(request, server)
        except OSError:
            pass  # One side closed the connection.

    def close(self):
        self.shutdown()
        self.server_close()

    def check(self, password, service, host, expected):
        self.passwords.append(password)
        key_id = self.identity.signer_of(password, service, host, expected)
        if key_id and not self.denies:
            self.accepted.append(key_id)
            return key_id
        return None


def _echo(password):
    """A rejection repeats the end of the token, so that the tests can check that it is masked."""
    return f"denied ({password[-120:]})".encode()


class RdsPostgres(Gateway):
    def serve(self, plain, server):
        _read(plain, 8)  # SSLRequest
        plain.sendall(b"S")
        with self.tls.wrap_socket(plain, server_side=True) as client:
            startup = _read(client, 4)
            startup += _read(client, int.from_bytes(startup) - 4)
            words = startup[8:].decode().split("\0")
            client.sendall(b"R" + struct.pack(">II", 8, 3))  # AuthenticationCleartextPassword
            password = _read(client, int.from_bytes(_read(client, 5)[1:]) - 4)[:-1].decode()
            if self.check(
                password, "rds-db", self.address, {"Action": "connect", "DBUser": words[words.index("user") + 1]}
            ):
                server.sendall(startup)
                _relay(client, server)
            else:
                error = b"SFATAL\0VFATAL\0C28000\0MPAM authentication " + _echo(password) + b"\0\0"
                client.sendall(b"E" + struct.pack(">I", len(error) + 4) + error)


class RdsMysql(Gateway):
    """Requests mysql_clear_password, also from a client without TLS. The server behind it checks no passwords."""

    CLIENT_SSL = 0x800
    offers_tls = True

    @staticmethod
    def receive(stream):
        head = _read(stream, 4)
        return head[3], bytearray(_read(stream, int.from_bytes(head[:3], "little")))

    @staticmethod
    def send(stream, number, payload):
        stream.sendall(len(payload).to_bytes(3, "little") + bytes([number]) + payload)

    def serve(self, client, server):
        _, greeting = self.receive(server)
        if self.offers_tls:
            greeting[greeting.index(0, 1) + 15] |= self.CLIENT_SSL >> 8
        self.send(client, 0, greeting)
        number, response = self.receive(client)
        if response[1] & self.CLIENT_SSL >> 8:
            client = self.tls.wrap_socket(client, server_side=True)
        with client:
            if response[1] & self.CLIENT_SSL >> 8:
                number, response = self.receive(client)
                response[1] &= ~(self.CLIENT_SSL >> 8)
            self.send(client, number + 1, b"\xfemysql_clear_password\0")
            number, password = self.receive(client)
            password = password.rstrip(b"\0").decode()
            if self.check(
                password,
                "rds-db",
                self.address,
                {"Action": "connect", "DBUser": response[32 : response.index(0, 32)].decode()},
            ):
                self.send(server, 1, response)
                self.send(client, number + 1, self.receive(server)[1])
                _relay(client, server)
            else:
                self.send(client, number + 1, b"\xff" + struct.pack("<H", 1045) + b"#28000Access " + _echo(password))


class ElastiCache(Gateway):
    def serve(self, plain, server):
        with self.tls.wrap_socket(plain, server_side=True) as client:

            def line():
                text = b""
                while not text.endswith(b"\r\n"):
                    text += _read(client, 1)
                return text

            _, user, password = (_read(client, int(line()[1:]) + 2)[:-2].decode() for _ in range(int(line()[1:])))
            valid = self.check(password, "elasticache", "sessions", {"Action": "connect", "User": user})
            client.sendall(b"+OK\r\n" if valid else b"-WRONGPASS " + _echo(password) + b"\r\n")
            _relay(client, server)


class KafkaGateway(Gateway):
    """Adds TLS to a listener, and records each SaslAuthenticate. The real broker validates the token."""

    SASL_AUTHENTICATE = 36
    rejected_client = last_rejection = None

    def __init__(self, *arguments):
        self.logins = []  # (client ID, how many logins the connection had before, extensions)
        super().__init__(*arguments)

    def translate(self, token):
        return token

    def serve(self, plain, server):
        earlier = 0

        def request(client):
            nonlocal earlier
            frame = _read(client, int.from_bytes(_read(client, 4)))
            api, version, _, id_length = struct.unpack_from(">hhih", frame)
            # After a rejection, librdkafka sends an acknowledgement without a token.
            if api == self.SASL_AUTHENTICATE and b"n,,\x01" in frame:
                flexible = version >= 2
                message = frame[frame.index(b"n,,\x01") : len(frame) - flexible].decode()
                fields = dict(field.split("=", 1) for field in message.split("\x01")[1:-2])
                token = fields.pop("auth").removeprefix("Bearer ")
                client_id = frame[10 : 10 + id_length].decode()
                self.logins.append((client_id, earlier, fields))
                earlier += 1
                if client_id == self.rejected_client:
                    self.last_rejection = time.monotonic()
                data = message.replace(
                    token, unsecured_jwt("expired", -60) if client_id == self.rejected_client else self.translate(token)
                ).encode()
                size = len(data) + 1  # as a varint of two bytes: every message here has 128 to 16,382 bytes
                body = (
                    bytes([0, size & 0x7F | 0x80, size >> 7]) + data + b"\0"
                    if flexible
                    else struct.pack(">i", len(data)) + data
                )
                frame = frame[: 10 + id_length] + body
            return struct.pack(">i", len(frame)) + frame

        with self.tls.wrap_socket(plain, server_side=True) as client:
            _relay(client, server, request)


class Msk(KafkaGateway):
    """Each set of keys is another principal, as with EKS Pod Identity, so the broker rejects re-authentication with new keys."""

    def translate(self, token):
        self.identity.confidential.append(token)
        url, _, agent = base64.urlsafe_b64decode(token + "==").decode().partition("&User-Agent=")
        key_id = agent and self.check(
            url.removeprefix("https://"),
            "kafka-cluster",
            f"kafka.{REGION}.amazonaws.com",
            {"Action": "kafka-cluster:Connect"},
        )
        return (
            unsecured_jwt(f"session-{list(self.identity.keys).index(key_id)}", 20)
            if key_id
            else unsecured_jwt("expired", -60)
        )
