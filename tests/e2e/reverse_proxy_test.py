#!/usr/bin/env tests/python
"""A path in `rules.external_url` works behind a real nginx, whether nginx passes it on or removes it."""

import html
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
import urllib.parse
import urllib.request
from pathlib import Path

from support.daemon import LocalDaemon
from support.measured import Program
from support.paths import DAEMON
from support.ports import free_port
from support.waiting import PATIENCE, until

NGINX = shutil.which("nginx", path=os.environ.get("PATH", "") + ":/usr/sbin")
CONFIGURATION = """
daemon off;
master_process off;
pid nginx.pid;
events {{}}
http {{
  access_log off;
  client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
  server {{
    listen 127.0.0.1:{port};
    location / {{ return 404; }}
    location /tools/qw/ {{ proxy_pass {upstream}; proxy_http_version 1.1; }}
  }}
}}
"""


def fetch(url):
    with urllib.request.urlopen(url, timeout=30) as reply:
        return reply.url, reply.read().decode()


def links_of(url):
    url, page = fetch(url)
    base = re.search(r'<base href="([^"]*)"', page)
    base = urllib.parse.urljoin(url, base[1]) if base else url
    found = re.findall(r'<(?!base)[^>]*? (?:href|src|action)="([^"]*)"', page)
    return {urllib.parse.urljoin(base, html.unescape(link)) for link in found}


class ReverseProxy(unittest.TestCase):
    def check(self, upstream_path):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="qw-proxy-")))
        port = free_port()
        url = f"http://127.0.0.1:{port}/tools/qw"
        target = {"system": "redis", "name": "down", "members": [f"127.0.0.1:{free_port()}"], "interval": "1s"}
        (folder / "q.yml").write_text(json.dumps({"targets": [target], "rules": {"external_url": url}}))
        daemon = LocalDaemon(folder, folder / "q.yml")
        self.addCleanup(daemon.stop)
        (folder / "nginx.conf").write_text(CONFIGURATION.format(port=port, upstream=daemon.url + upstream_path))
        nginx = Program([NGINX, "-p", str(folder), "-c", "nginx.conf", "-e", "stderr"], folder / "nginx.log")
        self.addCleanup(nginx.stop)
        until(lambda: fetch(url + "/-/ready"), PATIENCE, "the daemon to be ready behind nginx", ignoring=OSError)

        pages = ("", "/target/redis/down", "/hosts", "/incident/", "/runbooks", "/graph")
        links = set().union(*(links_of(url + page) for page in pages))
        self.assertIn(url + "/target/redis/down", links)
        for link in sorted(link for link in links if "/runbooks/Quorumwatch" not in link):
            self.assertTrue(link.startswith(url + "/"), link)
            fetch(link)
        self.assertIn("QuorumwatchTargetDown", fetch(url + "/runbooks/QuorumwatchTargetDown")[1])
        with urllib.request.urlopen(url + "/events?since=0", timeout=30) as stream:
            self.assertIn(b"event: section\n", iter(stream.readline, b""))

        status = subprocess.run([DAEMON, "status"], env={"QUORUMWATCH_URL": url}, capture_output=True, check=True)
        self.assertRegex(status.stdout, rb"down +redis")
        self.assertIn("quorumwatch_probe_success", daemon.get("/metrics"), "a scrape needs no prefix")
        self.assertEqual(fetch(daemon.url + "/tools/qw")[0], daemon.url + "/tools/qw/")

    def test_the_proxy_passes_the_path_on(self):
        self.check("")

    def test_the_proxy_removes_the_path(self):
        self.check("/")


if __name__ == "__main__":
    if not NGINX:
        print("NOT TESTED: nginx is not installed; run tests/packages")
        sys.exit(1 if os.environ.get("CI") else 77)
    unittest.main(verbosity=2)
