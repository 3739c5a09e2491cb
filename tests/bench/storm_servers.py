"""Simulated clusters for tests/bench/storm: storm_servers.py redis|broker|queues SIZE.

It prints the targets as JSON. SIGUSR1 makes the servers report the fault."""

import asyncio
import functools
import json
import re
import signal
import sys
import threading
from typing import Any

import large_servers

from support import many_members

FIRST_PORT = 10_000
ZONES = 3
fault = threading.Event()


def zone_of(port: int) -> int:
    """Each cluster has a member in every zone, and the primaries are spread over the zones."""
    return sum(divmod(port - FIRST_PORT, ZONES)) % ZONES


def host_of(port: int) -> str:
    """Ten members share a host."""
    return f"10.{zone_of(port)}.0.{1 + (port - FIRST_PORT) // (10 * ZONES)}"


class ZonedRedis(many_members.Redis):
    """The fault is the loss of zone 0, as the other members see it."""

    def __init__(self, port: int) -> None:
        super().__init__(FIRST_PORT, *divmod(port - FIRST_PORT, ZONES))
        self.offset = many_members.position(self.cluster)

    def data_received(self, data: bytes) -> None:
        self.received += data
        self.transport.write("".join(map(self.answer, iter(self.command, None))).encode())

    def answer(self, words: list[str]) -> str:
        bulk, primary = many_members.bulk, self.ports[0]
        alive = [port for port in self.ports if zone_of(port) != 0 or not fault.is_set()]
        if primary in alive:
            self.offset = many_members.position(self.cluster)
        if words[0] == "info":
            text = self.info("".join(words[1:2]), self.offset, alive[1:])
            text = re.sub(r"127.0.0.1(?=\D+(\d+))", lambda found: host_of(int(found[1])), text)
            text = text.replace("slaves:2", f"slaves:{len(alive) - 1}")
            return str(bulk(text if primary in alive else text.replace("status:up", "status:down")))
        if words[0] != "role":
            return str(super().answer(words))
        if self.number:
            link = "connected" if primary in alive else "connect"
            return f"*5\r\n{bulk('slave')}{bulk(host_of(primary))}:{primary}\r\n{bulk(link)}:{self.offset}\r\n"
        replicas = [f"*3\r\n{bulk(host_of(port))}{bulk(str(port))}{bulk(str(self.offset))}" for port in alive[1:]]
        return f"*3\r\n{bulk('master')}:{self.offset}\r\n*{len(replicas)}\r\n{''.join(replicas)}"


async def serve_redis(clusters: int) -> None:
    targets = []
    for cluster in range(clusters):
        ports = range(FIRST_PORT + ZONES * cluster, FIRST_PORT + ZONES * (cluster + 1))
        for port in ports:
            await asyncio.get_running_loop().create_server(functools.partial(ZonedRedis, port), host_of(port), port)
        members = [f"{host_of(port)}:{port}" for port in ports]
        targets.append({"system": "redis", "name": f"cache-{cluster}", "members": members})
    print(json.dumps(targets), flush=True)
    await asyncio.Event().wait()


class ClassicQueues(large_servers.RabbitMQ):
    """The fault is the death of the last node, or the end of all consumers."""

    def __init__(self, size: int, loses_node: bool) -> None:
        super().__init__(size, 0)
        self.loses_node = loses_node
        self.failed_queues = [large_servers.dump(self.failed_queue(number)) for number in range(size)]

    def queue(self, number: int, stopped: bool) -> dict[str, Any]:
        fields = super().queue(number, stopped) | {"type": "classic", "arguments": {}, "state": "running"}
        return {key: value for key, value in fields.items() if key not in ("leader", "members", "online")}

    def failed_queue(self, number: int) -> dict[str, Any]:
        queue = self.queue(number, not self.loses_node)
        if not self.loses_node or queue["node"] != self.nodes[-1]:
            return queue
        return {key: value for key, value in queue.items() if not key.startswith(("message", "consumer"))} | {
            "state": "down"
        }

    def reply(self, member: int, path: str, query: dict[str, str]) -> Any:
        if fault.is_set():
            self.queues = self.failed_queues
        body = super().reply(member, path, query)
        if not fault.is_set() or not self.loses_node:
            return body
        if member == self.members - 1:
            raise ConnectionError
        if path == "/api/nodes":
            return large_servers.dump([node | {"running": node["name"] != self.nodes[-1]} for node in json.loads(body)])
        return body


def serve_rabbitmq(cluster: ClassicQueues) -> None:
    ports = [large_servers.serve(cluster, member, [0] * cluster.members, 0) for member in range(cluster.members)]
    target = {"system": "rabbitmq", "name": "broker", "members": [f"127.0.0.1:{port}" for port in ports]}
    print(json.dumps([target | {"username": "monitor", "password_file": "password"}]), flush=True)
    threading.Event().wait()


if __name__ == "__main__":
    signal.signal(signal.SIGUSR1, lambda *_: fault.set())
    if sys.argv[1] == "redis":
        asyncio.run(serve_redis(int(sys.argv[2])))
    else:
        serve_rabbitmq(ClassicQueues(int(sys.argv[2]), loses_node=sys.argv[1] == "broker"))
