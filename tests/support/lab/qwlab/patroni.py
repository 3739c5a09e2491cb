"""Starts a Patroni cluster named `lab` on the lab's etcd-1, which must be running. Its API requires TLS. The user postgres needs no password."""

import glob
import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from . import ask, conda, postgres
from .errors import NotToBeHad
from .process import ALL_OR_NONE

PORT = 8008
# The checkout and the lab's certificates may be readable only by root.
_AS_POSTGRES = [
    "setpriv",
    "--reuid=postgres",
    "--regid=postgres",
    "--init-groups",
    "--inh-caps=+dac_override",
    "--ambient-caps=+dac_override",
]


def add_arguments(parser):
    parser.add_argument("--members", type=int, default=2, help="members (default 2); the first is the primary")
    parser.add_argument("--version", help="Patroni of this version, from PyPI, in place of Debian's")


def prepare(options):
    options.program = ["/usr/bin/patroni"]
    if not options.version:
        if not os.path.exists(options.program[0]):
            raise NotToBeHad("Patroni is not installed (tests/packages recipes installs it)")
        return
    home = os.path.join(conda.CACHE, f"patroni-{options.version}")
    options.program = [f"PYTHONPATH={home}", f"{home}/bin/patroni"]
    if os.path.isdir(home):
        return
    os.makedirs(conda.CACHE, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=conda.CACHE) as directory:
        done = subprocess.run(
            [
                "/usr/bin/python3",
                "-m",
                "pip",
                "install",
                "-q",
                "--target",
                f"{directory}/new",
                f"patroni[etcd3,psycopg2-binary]=={options.version}",
            ],
            capture_output=True,
            text=True,
            check=False,
        )
        if done.returncode != 0:
            raise NotToBeHad(f"pip could not fetch Patroni {options.version}: {done.stderr[-500:]}")
        os.rename(f"{directory}/new", home)


def request(certificates, address, method, path, body=None):
    """The reply as JSON."""
    return ask.exchange(method, address, PORT, path, body and json.dumps(body), {}, ask.tls_context(certificates), 60)


def up(keeper, options):
    names = keeper.fresh_names("patroni", options.members)
    certificates = keeper.make_certificates()
    addresses = [keeper.network.add_host(name) for name in names]

    def status(address):
        return request(certificates, address, "GET", "/patroni")

    def has_started(address):
        member = status(address)
        return member["state"] == "running" and not member.get("cluster_unlocked")

    for name, address in zip(names, addresses, strict=True):
        process = _process(keeper, options, name, address)
        process.ready = lambda address=address: has_started(address)
        keeper.start(process)
        keeper.await_ready(name)
    keeper.wait(
        lambda: (
            sum(replica["state"] == "streaming" for replica in status(addresses[0]).get("replication", []))
            == len(names) - 1
        ),
        "all replicas to stream",
    )
    return names


def _process(keeper, options, name, address):
    directory, pair = Path(keeper.data_folder(name)), keeper.certificates["server"]
    # PostgreSQL's programs check access with the real user ID, for which capabilities do not count.
    os.chmod(keeper.folder, 0o755)
    shutil.chown(directory, "postgres", "postgres")
    (directory / "patroni.yml").write_text(
        json.dumps(
            {
                "scope": "lab",
                "name": name,
                "etcd3": {"host": keeper.network.hosts["etcd-1"]["address"] + ":2379"},
                "restapi": {
                    "listen": f"{address}:{PORT}",
                    "connect_address": f"{address}:{PORT}",
                    "certfile": pair["cert"],
                    "keyfile": pair["key"],
                },
                "ctl": {"cacert": keeper.certificates["ca"]},
                "bootstrap": {"dcs": {"ttl": 20, "loop_wait": 2, "retry_timeout": 9}, "initdb": ["no-sync"]},
                "postgresql": {
                    "listen": f"{address}:{postgres.PORT}",
                    "connect_address": f"{address}:{postgres.PORT}",
                    "data_dir": f"{directory}/data",
                    "bin_dir": max(glob.glob("/usr/lib/postgresql/*/bin")),
                    "pgpass": f"{directory}/pgpass",
                    "basebackup": [{"checkpoint": "fast"}, "no-sync"],
                    "authentication": {
                        "superuser": {"username": "postgres"},
                        "replication": {"username": "replicator"},
                    },
                    "pg_hba": [
                        "host all postgres all trust",
                        "host replication replicator all trust",
                        "host all all all scram-sha-256",
                    ],
                    "parameters": {"unix_socket_directories": "", "fsync": "off", "shared_buffers": "16MB"},
                },
            }
        )
    )
    # The shell stays as the first process, and reaps PostgreSQL, which Patroni detaches.
    command = [
        *ALL_OR_NONE,
        "sh",
        "-c",
        '"$@"; exit',
        "-",
        *_AS_POSTGRES,
        "env",
        "-C",
        str(directory),
        f"HOME={directory}",
        "LANG=C",
        *options.program,
        str(directory / "patroni.yml"),
    ]
    process = keeper.process(name, "patroni", name, command)
    process.facts = {"address": address, "port": PORT}
    return process
