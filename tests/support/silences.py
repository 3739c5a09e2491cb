"""Uses the `Silence` link of a notification, as a person would."""

import re
import subprocess
import urllib.parse

from support.waiting import PATIENCE


def filter_of(text: str) -> str:
    link = re.search(r"(?m)^Silence: http\S+/#/silences/new\?filter=(\S+)$", text)
    assert link, text
    return urllib.parse.unquote(link[1])


def create_silence(alertmanager: str, text: str) -> None:
    matchers = re.findall(r'\w+[=!]~?=?"[^"]*"', filter_of(text))
    command = ["amtool", f"--alertmanager.url={alertmanager}", "silence", "add", "--author=test", "--comment=test"]
    subprocess.run([*command, *matchers], check=True, stdout=subprocess.DEVNULL, timeout=PATIENCE)
