"""Many clusters of three members on loopback, each member as etcd or Redis answers: for load, where real servers would take the machine.

python3 tests/support/many_members.py PORT CLUSTERS    # even ones are etcd; ends when standard input does
"""

import asyncio
import email.utils
import json
import os
import resource
import sys
import time

from support.paths import ROOT

STARTED = time.time()


def position(cluster):
    """What the leader has written; it goes on."""
    return 1000 + int((time.time() - STARTED) * (10 + cluster % 7))


class Member(asyncio.Protocol):
    """`number` 0 leads."""

    def __init__(self, port, cluster, number):
        self.ports = [port + 3 * cluster + i for i in range(3)]
        self.cluster, self.number, self.received = cluster, number, b""

    def connection_made(self, transport):
        self.transport = transport


class Etcd(Member):
    with open(os.path.join(ROOT, "tests/fuzz/corpus/etcd_reply/vars_leader.json"), encoding="utf-8") as file:
        MEMSTATS = json.load(file)["memstats"]

    def data_received(self, data):
        self.received += data
        while b"\r\n\r\n" in self.received:
            head, rest = self.received.split(b"\r\n\r\n", 1)
            size = next(
                (
                    int(line.split(b":")[1])
                    for line in head.lower().split(b"\r\n")
                    if line.startswith(b"content-length:")
                ),
                0,
            )
            if len(rest) < size:
                return
            self.received = rest[size:]
            body = self.answer(head.split(b" ", 2)[1].decode())
            status = "200 OK" if body else "404 Not Found"
            text = json.dumps(body) if body else ""
            date = email.utils.formatdate(usegmt=True)
            self.transport.write(
                f"HTTP/1.1 {status}\r\nContent-Type: application/json\r\nDate: {date}\r\n"
                f"Content-Length: {len(text)}\r\n\r\n{text}".encode()
            )

    def answer(self, path):
        ids = [0x1000000000 + self.cluster * 16 + i + 1 for i in range(3)]
        at = position(self.cluster)
        header = {
            "cluster_id": str(0x7000000000 + self.cluster),
            "member_id": str(ids[self.number]),
            "revision": "1",
            "raft_term": "2",
        }
        if path == "/debug/vars":
            followers = {f"{node_id:x}": {"match": at, "next": at + 1, "state": "StateReplicate"} for node_id in ids}
            raft = {
                "id": f"{ids[self.number]:x}",
                "term": 2,
                "vote": f"{ids[0]:x}",
                "commit": at,
                "lead": f"{ids[0]:x}",
                "raftState": "StateFollower" if self.number else "StateLeader",
                "applied": at,
                "progress": {} if self.number else followers,
                "leadtransferee": "0",
            }
            return {
                "cmdline": ["etcd", "--heartbeat-interval", "100", "--election-timeout=1000"],
                "memstats": self.MEMSTATS,
                "raft.status": raft,
            }
        if path == "/v3/maintenance/status":
            return {
                "header": header,
                "version": "3.5.12",
                "dbSize": "32768",
                "leader": str(ids[0]),
                "raftIndex": str(at),
                "raftTerm": "2",
                "raftAppliedIndex": str(at),
                "dbSizeInUse": "24576",
            }
        if path == "/v3/cluster/member/list":
            urls = [[f"http://127.0.0.1:{port}"] for port in self.ports]
            return {
                "header": header,
                "members": [
                    {"ID": str(node_id), "name": f"n{i}", "peerURLs": urls[i], "clientURLs": urls[i]}
                    for i, node_id in enumerate(ids)
                ],
            }
        return None


def bulk(text):
    return f"${len(text)}\r\n{text}\r\n"


class Redis(Member):
    def data_received(self, data):
        self.received += data
        while words := self.command():
            self.transport.write(self.answer(words).encode())

    def command(self):
        """The words of the next command; nothing: it is not all here."""
        parts = self.received.split(b"\r\n")
        if not parts[0].startswith(b"*"):
            return None
        lines = 1 + 2 * int(parts[0][1:])
        if len(parts) <= lines:
            return None
        self.received = b"\r\n".join(parts[lines:])
        return [word.decode().lower() for word in parts[2:lines:2]]

    def answer(self, words):
        at, others = position(self.cluster), self.ports[1:]
        if words[0] == "ping":
            return "+PONG\r\n"
        if words[0] == "time":
            now = time.time()
            return "*2\r\n" + bulk(str(int(now))) + bulk(str(int(now % 1 * 1e6)))
        if words[0] == "role":
            if self.number:
                return f"*5\r\n{bulk('slave')}{bulk('127.0.0.1')}:{self.ports[0]}\r\n{bulk('connected')}:{at}\r\n"
            replicas = "".join("*3\r\n" + bulk("127.0.0.1") + bulk(str(port)) + bulk(str(at)) for port in others)
            return f"*3\r\n{bulk('master')}:{at}\r\n*2\r\n{replicas}"
        if words[0] == "info":
            return bulk(self.info(words[1] if len(words) > 1 else "", at, others))
        return "-ERR unknown command\r\n"

    def info(self, what, at, others):
        if what == "replication":
            if self.number:
                mine = {
                    "role": "slave",
                    "master_host": "127.0.0.1",
                    "master_port": self.ports[0],
                    "master_link_status": "up",
                    "master_last_io_seconds_ago": 0,
                    "master_sync_in_progress": 0,
                    "slave_repl_offset": at,
                    "slave_priority": 100,
                    "slave_read_only": 1,
                    "connected_slaves": 0,
                }
            else:
                mine = {
                    "role": "master",
                    "connected_slaves": 2,
                    **{
                        f"slave{i}": f"ip=127.0.0.1,port={port},state=online,offset={at},lag=0"
                        for i, port in enumerate(others)
                    },
                }
            mine |= {
                "master_failover_state": "no-failover",
                "master_replid": f"{self.cluster:040x}",
                "master_replid2": "0" * 40,
                "master_repl_offset": at,
                "second_repl_offset": -1,
            }
        elif what == "server":
            mine = {
                "redis_version": "7.0.15",
                "run_id": f"{self.cluster:032x}{self.number:08x}",
                "tcp_port": self.ports[self.number],
                "server_time_usec": int(time.time() * 1e6),
                "uptime_in_seconds": 3000,
            }
        else:
            mine = {"loading": 0, "rdb_changes_since_last_save": 0}
        return "".join(f"{key}:{value}\r\n" for key, value in mine.items())


async def serve(port, clusters):
    loop = asyncio.get_running_loop()
    for cluster in range(clusters):
        for number in range(3):
            kind = Redis if cluster % 2 else Etcd
            await loop.create_server(
                lambda kind=kind, cluster=cluster, number=number: kind(port, cluster, number),
                "127.0.0.1",
                port + 3 * cluster + number,
                backlog=64,
            )
    print("ready", flush=True)
    await loop.run_in_executor(None, sys.stdin.read)


def targets(port, clusters):
    """For a configuration."""
    return [
        {
            "system": "redis" if i % 2 else "etcd",
            "name": f"cluster-{i:04}",
            "members": [f"127.0.0.1:{port + 3 * i + j}" for j in range(3)],
        }
        for i in range(clusters)
    ]


if __name__ == "__main__":
    resource.setrlimit(resource.RLIMIT_NOFILE, (20_000, 20_000))
    asyncio.run(serve(int(sys.argv[1]), int(sys.argv[2])))
