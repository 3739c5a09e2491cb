"""The daemon as a service in a booted Debian 12, beside the servers of paging.py."""

import os
import sys
import unittest

from support.packaging.container import Container
from support.packaging.paging import Paging
from support.waiting import PATIENCE

CONFIG = "/etc/quorumwatch/quorumwatch.yml"


def require_containers():
    if os.environ.get("container"):
        print("NOT TESTED: a container cannot be booted inside another")
        sys.exit(77)


class ServiceTest(unittest.TestCase):
    def boot(self, tree, packages):
        """Starts the container, and copies the packages from their directory into /root."""
        self.paging = self.enterContext(Paging())
        self.container = Container(tree, self.paging.namespace)
        self.addCleanup(self.container.stop)
        self.container.boot(PATIENCE)
        for path in packages.glob("quorumwatch*"):
            self.container.put(path, "/root")

    def shell(self, commands):
        return self.container.run("sh", "-ec", "cd /root; PATH=/usr/local/bin:$PATH\n" + commands, timeout=300).strip()

    def show(self, name):
        return self.shell(f"systemctl show --value -p {name} quorumwatch")

    def check_that_it_pages(self):
        def log():
            return self.shell("journalctl -u quorumwatch -n 40 --no-pager -o cat")

        self.assertEqual(self.show("ActiveState"), "active", log())
        self.container.write(CONFIG, self.paging.configuration)
        self.shell(f"quorumwatch check {CONFIG}; systemctl reload quorumwatch")
        self.paging.check(log)
        self.assertEqual(self.show("NRestarts"), "0")
        self.assertEqual(self.shell(f"cat /proc/{self.show('MainPID')}/comm"), "quorumwatch")
