"""Selects the files that clang-tidy, ruff and mypy read. Files that release 955eb63 already had are exempt, wherever they have moved."""

import io
import os
import pathlib
import re
import subprocess
import sys
import tarfile

HERE = os.path.dirname(os.path.realpath(__file__))
ROOT = os.path.realpath(os.path.join(HERE, "..", ".."))
EXEMPT = "955eb6376fd8"
# The latest release that is known to be published, with or without a tag.
PUBLISHED = "0.7.0"
# A later state of main that is known to be published. Advance it when clang-tidy or the gate's live tests take too long.
PUBLISHED_COMMIT = "e189012f"
NOT_HERE = 77
INCLUDE = re.compile(rb'^#include "(?:\w+/)*([\w.]+)"$', re.M)


def git(*words, root=ROOT):
    """The NUL-separated fields that git prints."""
    done = subprocess.run(["git", "-C", root, *words], capture_output=True, text=True, check=True)
    return [field for field in (path.strip("\n") for path in done.stdout.split("\0")) if field]


def need(commit, root):
    if (
        subprocess.run(
            ["git", "-C", root, "cat-file", "-e", commit + "^{commit}"], capture_output=True, check=False
        ).returncode
        != 0
    ):
        print(f"NOT TESTED: new files cannot be identified without the git history since {commit}")
        sys.exit(NOT_HERE)


def added(since=EXEMPT, root=ROOT):
    """The files that `since` did not have, committed or not."""
    need(since, root)
    old = set(git("ls-tree", "-rz", "--name-only", since, root=root))
    # Commit by commit: compared end to end, a file that has moved and then changed a lot would count as new.
    moves = ("-z", "-M", "-l0", "--name-status", "--diff-filter=R")
    fields = git("log", "--reverse", "--topo-order", "--format=", *moves, f"{since}..", root=root) + git(
        "diff", *moves, "HEAD", root=root
    )
    for source, destination in zip(fields[1::3], fields[2::3], strict=True):
        if source in old:
            old.remove(source)
            old.add(destination)
    present = git("ls-files", "-z", "--cached", "--others", "--exclude-standard", root=root)
    return sorted(
        path
        for path in set(present) - old
        if os.path.isfile(os.path.join(root, path)) and not path.startswith("tests/lint/samples/")
    )


def optional(*words, root):
    """What git prints, or "" if it fails."""
    done = subprocess.run(["git", "-C", root, *words], capture_output=True, text=True, check=False)
    return done.stdout.strip() if done.returncode == 0 else ""


def last_release(root):
    """The commit and the name of the newest release that cannot be part of the submission under test, or None."""
    if tags := optional(
        "tag", "--list", "v[0-9]*", "--merged", "HEAD", "--no-contains", "HEAD", "--sort=-version:refname", root=root
    ).split():
        return git("rev-parse", tags[0] + "^{commit}", root=root)[0], tags[0]
    versions = re.findall(r"^## (\d\S*)", optional("show", "HEAD:CHANGELOG.md", root=root), re.M)
    # Git does not record where a submission began, so any number of its commits may precede and follow the newest heading.
    if versions[:1] != [PUBLISHED]:
        del versions[:1]
    if not versions:
        return None
    # The commit that added the heading: a later one, which corrects the date, may belong to the submission too.
    heading = "^## " + versions[0].replace(".", r"\.").replace("+", r"\+") + "( |$)"
    commits = optional("log", "--topo-order", "--format=%H", "-G", heading, "--", "CHANGELOG.md", root=root).split()
    return (commits[-1], versions[0]) if commits else None


def base(root=ROOT, environment=os.environ):
    """The commit that changes are measured from, and why it was selected."""
    if named := environment.get("QW_LINT_BASE"):
        commit = optional("rev-parse", "--verify", named + "^{commit}", root=root)
        if not commit:
            sys.exit(f"QW_LINT_BASE: {named} is not a commit of this repository")
        return commit, "from QW_LINT_BASE"
    fork = optional("merge-base", "HEAD", "@{upstream}", root=root)
    if fork and fork != git("rev-parse", "HEAD", root=root)[0]:
        return fork, "the merge base with the upstream branch"
    if release := last_release(root):
        published = optional("rev-parse", "--verify", PUBLISHED_COMMIT + "^{commit}", root=root)
        if published in optional("rev-list", "--ancestry-path", f"{release[0]}..HEAD~", root=root).split():
            return published, "the latest published main"
        return release[0], f"release {release[1]}"
    return git("rev-list", "--max-parents=0", "HEAD", root=root)[0].split()[-1], "the first commit"


def essence(text):
    """A C++ file without its blank lines, and without the directories and the order of the project's includes."""
    return tuple(sorted(INCLUDE.findall(text))), tuple(filter(None, INCLUDE.sub(b"", text).splitlines()))


def changed_since(commit, paths, root=ROOT):
    """Those of the C++ files `paths` whose code `commit` does not have under any name."""
    need(commit, root)
    packed = subprocess.run(["git", "-C", root, "archive", commit, "*.[ch]pp"], capture_output=True, check=True).stdout
    with tarfile.open(fileobj=io.BytesIO(packed)) as archive:
        known = {essence(archive.extractfile(member).read()) for member in archive if member.isfile()}
    return [path for path in paths if essence(pathlib.Path(root, path).read_bytes()) not in known]


def is_python(path):
    if os.path.splitext(path)[1]:
        return path.endswith(".py")
    with open(os.path.join(ROOT, path), "rb") as file:
        line = file.readline()
    return line.startswith(b"#!") and b"python" in line
