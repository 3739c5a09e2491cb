"""Starts MariaDB or MySQL: a source with replicas, a Galera cluster, or a replication group. The user lab, with the password lab, may do all."""

import contextlib
import os
import shutil
import subprocess
from pathlib import Path

from . import ask, conda
from .command import run
from .process import ALL_OR_NONE

PORT = 3306


def add_arguments(parser):
    parser.add_argument("--members", type=int, default=3, help="servers (default 3); the first takes the writes")
    parser.add_argument("--galera", action="store_true", help="MariaDB's Galera cluster")
    parser.add_argument("--log-bin", action="store_true", help="with --galera: the nodes have binary logs")
    parser.add_argument("--empty", action="store_true", help="no table lab.t, to replicate from another cluster")
    parser.add_argument("--version", help="MySQL of this version, from conda-forge, in place of Debian's MariaDB")
    parser.add_argument("--group", action="store_true", help="MySQL's Group Replication, with one primary")
    parser.add_argument("--multi-primary", action="store_true", help="with --group: every member accepts writes")
    parser.add_argument(
        "--no-gtids", action="store_true", help="replicas follow by file and position, and MySQL has gtid_mode=OFF"
    )
    parser.add_argument("--durable", action="store_true", help="each commit writes the redo log, as it does by default")
    parser.add_argument("--tls", action="store_true", help="clients may use TLS, with the lab's certificates")
    parser.add_argument(
        "--client-cert", action="store_true", help="with --tls: accounts may require a certificate of the lab's CA"
    )


def prepare(options):
    options.binary = conda.program("mysql-server", options.version, "mysqld") if options.version else "mariadbd"


def sql(address, statements, *flags):
    """What the statements print, without headings."""
    client = ["mariadb", "--no-defaults", "--connect-timeout=10", *flags]
    done = subprocess.run(
        [*client, "-h", address, "-ulab", "-plab", "-NBe", statements],
        capture_output=True,
        text=True,
        check=False,
    )
    if done.returncode != 0:
        raise ask.NotReady(done.stderr)
    return done.stdout.strip()


def end_sessions(address, condition):
    for session in sql(address, f"SELECT id FROM information_schema.processlist WHERE {condition}").split():
        with contextlib.suppress(ask.NotReady):  # The session may have ended by itself.
            sql(address, f"KILL {session}")


@contextlib.contextmanager
def holding(address, statements):
    """Keeps the session of the statements open, and with it their locks."""
    command = ["mariadb", "--no-defaults", "-h", address, "-ulab", "-plab", "-NB", "--unbuffered"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as client:
        print(f"{statements}; SELECT 'held';", file=client.stdin, flush=True)
        if "held\n" not in client.stdout:
            raise ask.NotReady(f"failed: {statements}")
        yield


def follow_by_position(replica, source, mariadb=True):
    """Starts at the end of the source's binary log."""
    file, position = sql(source, "SHOW MASTER STATUS" if mariadb else "SHOW BINARY LOG STATUS").split()[:2]
    sql(
        replica,
        "SET GLOBAL read_only = 1; STOP REPLICA; "
        + (
            f"CHANGE MASTER TO master_host = '{source}', master_user = 'lab', master_password = 'lab', master_use_gtid = no, "
            f"master_log_file = '{file}', master_log_pos = {position}, master_connect_retry = 1; START REPLICA"
            if mariadb
            else f"CHANGE REPLICATION SOURCE TO source_host = '{source}', source_user = 'lab', source_password = 'lab', source_auto_position = 0, "
            f"source_log_file = '{file}', source_log_pos = {position}, source_connect_retry = 1, get_source_public_key = 1; START REPLICA"
        ),
    )


def follow(replica, source, mariadb=True):
    sql(
        replica,
        "SET GLOBAL read_only = 1; "
        + (
            f"STOP REPLICA; SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos; CHANGE MASTER TO master_host = '{source}', master_user = 'lab', "
            "master_password = 'lab', master_use_gtid = slave_pos, master_connect_retry = 1; START REPLICA"
            if mariadb
            else f"STOP REPLICA; CHANGE REPLICATION SOURCE TO source_host = '{source}', source_user = 'lab', source_password = 'lab', "
            "source_auto_position = 1, source_connect_retry = 1, get_source_public_key = 1; START REPLICA"
        ),
    )


def up(keeper, options):
    names = keeper.fresh_names("galera" if options.galera else "mysql", options.members)
    addresses = [keeper.network.add_host(name) for name in names]
    _install(keeper, options, names)
    for name, address in zip(names, addresses, strict=True):
        first = name == names[0]
        keeper.start(
            _process(keeper, options, name, addresses), ["--wsrep-new-cluster"] if options.galera and first else []
        )
        keeper.await_ready(name)
        if options.group:
            sql(
                address,
                f"SET GLOBAL group_replication_bootstrap_group = {int(first)}; START GROUP_REPLICATION USER = 'lab', PASSWORD = 'lab'; "
                "SET GLOBAL group_replication_bootstrap_group = 0",
            )
        elif not first and not options.galera:
            (follow_by_position if options.no_gtids else follow)(address, addresses[0], not options.version)
    if options.empty:
        return names
    sql(addresses[0], "CREATE DATABASE lab; CREATE TABLE lab.t (id serial PRIMARY KEY)")
    for address in addresses:
        keeper.wait(lambda address=address: sql(address, "SELECT count(*) FROM lab.t"), f"{address} to have the table")
    return names


def _small(options, directory):
    # A server that starts deletes all temporary tables in its tmpdir, including those of another lab's server.
    return [
        "--no-defaults",
        "--user=root",
        f"--datadir={directory}/data",
        f"--tmpdir={directory}",
        "--innodb-buffer-pool-size=32M",
        f"--innodb-flush-log-at-trx-commit={int(options.durable)}",
        "--innodb-redo-log-capacity=8M" if options.version else "--innodb-log-file-size=8M",
    ]


def _install(keeper, options, names):
    """Creating the system tables takes seconds of CPU, so the other servers get a copy of the first one's."""
    first, *others = (Path(keeper.data_folder(name)) for name in names)
    small = _small(options, first)
    install = (
        [options.binary, *small, "--initialize-insecure"]
        if options.version
        else ["mariadb-install-db", *small, "--skip-test-db", "--skip-name-resolve"]
    )
    run(install)
    for directory in others:
        shutil.copytree(
            first / "data", directory / "data", ignore=shutil.ignore_patterns("auto.cnf")
        )  # It holds MySQL's server_uuid.


def _process(keeper, options, name, addresses):
    directory, address = Path(keeper.data_folder(name)), keeper.network.hosts[name]["address"]
    (directory / "init.sql").write_text(
        "SET sql_log_bin = 0;\nCREATE USER IF NOT EXISTS lab IDENTIFIED BY 'lab';\nGRANT ALL ON *.* TO lab WITH GRANT OPTION;\n"
    )
    command = [
        options.binary,
        *_small(options, directory),
        f"--socket={directory}/socket",
        f"--server-id={address.rpartition('.')[2]}",
        "--skip-name-resolve",
        f"--init-file={directory}/init.sql",
        f"--report-host={address}",
        *_replication(options, address, addresses),
    ]
    if options.tls:
        server = keeper.make_certificates()["server"]
        # A copy, because a Galera node does not run as root.
        command += [f"--ssl-{part}={shutil.copy(server[part], directory)}" for part in ("cert", "key")]
        if options.client_cert:
            command.append(f"--ssl-ca={shutil.copy(keeper.certificates['ca'], directory)}")
    # Galera's copy runs rsync, which as root would turn into nobody, and which waits for a name server that the lab does not have.
    if options.galera:
        subprocess.run(["chown", "-R", "mysql:", directory], check=True)
        os.chmod(keeper.folder, 0o755)
        command = [
            *ALL_OR_NONE,
            "env",
            "RES_OPTIONS=attempts:0",
            "sh",
            "-c",
            '"$@"; exit',
            "-",
            *(word.replace("--user=root", "--user=mysql") for word in command),
        ]
    process = keeper.process(name, "mysql", name, command)
    process.facts = {"address": address, "port": PORT, "socket": f"{directory}/socket"}
    process.ready = lambda: _serves(address, options.galera)
    return process


def _serves(address, is_galera):
    """A Galera node accepts connections before it has caught up with the cluster."""
    if is_galera:
        return sql(address, "SHOW STATUS LIKE 'wsrep_local_state_comment'").endswith("Synced")
    return sql(address, "SELECT count(*) FROM mysql.user")


def _replication(options, address, addresses):
    if options.galera:
        return [
            "--binlog-format=ROW",
            "--innodb-autoinc-lock-mode=2",
            "--wsrep-on",
            "--wsrep-provider=/usr/lib/galera/libgalera_smm.so",
            "--wsrep-cluster-address=gcomm://" + ",".join(addresses),
            f"--wsrep-node-address={address}",
            f"--wsrep-node-name={address}",
            "--wsrep-provider-options=gcache.size=16M",
            *(["--log-bin=bin", "--log-slave-updates"] if options.log_bin else []),
        ]
    if not options.version:
        return ["--log-bin=bin", "--log-slave-updates", "--slave-net-timeout=4"]
    group = [
        "--plugin-load-add=group_replication.so",
        f"--group-replication-group-name=6c616200-0000-4000-8000-{addresses[0].rpartition('.')[2]:0>12}",
        "--group-replication-start-on-boot=off",
        f"--group-replication-local-address={address}:33061",
        "--group-replication-recovery-get-public-key",
        "--group-replication-group-seeds=" + ",".join(f"{other}:33061" for other in addresses),
    ]
    if options.multi_primary:
        group += [
            "--group-replication-single-primary-mode=off",
            "--group-replication-enforce-update-everywhere-checks=on",
        ]
    gtids = ["--gtid-mode=off"] if options.no_gtids else ["--gtid-mode=on", "--enforce-gtid-consistency"]
    return [*gtids, "--mysqlx=off", "--replica-net-timeout=4", *(group if options.group else [])]
