"""Selects the files that clang-tidy, ruff and mypy read. Files that release 955eb63 already had are exempt, wherever they have moved."""
import os
import subprocess
import sys

HERE = os.path.dirname(os.path.realpath(__file__))
ROOT = os.path.realpath(os.path.join(HERE, "..", ".."))
EXEMPT = "955eb6376fd8"
NOT_HERE = 77


def git(*words, root=ROOT):
    """The NUL-separated fields that git prints."""
    done = subprocess.run(["git", "-C", root, *words], capture_output=True, text=True, check=True)
    return [field for field in (one.strip("\n") for one in done.stdout.split("\0")) if field]


def need(commit, root):
    if subprocess.run(["git", "-C", root, "cat-file", "-e", commit + "^{commit}"], capture_output=True, check=False).returncode != 0:
        print(f"NOT TESTED: new files cannot be identified without the git history since {commit}")
        sys.exit(NOT_HERE)


def added(since=EXEMPT, root=ROOT):
    """The files that `since` did not have, committed or not."""
    need(since, root)
    old = set(git("ls-tree", "-rz", "--name-only", since, root=root))
    # Commit by commit: compared end to end, a file that has moved and then changed a lot would count as new.
    moves = ("-z", "-M", "-l0", "--name-status", "--diff-filter=R")
    fields = git("log", "--reverse", "--topo-order", "--format=", *moves, f"{since}..", root=root) + git("diff", *moves, "HEAD", root=root)
    for source, destination in zip(fields[1::3], fields[2::3], strict=True):
        if source in old:
            old.remove(source)
            old.add(destination)
    present = git("ls-files", "-z", "--cached", "--others", "--exclude-standard", root=root)
    return sorted(path for path in set(present) - old
                  if os.path.isfile(os.path.join(root, path)) and not path.startswith("tests/lint/samples/"))


def base():
    with open(os.path.join(HERE, "base"), encoding="ascii") as file:
        return file.read().strip()


def changed_since(commit, paths, root=ROOT):
    """Those of `paths` whose content `commit` does not have under any name."""
    need(commit, root)
    known = {entry.split()[2] for entry in git("ls-tree", "-rz", commit, root=root)}
    hashes = subprocess.run(["git", "-C", root, "hash-object", "--stdin-paths"], input="".join(path + "\n" for path in paths),
                            capture_output=True, text=True, check=True).stdout.split()
    return [path for path, content in zip(paths, hashes, strict=True) if content not in known]


def is_python(path):
    if os.path.splitext(path)[1]:
        return path.endswith(".py")
    with open(os.path.join(ROOT, path), "rb") as file:
        line = file.readline()
    return line.startswith(b"#!") and b"python3" in line
