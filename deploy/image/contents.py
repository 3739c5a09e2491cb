#!/usr/bin/env python3.15
"""Writes the directories that the Dockerfile's last stage copies into the image.

deploy/image/contents.py PROGRAM DIRECTORY
"""

import sys
import tempfile
from pathlib import Path

import debian
import root
import tree

HERE = Path(__file__).resolve().parent
CHECKOUT = HERE.parents[1]


def own_files(program: str) -> dict[str, tree.Entry]:
    """The program, its rules, default configuration and licence, and the mount points that the manifests use."""
    entries = {
        "usr/bin/quorumwatch": tree.file(root.stripped(program), 0o755),
        "etc/quorumwatch/quorumwatch.yml": tree.file((HERE / "quorumwatch.yml").read_bytes()),
        "etc/quorumwatch/config": tree.folder(),
        "usr/share/doc/quorumwatch/copyright": tree.file((CHECKOUT / "deploy/debian/copyright").read_bytes()),
        "usr/share/doc/quorumwatch/LICENSE": tree.file((CHECKOUT / "LICENSE").read_bytes()),
    }
    for rules in (CHECKOUT / "dashboards/alerts").glob("*.rules.yml"):
        entries["usr/share/quorumwatch/rules/" + rules.name] = tree.file(rules.read_bytes())
        # One link per file: users can mount their own rules over this directory, which therefore cannot be a link.
        entries["etc/quorumwatch/rules/" + rules.name] = tree.link("../../../usr/share/quorumwatch/rules/" + rules.name)
    return tree.with_folders(entries)


def fetched(program: str, mirror: debian.Mirror) -> list[debian.Package]:
    """The newest versions of the packages that the program needs."""
    names = {*root.needed_packages(program).values(), *root.OTHERS}
    packages = mirror.fetch(sorted(names))
    while more := root.documents_elsewhere(packages):
        names |= more
        packages = mirror.fetch(sorted(names))
    mirror.forget(but=packages)
    return packages


def given(program: str, directory: str) -> list[debian.Package]:
    """The packages in a directory, which must include all that the program needs."""
    packages = [debian.Package(str(path)) for path in sorted(Path(directory).glob("*.deb"))]
    names = [package.name for package in packages]
    missing = {*root.needed_packages(program).values(), *root.OTHERS, *root.documents_elsewhere(packages)} - set(names)
    twice = {name for name in names if names.count(name) > 1}
    if missing or twice:
        raise SystemExit(f"image: {directory} must have each of these once: {' '.join(sorted(missing | twice))}")
    return packages


def write(program: str, packages: list[debian.Package], directory: str) -> None:
    tree.write(root.base(program, packages), f"{directory}/base")
    tree.write(own_files(program), f"{directory}/program")
    # Writable by the image's user, and by any other user that a runtime puts into group 0.
    tree.write({"quorumwatch": tree.folder(0o770)}, f"{directory}/state")


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    program, directory = sys.argv[1:]
    with tempfile.TemporaryDirectory(prefix="qw-image-") as cache:
        try:
            write(program, fetched(program, debian.Mirror(cache)), directory)
        except debian.NoMirror as why:
            sys.exit(f"image: cannot download the Debian packages: {why}")


if __name__ == "__main__":
    main()
