"""Ansible's connection to a lab host. It works only inside the sandbox of ../control_node.py."""

import os
import pathlib
import shutil
import subprocess

from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.plugins.connection import ConnectionBase

DOCUMENTATION = """
name: lab
short_description: Runs commands in namespaces that have a lab host's own shutdown command and boot ID.
"""

_UNSHARE = ("unshare", "--map-root-user", "--mount", "--net", "--pid", "--fork")
_ENTER = 'mount --bind "$0/sbin" /usr/sbin && mount --bind "$0/boot_id" /proc/sys/kernel/random/boot_id && sh -c "$1"'


class Connection(ConnectionBase):
    transport, has_pipelining = "lab", True

    def _connect(self):
        return self

    def exec_command(self, cmd, in_data=None, sudoable=True):
        if os.geteuid() == 0 or os.listdir("/usr/sbin") or os.path.exists("/run/systemd"):
            raise AnsibleError("the lab connection must run inside its sandbox")
        host = pathlib.Path.home() / self._play_context.remote_addr
        if (host / "off").exists():
            raise AnsibleConnectionFailure(f"{host.name} is off")
        command = [*_UNSHARE, "sh", "-c", _ENTER, host, cmd]
        done = subprocess.run(command, input=in_data or b"", capture_output=True, check=False)
        return done.returncode, done.stdout, done.stderr

    def put_file(self, in_path, out_path):
        shutil.copyfile(in_path, out_path)

    fetch_file = put_file

    def close(self):
        """Each command has its own process."""

    reset = close
