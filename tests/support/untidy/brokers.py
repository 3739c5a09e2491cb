"""Clients of the real servers, with one interface.

A broker has declare(habit), send(queue) and consumer(habit). A consumer has take(), which waits up to a second for a message and
returns whether it got one, finish(), which acknowledges all messages that it has taken, and close()."""

import collections
import json
import socket
import time
import uuid

import confluent_kafka
import pika
from confluent_kafka.admin import AdminClient, NewTopic

from support.lab.qwlab import ask

_PARTITIONS = 3
_TIMEOUT_SECONDS = 60


class Kafka:
    def __init__(self, address):
        self.settings = {"bootstrap.servers": f"{address}:9092", "log_level": 3}
        self.producer = confluent_kafka.Producer(self.settings)
        self.sent = collections.Counter()

    def declare(self, habit):
        admin = AdminClient(self.settings)
        admin.create_topics([NewTopic(habit.name, _PARTITIONS, 1)])[habit.name].result(_TIMEOUT_SECONDS)

    def send(self, queue):
        self.sent[queue] += 1
        self.producer.produce(queue, b"job", partition=self.sent[queue] % _PARTITIONS)
        self.producer.poll(0)

    def consumer(self, habit):
        return _KafkaConsumer(self.settings, habit)


class _KafkaConsumer:
    def __init__(self, settings, habit):
        self.topic, self.offsets = habit.name, {}
        self.client = confluent_kafka.Consumer(
            settings
            | {
                "group.id": habit.name,
                "enable.auto.commit": False,
                "auto.offset.reset": "earliest",
                "session.timeout.ms": 45_000,
                "max.poll.interval.ms": 3_600_000,
                "fetch.wait.max.ms": 1000,
            }
        )
        if habit.joins_group:
            self.client.subscribe([self.topic])
        else:
            self.client.assign([confluent_kafka.TopicPartition(self.topic, number) for number in range(_PARTITIONS)])

    def take(self):
        message = self.client.poll(1)
        if message is None:
            return False
        if message.error():
            raise confluent_kafka.KafkaException(message.error())
        self.offsets[message.partition()] = message.offset() + 1
        return True

    def pause_one_partition(self):
        self.client.pause([confluent_kafka.TopicPartition(self.topic, 0)])

    def finish(self):
        offsets = [confluent_kafka.TopicPartition(self.topic, *position) for position in self.offsets.items()]
        self.client.commit(offsets=offsets, asynchronous=False)
        self.offsets = {}

    def close(self):
        self.client.close()


class Rabbitmq:
    def __init__(self, address):
        self.parameters = pika.ConnectionParameters(address, heartbeat=0)
        self.channel = pika.BlockingConnection(self.parameters).channel()

    def declare(self, habit):
        self.channel.queue_declare(habit.name, durable=True)

    def send(self, queue):
        self.channel.basic_publish("", queue, "job")

    def consumer(self, habit):
        return _RabbitmqConsumer(self.parameters, habit)


class _RabbitmqConsumer:
    def __init__(self, parameters, habit):
        self.connection = pika.BlockingConnection(parameters)
        self.channel = self.connection.channel()
        self.channel.basic_qos(prefetch_count=habit.prefetch)
        self.delivered, self.last_taken = collections.deque(), None
        self.channel.basic_consume(habit.name, lambda _, method, *__: self.delivered.append(method.delivery_tag))

    def take(self):
        if not self.delivered:
            self.connection.process_data_events(1)
        if not self.delivered:
            return False
        self.last_taken = self.delivered.popleft()
        return True

    def finish(self):
        self.channel.basic_ack(self.last_taken, multiple=True)

    def close(self):
        self.connection.close()


class RedisStreams:
    def __init__(self, address):
        self.address, self.server = address, ask.Redis(address, 6379, timeout=_TIMEOUT_SECONDS)

    def declare(self, habit):
        self.server.ask("XGROUP", "CREATE", habit.name, habit.name, "$", "MKSTREAM")

    def send(self, queue):
        self.server.ask("XADD", queue, "*", "text", "job")

    def consumer(self, habit):
        return _StreamConsumer(self.address, habit.name)


class _StreamConsumer:
    def __init__(self, address, queue):
        self.queue, self.server = queue, ask.Redis(address, 6379, timeout=_TIMEOUT_SECONDS)
        # A worker first reads the entries that it had not acknowledged before its restart.
        self.start, self.entry = "0", None

    def take(self):
        streams = self.server.ask(
            "XREADGROUP", "GROUP", self.queue, "worker", "COUNT", 1, "BLOCK", 1000, "STREAMS", self.queue, self.start
        )
        if not streams or not streams[0][1]:
            self.start = ">"
            return False
        self.entry = streams[0][1][0][0]
        return True

    def finish(self):
        self.server.ask("XACK", self.queue, self.queue, self.entry)

    def close(self):
        self.server.__exit__()


class RedisLists:
    def __init__(self, address):
        self.address, self.server = address, ask.Redis(address, 6379, timeout=_TIMEOUT_SECONDS)

    def declare(self, _):
        """The first job creates a list."""

    def send(self, queue):
        self.server.ask("LPUSH", f"queue:{queue}", json.dumps({"jid": uuid.uuid4().hex, "enqueued_at": time.time()}))

    def consumer(self, habit):
        return _ListConsumer(self.address, habit.name)


class _ListConsumer:
    def __init__(self, address, queue):
        self.queue, self.server = queue, ask.Redis(address, 6379, timeout=_TIMEOUT_SECONDS)

    def take(self):
        return bool(self.server.ask("BRPOP", f"queue:{self.queue}", 1))

    def finish(self):
        """A list has no acknowledgements."""

    def close(self):
        self.server.__exit__()


class _NatsConnection:
    def __init__(self, address):
        self.inbox = f"inbox.{uuid.uuid4().hex}"
        self.socket = socket.create_connection((address, 4222), timeout=_TIMEOUT_SECONDS)
        self.replies = self.socket.makefile("rb")
        self.socket.sendall(f'CONNECT {{"verbose":false,"headers":true}}\r\nSUB {self.inbox} 1\r\n'.encode())

    def request(self, subject, text):
        """Returns the reply subject and the body of the response."""
        self.socket.sendall(f"PUB {subject} {self.inbox} {len(text)}\r\n{text}\r\n".encode())
        for line in self.replies:
            words = line.decode().split()
            if words[0] == "PING":
                self.keep_alive()
            elif words[0].endswith("MSG"):
                return words[3], self.replies.read(int(words[-1]) + 2)[:-2].decode()
        raise ConnectionError("NATS has closed the connection")

    def keep_alive(self):
        self.socket.sendall(b"PONG\r\n")

    def close(self):
        self.replies.close()
        self.socket.close()


class Nats:
    def __init__(self, address):
        self.address, self.connection = address, _NatsConnection(address)

    def declare(self, habit):
        name = habit.name
        consumer = {"durable_name": name, "ack_policy": "explicit", "ack_wait": 10 * 60 * 10**9}
        for subject, settings in (
            (f"STREAM.CREATE.{name}", {"name": name}),
            (f"CONSUMER.DURABLE.CREATE.{name}.{name}", {"stream_name": name, "config": consumer}),
        ):
            response = json.loads(self.connection.request(f"$JS.API.{subject}", json.dumps(settings))[1])
            assert "error" not in response, response

    def send(self, queue):
        self.connection.request(queue, "job")

    def consumer(self, habit):
        return _NatsConsumer(self.address, habit.name)


class _NatsConsumer(_NatsConnection):
    def __init__(self, address, queue):
        super().__init__(address)
        self.queue, self.reply_subject = queue, None

    def take(self):
        self.reply_subject, _ = self.request(
            f"$JS.API.CONSUMER.MSG.NEXT.{self.queue}.{self.queue}", '{"batch":1,"expires":1000000000}'
        )
        return self.reply_subject.startswith("$JS.ACK")

    def finish(self):
        self.socket.sendall(f"PUB {self.reply_subject} 4\r\n+ACK\r\n".encode())
