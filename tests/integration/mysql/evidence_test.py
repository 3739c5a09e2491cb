#!/usr/bin/env tests/python
"""What MariaDB and MySQL show without the write check."""

import concurrent.futures
import contextlib

from support.default_daemons import ROUNDS_UNTIL_A_PAGE, DefaultDaemons, deep
from support.lab.qwlab import mysql
from support.pasting import printed
from support.watching import main


@deep
class Mariadb(DefaultDaemons):
    options = ()
    account = "mariadb"

    @contextlib.contextmanager
    def inserts_behind(self, lock):
        with concurrent.futures.ThreadPoolExecutor(3) as pool, mysql.holding(self.primary, lock):
            for _ in range(3):
                pool.submit(mysql.sql, self.primary, "INSERT INTO lab.orders VALUES (NULL), (NULL), (NULL)")
            yield

    def test_routine_work_is_quiet_but_a_hung_backup_pages(self):
        (self.primary, *_) = members = self.servers("mysql", *self.options)
        mysql.sql(self.primary, "CREATE TABLE lab.orders (id int AUTO_INCREMENT PRIMARY KEY)")
        self.variables = {"MYSQL": f"mariadb --no-defaults -h {self.primary} -ulab -plab"}
        self.paste(self.account)
        if self.account == "mariadb":
            self.paste("mariadb-lock-waits")
        daemon = self.watch(printed("mysql", members), interval="5s")
        daemon.expect_values("count(q_mysql_writable)", 3)
        mysql.sql(self.primary, "SET GLOBAL innodb_lock_wait_timeout = 900")

        with self.inserts_behind("FLUSH TABLES WITH READ LOCK"):
            daemon.rounds(8)
        with self.inserts_behind("BEGIN; SELECT * FROM lab.orders FOR UPDATE"):
            daemon.rounds(ROUNDS_UNTIL_A_PAGE)
        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            for _ in range(3):
                pool.submit(mysql.sql, self.primary, "SELECT SLEEP(900)")
            for _ in range(ROUNDS_UNTIL_A_PAGE):
                mysql.sql(self.primary, "INSERT IGNORE INTO lab.orders VALUES (1); " * 3)
                daemon.rounds(1)
            mysql.end_sessions(self.primary, "state = 'User sleep'")
        daemon.expect_quiet()

        with self.inserts_behind("FLUSH TABLES WITH READ LOCK"):
            self.await_page(daemon, "WritesFailing", "writers wait for a lock on the whole server")
        daemon.expect_text("stays until it has been absent for 2 minutes")
        daemon.rounds(ROUNDS_UNTIL_A_PAGE)
        daemon.expect_resolved()


class Mysql(Mariadb):
    options = ("--version", "9.6.0")
    account = "mysql"


if __name__ == "__main__":
    main()
