#!/usr/bin/env tests/python
"""The server's messages can quote rows, and the daemon's pages need no login."""

from support.lab.qwlab import mysql
from support.waiting import PATIENCE, until
from support.watching import Watching, main

sql = mysql.sql
PRIVATE = "customer-4711@example.org"


class RowData(Watching):
    def mariadb(self, members):
        addresses = self.servers("mysql", "--members", str(members))
        self.variables = {"MYSQL": f"mariadb --no-defaults -h {addresses[0]} -ulab -plab"}
        self.paste("mariadb")
        return addresses

    def watch_servers(self, *members, keys=""):
        login = "username: quorumwatch, password_file: mysql.password"
        target = f"- {{system: mysql, name: shop, members: [{', '.join(members)}], {login}, {keys}}}\n"
        return self.watch(target, interval="1s")

    def assert_private(self, daemon):
        self.assertNotIn(PRIVATE, daemon.pages())
        for path in ("/metrics", "/api/v1/alerts", "/api/v1/targets", "/api/v1/health", "/api/v1/journal"):
            self.assertNotIn(PRIVATE, daemon.get(path), path)

    def test_a_duplicate_key_on_a_replica(self):
        primary, replica = self.mariadb(2)
        sql(primary, "CREATE TABLE lab.users (email varchar(80) PRIMARY KEY)")
        until(lambda: "users" in sql(replica, "SHOW TABLES FROM lab"), PATIENCE, "the table to replicate")
        daemon = self.watch_servers(primary, replica)
        insert = f"INSERT INTO lab.users VALUES ('{PRIVATE}')"
        sql(replica, f"SET sql_log_bin = 0; {insert}")
        sql(primary, insert)
        daemon.expect_text("the applier is stopped: error 1062: duplicate key")
        self.assertIn(PRIVATE, sql(replica, "SHOW REPLICA STATUS"))
        self.assert_private(daemon)

    def test_a_trigger_on_the_table_of_the_write_check(self):
        (primary,) = self.mariadb(1)
        self.paste("mysql-write-check")
        sql(
            primary,
            "CREATE TRIGGER quorumwatch.audit BEFORE INSERT ON quorumwatch.write_check FOR EACH ROW "
            f"SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = '{PRIVATE}'",
        )
        daemon = self.watch_servers(primary, keys="write_check: true")
        daemon.expect_text("error 1644: a trigger or stored routine raised an error")
        self.assert_private(daemon)


if __name__ == "__main__":
    main()
