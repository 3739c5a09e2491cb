"""A kept run is one archive, with all that is needed to replay and judge it. README.md describes its files."""

import json
import pathlib
import re
import tarfile

from support.multi_host import recordings


def path_of(seed, directory):
    return pathlib.Path(directory, f"{seed}.tar.xz")


def save(directory, record, packed_by_host, texts):
    """`texts` are further files by name. The secrets that they refer to are replaced with a placeholder."""
    secrets = re.findall(r'(?:password|token)_file": "([^"]+)"', "".join(texts.values()))
    texts = {"run.json": json.dumps(record)} | texts | dict.fromkeys(secrets, "placeholder")
    recordings.save(str(record["seed"]), packed_by_host, record["machines"], directory, texts)


def load(path):
    """The record."""
    with tarfile.open(path) as archive:
        return json.load(archive.extractfile("run.json"))


def files(path):
    with tarfile.open(path) as archive:
        return {entry.name: archive.extractfile(entry).read() for entry in archive}


def extract(path, directory):
    for name, content in files(path).items():
        file = pathlib.Path(directory, name)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.touch(0o600)
        file.write_bytes(content)
