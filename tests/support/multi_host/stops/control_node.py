"""Runs Ansible so that no task can reboot this machine.

Ansible runs as `nobody`, cannot gain privileges, has its own PID namespace, and sees an empty /usr/sbin and /run.
A lab host's `shutdown` only creates the file `off`, and the test then restarts that host's servers."""

import pathlib
import shutil
import subprocess
import uuid

_SANDBOX = """
mount -t tmpfs none /usr/sbin
mount -t tmpfs none /run
exec setpriv --reuid=nobody --regid=nogroup --clear-groups --no-new-privs --bounding-set=-all --pdeathsig=keep \
  env -i HOME="$PWD" PATH="$PWD:/usr/bin" LANG=C.UTF-8 sh -c "$0"
"""
_UNSHARE = ("unshare", "--mount", "--propagation=private", "--pid", "--fork", "--kill-child", "--mount-proc")
_SETTINGS = "[defaults]\npipelining = true\ninternal_poll_interval = 0.1\nremote_tmp = $HOME/tmp\n"
_VARIABLES = "ansible_connection=lab ansible_user=root ansible_python_interpreter=/usr/bin/python3"


class ControlNode:
    def __init__(self, home, program, hosts, playbook):
        self._home, self._hosts = home, hosts
        shutil.copytree(pathlib.Path(__file__).with_name("connection_plugins"), home / "connection_plugins")
        shutil.copy(program, home / "quorumwatch")
        (home / "ansible.cfg").write_text(_SETTINGS)
        (home / "reboot.yml").write_text(playbook)
        (home / "inventory").write_text("[databases]\n" + "".join(f"{host} {_VARIABLES}\n" for host in hosts))
        for host in hosts:
            shutdown = home / host / "sbin/shutdown"
            shutdown.parent.mkdir(parents=True)
            shutdown.write_text(f"#!/bin/sh\ntouch {home / host}/off\n")
            shutdown.chmod(0o755)
            self.mark_booted(host)
        subprocess.run(["chown", "-R", "nobody:", home], check=True)

    def start(self, network, command):
        """`network` is a prefix that enters a network namespace."""
        with open(self._home / "output", "w", encoding="utf-8") as output:
            sandboxed = [*network, *_UNSHARE, "sh", "-ec", _SANDBOX, command]
            return subprocess.Popen(sandboxed, cwd=self._home, stdin=subprocess.DEVNULL, stdout=output, stderr=output)

    def output(self):
        return (self._home / "output").read_text()

    def shutting_down(self):
        return [host for host in self._hosts if (self._home / host / "off").exists()]

    def mark_booted(self, host):
        (self._home / host / "boot_id").write_text(f"{uuid.uuid4()}\n")
        (self._home / host / "off").unlink(missing_ok=True)
