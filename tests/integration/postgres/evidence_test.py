#!/usr/bin/env tests/python
"""What PostgreSQL shows without the write check. The conformance cell `postgres.disk_full` has the fault itself."""

import glob
import subprocess

from support.default_daemons import ROUNDS_UNTIL_A_PAGE, DefaultDaemons, clients, deep
from support.watching import main

PSQL = max(glob.glob("/usr/lib/postgresql/*/bin/psql"), default="psql")


@deep
class Evidence(DefaultDaemons):
    def sql(self, statement):
        command = [PSQL, "-XAtq", f"host={self.primary} user=postgres sslmode=disable", "-c", statement]
        return subprocess.run(command, capture_output=True, text=True, check=False).stdout.strip()

    def temporary_files(self):
        return int(self.sql("SELECT sum(temp_files) FROM pg_stat_database"))

    def test_rollbacks_are_quiet_and_cost_few_temporary_files(self):
        (self.primary,) = self.servers("postgres", "--standbys", "0", "--password", "lab")
        self.write("postgres.password", "lab")
        self.sql("CREATE TABLE orders (id int PRIMARY KEY)")
        daemon = self.start_daemon(
            "daemon", "postgres", [self.primary], username="monitor", password_file="postgres.password"
        )
        self.sql("INSERT INTO orders VALUES (1)")
        daemon.rounds(3)
        self.assertEqual(self.temporary_files(), 0)

        with clients(3, lambda: self.sql("INSERT INTO orders VALUES (1)")):
            daemon.rounds(ROUNDS_UNTIL_A_PAGE)
        daemon.rounds(8)
        during_errors = self.temporary_files()
        self.assertIn(during_errors, range(2, 6))
        daemon.rounds(8)
        self.assertEqual(self.temporary_files(), during_errors, "an idle server is checked again")
        daemon.expect_quiet()

    def test_a_pool_as_large_as_its_limit_does_not_page(self):
        (self.primary,) = self.servers("postgres", "--standbys", "0")
        self.sql("CREATE DATABASE shop CONNECTION LIMIT 2")
        client = [PSQL, "-X", "-h", self.primary, "-U", "nobody", "shop"]
        with subprocess.Popen(client, stdin=subprocess.PIPE), subprocess.Popen(client, stdin=subprocess.PIPE):
            daemon = self.start_daemon("pool", "postgres", [self.primary], username="monitor")
            daemon.expect_values('q_headroom_ratio{name="shop"}', 0)
            daemon.rounds(2 * ROUNDS_UNTIL_A_PAGE)
            self.assertEqual([alert for alert in daemon.alerts() if alert["labels"]["severity"] == "critical"], [])


if __name__ == "__main__":
    main()
