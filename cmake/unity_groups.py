#!/usr/bin/env python3.15
"""Groups source files for a unity build, in which headers and templates are compiled once per group.

    unity_groups.py SIZE FILE...   full paths; prints "FILE;GROUP;FILE;GROUP..." for qw_unity(), with about SIZE files in a group

Two files share a group only if neither adds a meaning to a name that the other declares or uses at namespace scope.
This relies on clang-format: declarations in a namespace start in the first column, and a comment marks the namespace's end.
"""

import functools
import itertools
import math
import os
import re
import sys
from typing import NamedTuple

DROPPED = re.compile(r"""//[^\n]*|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"|'(?:\\[^'\n]+|[^'\\\n])\'""", re.DOTALL)
NAMESPACE = re.compile(r"(?:inline )?namespace ?([\w:]*) \{")
NAMESPACE_END = re.compile(r"^\}  // namespace.*", re.MULTILINE)
# clang-format adds no comment to the end of a namespace with one line.
SHORT_NAMESPACE = re.compile(r"^(namespace ?[\w:]* \{\n+.*\n+)\}$", re.MULTILINE)
TEMPLATE = re.compile(r"^template <[^\n]*>\n(?: +requires .*\n)?", re.MULTILINE)
TYPE = re.compile(r"(?:struct|class|enum(?: class)?|union|concept)\s+(?:\[\[\w+\]\] )?([\w:]+)")
ALIAS = re.compile(r"(?:using|namespace) (\w+)\s*=")
ANGLES = re.compile(r"<[^<>]*>|\[[^\]]*\]")
ENUMERATOR = re.compile(r"[{,]\s*(\w+)")
CONSTANT = re.compile(r"k[A-Z]")
# <linux/tcp.h> conflicts with <netinet/tcp.h>, and a using-directive introduces names that it does not list.
COMPILED_ALONE = re.compile(r"^(#include <linux/|using namespace (?!std::\w+_literals))", re.MULTILINE)


class Declaration(NamedTuple):
    name: str
    namespace: str
    private: bool
    # The same for declarations that may be repeated: an alias's target, or else the file.
    meaning: str


def declared(text: str) -> dict[str, str]:
    """The names that one declaration introduces, each with its target if it is an alias."""
    if found := ALIAS.match(text):
        return {found[1]: text.split(";")[0]}
    if text.startswith("using "):
        return {name: scope + name for scope, name in re.findall(r"(\w[\w:]*::)(\w+)[,;]", text)}
    if found := TYPE.match(text):
        enumerators = ENUMERATOR.findall(text) if re.match(r"enum (?!class)", text) else []
        return dict.fromkeys([found[1], *enumerators], "")

    head = text
    while ANGLES.search(head):
        head = ANGLES.sub("", head)
    names = re.findall(r"[\w:]+", re.split(r"[({=;]", head, maxsplit=1)[0])[-1:]
    # `constexpr int kOne = 1, kTwo = 2;`
    if re.match(r"[^(]*[={]", head):
        names += re.findall(r",\s+(k[A-Z]\w*)(?: =|\{)", head)
    # A name in capitals is a macro, such as TEST.
    return {name: "" for name in names if not name.isupper() and name != "static_assert"}


@functools.cache
def text_of(path: str) -> str:
    with open(path, encoding="utf-8") as file:
        return file.read()


@functools.cache
def code_of(path: str) -> str:
    """Without comments and literals, and with a NUL at the end of each namespace."""
    marked = SHORT_NAMESPACE.sub("\\1\0", NAMESPACE_END.sub("\0", text_of(path)))
    return TEMPLATE.sub("", DROPPED.sub("", marked))


class Statement(NamedTuple):
    text: str
    scopes: tuple[str, ...]

    @property
    def namespace(self) -> str:
        return "".join(scope + "::" for scope in self.scopes if scope)


@functools.cache
def statements(path: str) -> list[Statement]:
    """The declarations and definitions at namespace scope."""
    found: list[Statement] = []
    scopes: list[str] = []
    for part in re.split(r"\n(?=[^\s}])", code_of(path)):
        if opened := NAMESPACE.match(part):
            scopes.append(opened[1])
        elif part.startswith("\0"):
            del scopes[-1:]
        else:
            found.append(Statement(part, tuple(scopes)))
    return found


@functools.cache
def words(path: str, namespace: str) -> set[str]:
    """The unqualified names in the code that is inside `namespace`."""
    inside = "\n".join(each.text for each in statements(path) if each.namespace.startswith(namespace))
    return set(re.findall(r"(?<![.\w>])(?<!std::)[A-Za-z_]\w*", inside))


@functools.cache
def headers(path: str) -> set[str]:
    """Those of ours, with what they include."""
    names = re.findall(r'^#include "([^"]+)"', text_of(path), re.MULTILINE)
    named = {
        name
        for declared in names
        for name in (declared, os.path.join(os.path.dirname(path), declared))
        if os.path.exists(name)
    }
    return named.union(*map(headers, named))


def imported_enumerators(text: str, path: str) -> dict[str, str]:
    """As declared(), for `using enum`."""
    if not (found := re.match(r"using enum (?:\w+::)*(\w+);", text)):
        return {}
    code = "".join(map(code_of, headers(path) | {path}))
    bodies = "".join(re.findall(rf"enum class {found[1]}\b[^{{;]*(\{{[^}}]*)", code))
    return dict.fromkeys(ENUMERATOR.findall(bodies), found[1])


@functools.cache
def declarations(path: str) -> set[Declaration]:
    found: set[Declaration] = set()
    for statement in statements(path):
        text = statement.text
        if not text.startswith("#"):
            for name, target in (imported_enumerators(text, path) or declared(text)).items():
                private = path.endswith(".cpp") and (
                    "" in statement.scopes or bool(target) or text.startswith("static ")
                )
                found.add(Declaration(name, statement.namespace, private, target or path))
    return found


Names = dict[str, list[Declaration]]


@functools.cache
def visible(path: str) -> Names:
    """What a source and its headers declare."""
    names: Names = {}
    for file in headers(path) | {path}:
        for declaration in declarations(file):
            names.setdefault(declaration.name, []).append(declaration)
    return names


def changes(own: Declaration, path: str, other: str, *, other_is_later: bool) -> bool:
    """Whether the private declaration `own` of `path` hides, overloads or redefines a name of `other` or its headers."""
    foreign = visible(other).get(own.name, [])
    if own in foreign:
        return False
    if not foreign:
        # A local constant or type alias with the same name would fail -Wshadow.
        can_be_shadowed = bool(CONSTANT.match(own.name) or ALIAS.match(own.meaning))
        return other_is_later and can_be_shadowed and own.name in words(other, own.namespace)
    foreign = [each for each in foreign if each.meaning != own.meaning and own.namespace.startswith(each.namespace)]
    if any(each.namespace == own.namespace and each not in visible(path)[own.name] for each in foreign):
        return True
    # Any other declaration matters only to later code that uses the name where `own` is visible.
    later = (headers(other) - headers(path)) | {other} if foreign and other_is_later else set()
    return any(own.name in words(file, own.namespace) for file in later)


@functools.cache
def private_declarations(path: str) -> list[Declaration]:
    return [own for own in declarations(path) if own.private]


def can_follow(earlier: str, later: str) -> bool:
    return not (
        any(changes(own, earlier, later, other_is_later=True) for own in private_declarations(earlier))
        or any(changes(own, later, earlier, other_is_later=False) for own in private_declarations(later))
    )


def insert(path: str, group: list[str]) -> bool:
    """Adds the file as late as possible, and returns whether the group has a place for it."""
    place = next((index for index, member in enumerate(group) if not can_follow(member, path)), len(group))
    if not all(can_follow(path, member) for member in group[place:]):
        return False
    group.insert(place, path)
    return True


def shares(paths: list[str], size: int) -> list[list[str]]:
    """Divides the files evenly. Each directory stays whole, so that a new file rarely changes a second group."""
    count = math.ceil(len(paths) / size)
    parts: list[list[str]] = [[] for _ in range(count)]
    position = 0
    for _, entries in itertools.groupby(paths, os.path.dirname):
        files = list(entries)
        parts[(position + len(files) // 2) * count // len(paths)] += files
        position += len(files)
    return [part for part in parts if part]


def grouped(paths: list[str], size: int) -> list[list[str]]:
    """A file that clashes with its neighbours joins the smallest group that accepts it."""
    shared = sorted(os.path.relpath(path) for path in paths if not COMPILED_ALONE.search(text_of(path)))
    groups: list[list[str]] = []
    displaced: list[str] = []
    for share in shares(shared, size):
        groups.append([])
        displaced += [path for path in share if not insert(path, groups[-1])]
    extra: list[list[str]] = []
    for path in displaced:
        if not any(insert(path, group) for group in (*sorted(groups, key=len), *extra)):
            extra.append([path])
    return groups + extra


if __name__ == "__main__":
    os.chdir(os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
    numbered = enumerate(grouped(sys.argv[2:], int(sys.argv[1])))
    print(";".join(f"{os.path.abspath(path)};{number}" for number, group in numbered for path in group), end="")
