#!/usr/bin/python3
"""Groups the source files of a directory for a unity build, in which headers and templates are parsed once per group.

    unity_groups.py FILE...        full paths; prints "FILE;GROUP;FILE;GROUP..." for qw_unity()

Two files share a group only if no private name of either occurs in the other, so grouping never changes what a name means.
This relies on clang-format: declarations in a namespace start in the first column, and a comment marks the namespace's end.
"""
import functools
import os
import re
import sys

# Of one group: more of them gain little, and hold back the cores that have nothing else left.
MOST_FILES = 8
MOST_BYTES = 80_000

DROPPED = re.compile(r'''//[^\n]*|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"|'(?:\\[^'\n]+|[^'\\\n])\'''', re.DOTALL)
END = "}  // namespace\n"
PRIVATE = re.compile(r"^namespace \{\n(.*?)^\0", re.DOTALL | re.MULTILINE)
TEMPLATE = re.compile(r"^template <[^\n]*>\n", re.MULTILINE)
TYPE = re.compile(r"(?:struct|class|enum(?: class)?|union)\s+(\w+)")
ALIAS = re.compile(r"using (?:(\w+)\s*=|(?:enum )?[\w:]*::(\w+);)")
ANGLES = re.compile(r"<[^<>]*>|\[[^\]]*\]")


def declared(text: str) -> list[str]:
    """The name or names that one declaration makes."""
    if found := TYPE.match(text) or ALIAS.match(text):
        return [name for name in found.groups() if name]
    head = re.split(r"[({=;]", text, maxsplit=1)[0]
    while ANGLES.search(head):
        head = ANGLES.sub("", head)
    names = re.findall(r"\w+", head)[-1:]
    # `constexpr int kOne = 1, kTwo = 2;`; what is all capitals is a macro, such as TEST.
    return [name for name in names + re.findall(r", (k[A-Z]\w*)", text) if not name.isupper()]


@functools.cache
def text_of(path: str) -> str:
    with open(path, encoding="utf-8") as file:
        return file.read()


@functools.cache
def words(path: str) -> set[str]:
    return set(re.findall(r"(?<![.\w>])[A-Za-z_]\w*", DROPPED.sub("", text_of(path))))


@functools.cache
def headers(path: str) -> set[str]:
    """Those of ours, with what they include."""
    names = re.findall(r'^#include "([^"]+)"', text_of(path), re.MULTILINE)
    named = {name for one in names for name in (one, os.path.join(os.path.dirname(path), one)) if os.path.exists(name)}
    return named.union(*map(headers, named))


def words_of(paths: set[str]) -> set[str]:
    return set().union(*map(words, paths))


@functools.cache
def private(path: str) -> set[str]:
    """Names that the file keeps to itself."""
    text = TEMPLATE.sub("", DROPPED.sub("", text_of(path).replace(END, "\0")))
    return {name for block in PRIVATE.findall(text) for part in re.split(r"\n(?=[^\s}#])", "\n" + block) for name in declared(part.strip())}


class Group:
    """What is compiled as one, in this order."""

    def __init__(self) -> None:
        self.paths: list[str] = []
        self.private: set[str] = set()
        self.headers: set[str] = set()
        self.size = 0

    def takes(self, path: str) -> bool:
        if len(self.paths) == MOST_FILES or self.size + len(text_of(path)) > MOST_BYTES:
            return False
        # What comes after a private name must not mean it, and a private name must not meet what it does not meet alone.
        after = words(path) | words_of(headers(path) - self.headers)
        return not self.private & after and not private(path) & words_of(self.headers - headers(path))

    def add(self, path: str) -> None:
        self.paths.append(path)
        self.private |= private(path)
        self.headers |= headers(path)
        self.size += len(text_of(path))


def system_of(path: str) -> str:
    """Each system has its own groups, so that a new file does not regroup and recompile the other systems."""
    found = re.search(r"/systems/(\w+)/", path)
    return found[1] if found else ""


def main(paths: list[str]) -> None:
    by_system: dict[str, list[Group]] = {}
    for path in sorted(os.path.relpath(path) for path in paths):
        # <linux/tcp.h> and <netinet/tcp.h> conflict.
        if "#include <linux/" in text_of(path):
            continue
        groups = by_system.setdefault(system_of(path), [])
        group = next((one for one in groups if one.takes(path)), None)
        if not group:
            group = Group()
            groups.append(group)
        group.add(path)
    print(";".join(f"{os.path.abspath(path)};{system}{number}" for system, groups in by_system.items()
                   for number, group in enumerate(groups) for path in group.paths), end="")


if __name__ == "__main__":
    os.chdir(os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
    main(sys.argv[1:])
