"""Container images made of this machine's programs, for nodes that can reach no registry."""

import hashlib
import io
import json
import os
import re
import shutil
import subprocess
import tarfile

from .command import run
from .errors import LabError


def archive(name: str, programs: list[str], entrypoint: list[str]) -> bytes:
    """An image in the format of `docker save`, with the programs in /usr/bin and the libraries that they need."""
    files = {}
    for program in programs:
        path = shutil.which(program)
        if path is None:
            raise LabError(f"{program} is not installed (tests/packages installs it)")
        files["usr/bin/" + os.path.basename(program)] = path
        for library in re.findall(r"(/\S+) \(0x", run(["ldd", path], check=False)):
            # The image has no ld.so.conf, so the loader would not find the compiler's runtime in /opt.
            inside = library if library.startswith(("/lib", "/usr/lib")) else f"/usr/lib/{os.path.basename(library)}"
            files[inside[1:]] = library
    layer = io.BytesIO()
    with tarfile.open(fileobj=layer, mode="w", dereference=True) as tar:
        for inside, path in files.items():
            tar.add(path, inside, filter=_owned_by_root)
    config = {
        "architecture": run(["dpkg", "--print-architecture"]).strip(),
        "os": "linux",
        "config": {"Env": ["PATH=/usr/bin"], "Entrypoint": entrypoint},
        "rootfs": {"type": "layers", "diff_ids": ["sha256:" + hashlib.sha256(layer.getbuffer()).hexdigest()]},
    }
    manifest = [{"Config": "config.json", "RepoTags": [name], "Layers": ["layer.tar"]}]
    image = io.BytesIO()
    with tarfile.open(fileobj=image, mode="w") as tar:
        for member, data in (
            ("manifest.json", json.dumps(manifest).encode()),
            ("config.json", json.dumps(config).encode()),
            ("layer.tar", layer.getvalue()),
        ):
            entry = tarfile.TarInfo(member)
            entry.size = len(data)
            tar.addfile(entry, io.BytesIO(data))
    return image.getvalue()


def load(inside: list[str], image: bytes, repository: str = "") -> None:
    """Imports an archive on the node that `inside` enters. An OCI archive has only a tag, and needs `repository`."""
    name = [f"--base-name={repository}"] if repository else []
    done = subprocess.run(
        [*inside, "ctr", "--namespace=k8s.io", "images", "import", *name, "-"],
        input=image,
        capture_output=True,
        check=False,
    )
    if done.returncode != 0:
        raise LabError(f"cannot import the image: {done.stderr.decode(errors='replace')}")


def _owned_by_root(entry: tarfile.TarInfo) -> tarfile.TarInfo:
    entry.uid, entry.gid, entry.mode = 0, 0, 0o755
    return entry
