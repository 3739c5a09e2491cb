"""Simulates one large cluster on loopback. Replies are prepared in advance, so that the simulation takes little of the machine.

    python3 tests/bench/large_servers.py SYSTEM SIZE [STOPPED [PAGE_SECONDS]]    # prints its ports; ends when standard input does

SIZE counts RabbitMQ's quorum queues, NATS consumers, HAProxy's servers or Consul's nodes. STOPPED of the queues or consumers have a backlog
and no client; the others have traffic. A page of RabbitMQ queues takes PAGE_SECONDS.
GET /listings says how many times the whole list was requested.
"""

import functools
import http.server
import json
import sys
import threading
import time
import urllib.parse

STARTED = time.time()
COUNTER = b"7070707"  # In a prepared reply, it stands for a number that grows.
DEPTH = b"6060606"  # And this for one that goes up and down.


def dump(value):
    return json.dumps(value, separators=(",", ":")).encode()


def with_traffic(reply):
    passed = int(time.time() - STARTED)
    return reply.replace(COUNTER, b"%d" % (1000 + 10 * passed)).replace(DEPTH, b"%d" % (passed % 7))


class RabbitMQ:
    """Three nodes. The first queue has lost its majority."""

    members = 3

    def __init__(self, size, stopped):
        self.nodes = [f"rabbit@mq-{i}.mq.svc" for i in range(self.members)]
        self.queues = [dump(self.queue(i, i >= size - stopped)) for i in range(size)]

    def queue(self, number, stopped):
        leader, count, depth = self.nodes[number % self.members], int(COUNTER), int(DEPTH)
        queue = {
            "arguments": {"x-queue-type": "quorum"},
            "auto_delete": False,
            "consumers": 0 if stopped else 2,
            "effective_policy_definition": {},
            "exclusive": False,
            "leader": leader,
            "members": self.nodes,
            "messages": 80 if stopped else depth,
            "messages_details": {"rate": 0.0},
            "messages_ready": 80 if stopped else depth,
            "messages_unacknowledged": 0,
            "name": f"shop.orders.tenant-{number:05}",
            "node": leader,
            "message_stats": {
                "ack": 500 if stopped else count,
                "deliver_get": 500 if stopped else count,
                "deliver_no_ack": 0,
                "get_no_ack": 0,
                "publish": 580 if stopped else count,
                "redeliver": 0,
            },
            "online": self.nodes,
            "state": "running",
            "type": "quorum",
            "vhost": "/",
        }
        return queue | {"state": "minority", "online": [leader]} if number == 0 else queue

    def lists(self, path, query):
        return path == "/api/queues" and query.get("page", "1") == "1"

    def reply(self, member, path, query):
        if path == "/api/queues":
            page, size, total = int(query.get("page", 1)), int(query.get("page_size", 100)), len(self.queues)
            items = self.queues[(page - 1) * size : page * size]
            return with_traffic(
                b'{"filtered_count":%d,"item_count":%d,"items":[%b],"page":%d,"page_count":%d,"page_size":%d,"total_count":%d}'
                % (total, len(items), b",".join(items), page, -(-total // size), size, total)
            )
        nodes = [
            {"applications": [{"name": "mnesia"}], "name": name, "partitions": [], "running": True}
            for name in self.nodes
        ]
        found = {
            "/api/overview": {"node": self.nodes[member], "object_totals": {"queues": len(self.queues)}},
            "/api/nodes": nodes,
            "/api/vhosts": [{"name": "/"}],
            "/api/exchanges": [{"vhost": "/"}],
            "/api/bindings": [],
        }.get(path)
        return None if found is None else dump(found)


class Nats:
    """Three servers, which all hold every stream and consumer, and indent their JSON as nats-server does."""

    members = 3

    def __init__(self, size, stopped):
        self.names = [f"nats-{i}" for i in range(self.members)]
        self.size, self.stopped = size, stopped

    @functools.cache  # noqa: B019  (there is one instance)
    def jsz(self, me, with_consumers, streams=50):
        size, stopped = self.size, self.stopped
        now, count = time.strftime("%Y-%m-%dT%H:%M:%S.000000001Z", time.gmtime()), int(COUNTER)
        cluster = {
            "name": "east",
            "leader": self.names[0],
            "replicas": [
                {"name": name, "current": True, "active": 250_000_000, "peer": "P" + name}
                for name in self.names
                if name != me
            ],
        }

        def consumer(idle):
            position = {
                "consumer_seq": 900 if idle else count,
                "stream_seq": 900 if idle else count,
                "last_active": now,
            }
            return json.dumps(
                {
                    "stream_name": "<stream>",
                    "name": "<name>",
                    "created": now,
                    "config": {
                        "durable_name": "<name>",
                        "deliver_policy": "all",
                        "ack_policy": "explicit",
                        "ack_wait": 30_000_000_000,
                        "max_deliver": -1,
                        "filter_subject": "orders.<name>",
                        "replay_policy": "instant",
                        "max_waiting": 512,
                        "max_ack_pending": 1000,
                        "num_replicas": 0,
                    },
                    "delivered": position,
                    "ack_floor": position,
                    "num_ack_pending": 0,
                    "num_redelivered": 0,
                    "num_waiting": 0 if idle else 1,
                    "num_pending": 80 if idle else int(DEPTH),
                    "cluster": cluster,
                },
                indent=2,
            ).replace("\n", "\n" + " " * 12)

        page = json.dumps(
            {
                "server_id": "ID" + me,
                "now": now,
                "config": {},
                "streams": streams,
                "consumers": size,
                "meta_cluster": cluster | {"cluster_size": self.members},
                "account_details": [
                    {
                        "name": "$G",
                        "id": "$G",
                        "stream_detail": [
                            {
                                "name": f"ORDERS-{i}",
                                "created": now,
                                "cluster": cluster,
                                "stream_raft_group": f"S-R3F-{i}",
                                "state": {"messages": count, "last_seq": count, "consumer_count": size // streams},
                                **({"consumer_detail": ["<consumers>"]} if with_consumers else {}),
                            }
                            for i in range(streams)
                        ],
                    }
                ],
            },
            indent=2,
        )
        kinds, (first, *rest) = (consumer(False), consumer(True)), page.split('"<consumers>"')
        return (
            first
            + "".join(
                ",\n".join(
                    kinds[i >= size - stopped]
                    .replace("<stream>", f"ORDERS-{stream}")
                    .replace("<name>", f"tenant-{i:05}")
                    for i in range(stream, size, streams)
                )
                + after
                for stream, after in enumerate(rest)
            )
        ).encode()

    def lists(self, path, query):
        return path == "/jsz" and "consumers" in query

    def reply(self, member, path, query):
        if path == "/jsz":
            return with_traffic(self.jsz(self.names[member], self.lists(path, query)))
        return dump({"server_name": self.names[member]}) if path == "/varz" else None


class HAProxy:
    """Backends of ten servers."""

    members = 1
    COLUMNS = (
        "pxname svname qcur qmax scur smax slim stot bin bout dreq dresp ereq econ eresp wretr wredis status weight act bck chkfail chkdown lastchg "
        "downtime qlimit pid iid sid throttle lbtot tracked type rate rate_lim rate_max check_status check_code check_duration hrsp_1xx hrsp_2xx "
        "hrsp_3xx hrsp_4xx hrsp_5xx hrsp_other check_rise check_fall addr cookie mode algo"
    ).split() + [f"other_{i}" for i in range(50)]

    def __init__(self, size, _stopped):
        def row(**cells):
            return (
                ",".join(str(cells.get(column, 0 if column.startswith("other") else "")) for column in self.COLUMNS)
                + ",\n"
            )

        count, rows = COUNTER.decode(), ["# " + ",".join(self.COLUMNS) + ",\n"]
        for backend in range(size // 10):
            common = {"pxname": f"service-{backend}", "status": "UP", "stot": count, "mode": "http"}
            rows += [
                row(
                    **common,
                    svname=f"pod-{i}",
                    type=2,
                    scur=2,
                    weight=1,
                    act=1,
                    bck=0,
                    lbtot=count,
                    hrsp_2xx=count,
                    check_status="L7OK",
                    check_fall=3,
                    addr=f"10.{backend // 250}.{backend % 250}.{i + 1}:8080",
                )
                for i in range(10)
            ]
            rows.append(row(**common, svname="BACKEND", type=1, algo="roundrobin"))
        self.page = "".join(rows).encode()

    def lists(self, _path, _query):
        return True

    def reply(self, _member, _path, _query):
        return with_traffic(self.page)


class Consul:
    """Three servers, and client agents in the gossip pool."""

    members = 3

    def __init__(self, size, _stopped):
        self.gossip = dump(
            [
                {
                    "Name": f"worker-{i:05}.eu-central-1.internal",
                    "Addr": f"10.8.{i // 250}.{i % 250 + 1}",
                    "Port": 8301,
                    "Status": 1,
                    "Tags": {
                        "build": "1.14.4:dae670fe",
                        "dc": "dc1",
                        "id": f"{i:08x}-0000-4000-8000-000000000000",
                        "role": "node",
                        "segment": "",
                        "vsn": "2",
                        "vsn_max": "3",
                        "vsn_min": "2",
                    },
                    "ProtocolMin": 1,
                    "ProtocolMax": 5,
                    "ProtocolCur": 2,
                    "DelegateMin": 2,
                    "DelegateMax": 5,
                    "DelegateCur": 4,
                }
                for i in range(size)
            ]
        )

    def lists(self, path, _query):
        return path == "/v1/agent/members"

    def reply(self, member, path, query):
        if self.lists(path, query):
            return self.gossip
        if path == "/v1/operator/raft/configuration":
            return dump({"Servers": [{"ID": f"server-{i}", "Voter": True} for i in range(self.members)]})
        raft = {"state": "Follower" if member else "Leader", "term": "7", "commit_index": "4000"}
        return (
            dump(
                {
                    "Config": {"NodeID": f"server-{member}", "Datacenter": "dc1"},
                    "DebugConfig": {},
                    "Member": {"Addr": f"10.7.0.{member + 1}", "Tags": {"port": "8300"}},
                    "Stats": {"raft": raft, "consul": {"leader_addr": "10.7.0.1:8300"}},
                }
            )
            if path == "/v1/agent/self"
            else None
        )


def serve(cluster, member, listings, page_seconds):
    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version, disable_nagle_algorithm = "HTTP/1.1", True

        def do_GET(self):
            url = urllib.parse.urlsplit(self.path)
            query = dict(urllib.parse.parse_qsl(url.query))
            if url.path == "/listings":
                body = b"%d" % max(listings)
            else:
                listings[member] += cluster.lists(url.path, query)
                body = cluster.reply(member, url.path, query)
                time.sleep(page_seconds if url.path == "/api/queues" else 0)
            self.send_response(404 if body is None else 200)
            self.send_header("Content-Length", str(len(body or b"")))
            self.end_headers()
            self.wfile.write(body or b"")

        def log_message(self, *_):
            pass

    class Server(http.server.ThreadingHTTPServer):
        def handle_error(self, request, client_address):
            if not isinstance(sys.exception(), ConnectionError):  # The daemon hangs up on a list that is too long.
                super().handle_error(request, client_address)

    server = Server(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server.server_port


def main(system, size, stopped="0", page_seconds="0"):
    cluster = {"rabbitmq": RabbitMQ, "nats": Nats, "haproxy": HAProxy, "consul": Consul}[system](
        int(size), int(stopped)
    )
    listings = [0] * cluster.members
    print(*(serve(cluster, member, listings, float(page_seconds)) for member in range(cluster.members)), flush=True)
    sys.stdin.read()


if __name__ == "__main__":
    main(*sys.argv[1:])
