"""A client's connection to one member, for each system. None starts a process, which would cost too much CPU time."""

import base64
import contextlib
import http.client
import json
import os
import socket
import struct
import subprocess
import threading

from support.lab.qwlab import ask, mongodb, mysql, postgres
from support.lab.qwlab.consul import TOKEN

# How a request or a lab command fails. Any other exception is a defect of the campaign.
FAILURES = (ask.NotReady, OSError, http.client.HTTPException, subprocess.SubprocessError, AssertionError)
_TIMEOUT = 2
# A SQL server keeps the session of an abandoned statement, so impatient clients would use up its connections.
_SQL_TIMEOUT = 6


def _payload():
    """Does not fit in one packet, even if it is compressed."""
    return base64.b64encode(os.urandom(1800)).decode()


class Connection(contextlib.ExitStack):
    def __init__(self, address):
        super().__init__()
        self.address = address
        try:
            self._open()
        except BaseException:
            self.close()
            raise

    def _open(self):
        raise NotImplementedError

    def write(self, number):
        """Returns when the server has acknowledged a record with this number. A database must also serve a read."""
        raise NotImplementedError

    def stored(self):
        """The numbers of all records."""
        raise NotImplementedError

    def consume(self):
        """Acknowledges the next message of a queue and returns its number, or returns None after half a second."""
        raise NotImplementedError


class _Tcp(Connection):
    def _connect(self, port):
        self._socket = self.enter_context(socket.create_connection((self.address, port), _TIMEOUT))
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._replies = self.enter_context(self._socket.makefile("rb"))

    def _read(self, size):
        data = self._replies.read(size)
        if len(data) < size:
            raise ask.NotReady("connection closed")
        return data


class _Http(Connection):
    def _connect(self, port, headers):
        self._server, self._headers = http.client.HTTPConnection(self.address, port, timeout=_TIMEOUT), headers
        self.callback(self._server.close)

    def _request(self, method, path, body=None):
        self._server.request(method, path, body and json.dumps(body), self._headers)
        response = self._server.getresponse()
        text = response.read()
        if response.status != 200:
            raise ask.NotReady(f"HTTP {response.status}: {text[:200]}")
        return json.loads(text)


class Etcd(_Http):
    def _open(self):
        self._connect(2379, {})
        login = self._request("POST", "/v3/auth/authenticate", {"name": "root", "password": "lab"})
        self._headers["Authorization"] = login["token"]

    @staticmethod
    def _key(suffix):
        return base64.b64encode(f"writes/{suffix}".encode()).decode()

    def write(self, number):
        self._request("POST", "/v3/kv/put", {"key": self._key(number), "value": _payload()})
        self._request("POST", "/v3/kv/range", {"key": self._key(number)})

    def stored(self):
        query = {"key": self._key(""), "range_end": self._key("~"), "keys_only": True}
        entries = self._request("POST", "/v3/kv/range", query).get("kvs", [])
        return {int(base64.b64decode(entry["key"]).removeprefix(b"writes/")) for entry in entries}


class Consul(_Http):
    def _open(self):
        self._connect(8500, {"X-Consul-Token": TOKEN})

    def write(self, number):
        self._request("PUT", f"/v1/kv/writes/{number}", _payload())
        self._request("GET", f"/v1/kv/writes/{number}")

    def stored(self):
        return {int(key.removeprefix("writes/")) for key in self._request("GET", "/v1/kv/writes/?keys&consistent")}


class Redis(Connection):
    def _open(self):
        self._server = self.enter_context(ask.Redis(self.address, 6379, timeout=_TIMEOUT))
        self._server.ask("PING")
        self._position = "0"  # First the messages that an earlier connection did not acknowledge.

    def write(self, number):
        self._server.ask("XADD", "jobs", "*", number, _payload())
        self._server.ask("XLEN", "jobs")

    def stored(self):
        return {int(fields[0]) for _, fields in self._server.ask("XRANGE", "jobs", "-", "+")}

    def consume(self):
        command = f"XREADGROUP GROUP workers worker-1 COUNT 1 BLOCK 500 STREAMS jobs {self._position}"
        for _, entries in self._server.ask(*command.split()):
            for entry, fields in entries:
                self._server.ask("XACK", "jobs", "workers", entry)
                return int(fields[0])
        self._position = ">"
        return None


class Postgres(_Tcp):
    def _open(self):
        self._connect(5432)
        self._exchange(b"", struct.pack("!I", 3 << 16) + b"user\0postgres\0\0")
        self._socket.settimeout(_SQL_TIMEOUT)

    def _exchange(self, kind, body):
        self._socket.sendall(kind + struct.pack("!I", len(body) + 4) + body)
        while kind != b"Z":
            kind, size = struct.unpack("!cI", self._read(5))
            body = self._read(size - 4)
            if kind == b"E":
                raise ask.NotReady(body.partition(b"\0M")[2].partition(b"\0")[0].decode())

    def write(self, number):
        statements = f"INSERT INTO writes VALUES ({number}, '{_payload()}'); SELECT FROM writes LIMIT 1"
        self._exchange(b"Q", statements.encode() + b"\0")

    def stored(self):
        return set(map(int, postgres.sql(self.address, "SELECT number FROM writes").split()))


class Mysql(_Tcp):
    """The user `client` has no password, and read_only applies to it."""

    _PROTOCOL_41, _SECURE_CONNECTION, _UTF8 = 0x200, 0x8000, 33

    def _open(self):
        self._connect(3306)
        self._receive()
        header = struct.pack("<IIB23x", self._PROTOCOL_41 | self._SECURE_CONNECTION, 1 << 24, self._UTF8)
        self._send(header + b"client\0\0", sequence=1)
        self._receive()
        self._socket.settimeout(_SQL_TIMEOUT)
        self.callback(self._quit)

    def _send(self, body, sequence=0):
        self._socket.sendall(struct.pack("<I", len(body) | sequence << 24) + body)

    def _receive(self):
        body = self._read(int.from_bytes(self._read(4)[:3], "little"))
        if body.startswith(b"\xff"):
            raise ask.NotReady(body[3:].decode(errors="replace"))

    def _quit(self):
        with contextlib.suppress(OSError):
            self._send(b"\x01")

    def write(self, number):
        for statement in (
            f"INSERT INTO lab.writes VALUES ({number}, '{_payload()}')",
            "SELECT max(number) INTO @newest FROM lab.writes",
        ):
            self._send(b"\x03" + statement.encode())
            self._receive()

    def stored(self):
        return set(map(int, mysql.sql(self.address, "SELECT number FROM lab.writes").split()))


class Zookeeper(_Tcp):
    _CREATE, _GET_CHILDREN, _CLOSE = 1, 8, -11

    def _open(self):
        self._connect(2181)
        self._exchange(struct.pack(">iqiqi16s", 0, 0, 10_000, 0, 16, b""))
        self.callback(self._end_session)

    @staticmethod
    def _sized(data):
        return struct.pack(">i", len(data)) + data

    def _exchange(self, request):
        self._socket.sendall(self._sized(request))
        return self._read(int.from_bytes(self._read(4)))

    def _call(self, operation, body=b""):
        reply = self._exchange(struct.pack(">ii", 1, operation) + body)
        if error := int.from_bytes(reply[12:16], signed=True):
            raise ask.NotReady(f"ZooKeeper error {error}")
        return reply[16:]

    def _end_session(self):
        with contextlib.suppress(*FAILURES):
            self._call(self._CLOSE)

    def write(self, number):
        node = self._sized(f"/{number}".encode()) + self._sized(_payload().encode())
        acl = struct.pack(">ii", 1, 31) + self._sized(b"world") + self._sized(b"anyone")
        self._call(self._CREATE, node + acl + bytes(4))

    def stored(self):
        rest, names = self._call(self._GET_CHILDREN, self._sized(b"/") + b"\0")[4:], []
        while rest:
            end = 4 + int.from_bytes(rest[:4])
            names.append(rest[4:end])
            rest = rest[end:]
        return {int(name) for name in names if name.isdigit()}


class Mongodb(Connection):
    def _open(self):
        self._server = self.enter_context(mongodb.connect(self.address, _TIMEOUT))

    def write(self, number):
        documents = [{"_id": number, "data": _payload()}]
        self._server.run({"insert": "writes", "documents": documents, "writeConcern": {"w": "majority"}}, "lab")
        self._server.run({"find": "writes", "limit": 1}, "lab")

    def stored(self):
        return set(self._server.run({"distinct": "writes", "key": "_id"}, "lab")["values"])


class Nats(_Tcp):
    def _open(self):
        self._connect(4222)
        self._inbox = f"inbox.{os.urandom(8).hex()}"
        self._socket.sendall(f'CONNECT {{"verbose":false,"headers":true}}\r\nSUB {self._inbox} 1\r\n'.encode())

    def _request(self, subject, text):
        """The words of the reply's first line, and its body."""
        self._socket.sendall(f"PUB {subject} {self._inbox} {len(text)}\r\n{text}\r\n".encode())
        for line in self._replies:
            words = line.decode().split()
            if words[0] == "PING":
                self._socket.sendall(b"PONG\r\n")
            elif words[0].endswith("MSG"):
                return words, self._read(int(words[-1]) + 2)
        raise ask.NotReady("connection closed")

    def _call(self, subject, text):
        _, body = self._request(subject, text)
        if not body.startswith(b"{") or b'"error"' in body:
            raise ask.NotReady(body.decode())
        return json.loads(body)

    def write(self, number):
        self._call(f"jobs.{number}", _payload())

    def stored(self):
        state = self._call("$JS.API.STREAM.INFO.jobs", '{"subjects_filter":">"}')["state"]
        return {int(subject.removeprefix("jobs.")) for subject in state.get("subjects", ())}

    def consume(self):
        words, _ = self._request("$JS.API.CONSUMER.MSG.NEXT.jobs.workers", '{"batch":1,"expires":500000000}')
        if not words[3].startswith("$JS.ACK"):
            return None
        self._socket.sendall(f"PUB {words[3]} 4\r\n+ACK\r\n".encode())
        return int(words[1].removeprefix("jobs."))


class Rabbitmq(Connection):
    """Uses AMQP, which a resource alarm blocks, unlike the management API."""

    def _open(self):
        import pika  # Only the runs with RabbitMQ need it.

        self._pika = pika
        self._errors = (pika.exceptions.AMQPError, pika.adapters.utils.connection_workflow.AMQPConnectorException)
        parameters = pika.ConnectionParameters(self.address, heartbeat=0, socket_timeout=_TIMEOUT, stack_timeout=3)
        try:
            self._server = pika.BlockingConnection(parameters)
        except self._errors as error:
            raise ask.NotReady(repr(error)) from error
        self._socket = self._server._impl._transport._sock
        self.callback(self._disconnect)
        with self._deadline():
            self._channel = self._server.channel()
            self._channel.confirm_delivery()
            self._channel.basic_qos(prefetch_count=1)

    def _interrupt(self):
        with contextlib.suppress(OSError):
            self._socket.shutdown(socket.SHUT_RDWR)

    @contextlib.contextmanager
    def _deadline(self):
        """A call of pika has no timeout, and waits for as long as the queue has no leader."""
        timer = threading.Timer(_TIMEOUT, self._interrupt)
        timer.start()
        try:
            yield
        except self._errors as error:
            raise ask.NotReady(repr(error)) from error
        finally:
            timer.cancel()

    def _disconnect(self):
        with contextlib.suppress(*FAILURES), self._deadline():
            self._server.close()

    def write(self, number):
        properties = self._pika.BasicProperties(delivery_mode=2, message_id=str(number))
        with self._deadline():
            self._channel.basic_publish("", "jobs", _payload(), properties, mandatory=True)

    def stored(self):
        """Empties the queue."""
        return set(iter(self.consume, None))

    def consume(self):
        with self._deadline():
            delivery = next(self._channel.consume("jobs", inactivity_timeout=0.5), None)
            if not delivery:
                raise ask.NotReady("the broker has cancelled the consumer")
            method, properties, _ = delivery
            if not method:
                return None
            self._channel.basic_ack(method.delivery_tag)
            return int(properties.message_id)


class Kafka(Connection):
    """The member is only the bootstrap server. Each record goes to every partition."""

    _PARTITIONS = range(3)

    def _open(self):
        import confluent_kafka  # Only the runs with Kafka need it.

        self._kafka, self._producer, self._consumer = confluent_kafka, None, None
        self._settings = {
            "bootstrap.servers": f"{self.address}:9094",
            "topic.metadata.refresh.interval.ms": 5000,
            "reconnect.backoff.max.ms": 1000,
            "log_level": 0,
        }
        socket.create_connection((self.address, 9094), _TIMEOUT).close()

    def _new_consumer(self, settings):
        consumer = self._kafka.Consumer(self._settings | {"auto.offset.reset": "earliest"} | settings)
        self.callback(consumer.close)
        return consumer

    def write(self, number):
        errors = []
        try:
            if self._producer is None:
                self._producer = self._kafka.Producer(self._settings | {"acks": "all", "message.timeout.ms": 3000})
                self._producer.list_topics("orders", timeout=_TIMEOUT)
            for partition in self._PARTITIONS:
                self._producer.produce(
                    "orders", _payload(), str(number), partition, on_delivery=lambda error, _: errors.append(error)
                )
            self._producer.flush(3)
        except self._kafka.KafkaException as error:
            raise ask.NotReady(str(error)) from None
        # Comparing a KafkaError with == leaves an exception pending.
        if sum(error is None for error in errors) < len(self._PARTITIONS):
            raise ask.NotReady(f"not all partitions accepted the record: {errors}")

    def fewest_in_sync(self):
        try:
            topic = self._kafka.Producer(self._settings).list_topics("orders", timeout=_TIMEOUT).topics["orders"]
        except self._kafka.KafkaException as error:
            raise ask.NotReady(str(error)) from None
        return min((len(partition.isrs) for partition in topic.partitions.values()), default=0)

    def stored(self):
        reader = self._new_consumer({"group.id": "audit", "enable.auto.commit": False, "enable.partition.eof": True})
        start = self._kafka.OFFSET_BEGINNING
        reader.assign([self._kafka.TopicPartition("orders", partition, start) for partition in self._PARTITIONS])
        numbers, unfinished = [set() for _ in self._PARTITIONS], set(self._PARTITIONS)
        while unfinished:
            message = reader.poll(10)
            if message is None:
                raise ask.NotReady(f"cannot read the partitions {unfinished}")
            if message.error() is None:
                numbers[message.partition()].add(int(message.key()))
            elif message.error().code() == self._kafka.KafkaError._PARTITION_EOF:
                unfinished.discard(message.partition())
        return set.intersection(*numbers)

    def consume(self):
        if self._consumer is None:
            timeouts = {"session.timeout.ms": 10_000, "socket.timeout.ms": 5000, "auto.commit.interval.ms": 1000}
            self._consumer = self._new_consumer({"group.id": "billing"} | timeouts)
            self._consumer.subscribe(["orders"])
        message = self._consumer.poll(0.5)
        return None if message is None or message.error() is not None else int(message.key())
