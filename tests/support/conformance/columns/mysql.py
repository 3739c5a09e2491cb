import subprocess

from support.conformance.column import Column, wait
from support.lab.qwlab import mysql

WRITE = "INSERT INTO lab.t VALUES ();"


class _Mysql(Column):
    system, secret, permission = "mysql", "mysql.password", "REPLICA MONITOR"
    skips = {"deleted": "The `deleted` scenario needs a lock, queue or stream, and this setup has none."}
    write_check = True

    def prepare(self):
        self.variables = {"MYSQL": f"mariadb --no-defaults -h {self.addresses()[0]} -ulab -plab"}
        self.paste("mariadb")
        self.paste("mariadb-lock-waits")

    def prepare_write_check(self):
        self.paste("mysql-write-check")

    def write_through(self, name, data):
        """As a user that read_only applies to."""
        if not self.written_through:
            self.sql(
                self.names[0],
                "CREATE TABLE IF NOT EXISTS lab.large (id serial PRIMARY KEY, data mediumtext); "
                "CREATE USER IF NOT EXISTS client; GRANT INSERT ON lab.large TO client",
            )
        subprocess.run(
            ["mariadb", "--no-defaults", "-h", self.address(name), "-uclient"],
            input=f"INSERT INTO lab.large (data) VALUES ('{data}')",
            capture_output=True,
            text=True,
            timeout=3,
            check=True,
        )

    def keys(self):
        return {"members": self.members(), "username": "quorumwatch", "password_file": self.secret}

    tls_keys = keys

    def sql(self, name, statements):
        return mysql.sql(self.address(name), statements)

    def write_once(self):
        """With TLS, the client loads all system CAs during its login, which can exceed connect_timeout under load."""
        mysql.sql(self.addresses()[0], WRITE * 10, "--skip-ssl")

    def set_privilege(self, statement):
        """A global privilege applies from the next login."""
        self.sql(self.names[0], statement)
        expected = self.sql(self.names[0], "SHOW GRANTS FOR quorumwatch")
        for name in self.names:
            wait(
                lambda name=name: self.sql(name, "SHOW GRANTS FOR quorumwatch") == expected,
                "the privilege to replicate",
            )
            self.sql(name, "KILL USER quorumwatch")

    def revoke(self):
        self.set_privilege("REVOKE REPLICA MONITOR ON *.* FROM quorumwatch")

    def grant(self):
        self.set_privilege("GRANT REPLICA MONITOR ON *.* TO quorumwatch")


class Mariadb(_Mysql):
    setup, up = "a primary and 2 replicas", "mysql --tls"
    split_brain, needs_history, rebuilt_after = True, ("partition",), ("failover", "partition", "routine")
    disk_options = "--durable"

    def holding_writes(self):
        return mysql.holding(self.addresses()[0], "FLUSH TABLES WITH READ LOCK")

    def start_member(self, name, *options):
        self.lab("start", name, *options, *([] if name == self.names[0] else ["--flag=--read-only"]))

    def exhaust_connections(self, clients):
        primary = self.names[0]
        self.sql(primary, "SET GLOBAL max_connections = 10")
        clients.callback(self.sql, primary, "SET GLOBAL max_connections = DEFAULT")
        self.hold_sessions(clients, 11, "mariadb", "--no-defaults", "-h", self.address(primary), "-ulab", "-plab")

    def promote(self, name):
        self.sql(name, "STOP REPLICA; RESET REPLICA ALL; SET GLOBAL read_only = 0;" + WRITE)

    def fail_over(self):
        old, new, other = self.names
        position = self.sql(old, "SET GLOBAL read_only = 1; SELECT @@gtid_binlog_pos")
        for name in (new, other):
            self.sql(name, f"SELECT MASTER_GTID_WAIT('{position}')")
        self.promote(new)
        for name in (old, other):
            mysql.follow(self.address(name), self.address(new))

    def switch_over(self):
        """A failover that can be repeated: the new primary becomes the first of `names`."""
        self.fail_over()
        self.names = [*self.names[1:], self.names[0]]

    def replace(self, name):
        """The primary still has its whole binary log."""
        self.stop_member(name)
        self.erase(name, below="data")
        self.shell(
            f"mariadb-install-db --no-defaults --user=root --datadir=$PWD/lab/data/{name}/data --tmpdir=$PWD/lab/data/{name} "
            "--innodb-log-file-size=8M --skip-test-db --skip-name-resolve"
        )
        self.start_member(name)
        mysql.follow(self.address(name), self.addresses()[0])

    def outage(self):
        self.lab("kill", self.names[0])

    def partition(self):
        self.lab("cut", self.names[0])
        self.promote(self.names[1])
        for _ in range(3):
            self.shell("sleep 2")  # Both sides write in several probe rounds.
            for name in self.names[:2]:
                self.sql(name, WRITE)


class Galera(_Mysql):
    setup, up = "3 Galera nodes", "mysql --galera --tls"
    skips = _Mysql.skips | {
        "failover": "The scenario needs a leader, and this system has none.",
        "permission": "Monitoring Galera needs no privilege, so the test has none to revoke.",
    }
    rebuilt_after = ("outage",)
    disk_options, failover_seconds = "--durable", 15

    def failing_disks(self):
        return self.names[:1]

    def replace(self, name):
        self.stop_member(name)
        self.erase(name, below="data")
        self.start_member(name)

    def partition(self):
        self.lab("cut", self.names[0])
