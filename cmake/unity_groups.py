#!/usr/bin/env python3.15
"""Groups source files for a unity build, in which headers and templates are compiled once per group.

    unity_groups.py FILE...        full paths; prints "FILE;GROUP;FILE;GROUP..." for qw_unity()

Two files share a group only if neither adds a meaning to a name that the other declares or uses at namespace scope.
This relies on clang-format: declarations in a namespace start in the first column, and a comment marks the namespace's end.
"""

import functools
import os
import re
import sys
from typing import NamedTuple

# Larger groups gain little, and slow down the first edit of a file. A limit in bytes would regroup after an edit.
MAX_FILES = 36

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


@functools.cache
def words(path: str) -> set[str]:
    return set(re.findall(r"(?<![.\w>])(?<!std::)[A-Za-z_]\w*", code_of(path)))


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
    scopes: list[str] = []
    for part in re.split(r"\n(?=[^\s}])", code_of(path)):
        if opened := NAMESPACE.match(part):
            scopes.append(opened[1])
        elif part.startswith("\0"):
            del scopes[-1:]
        elif not part.startswith("#"):
            namespace = "".join(scope + "::" for scope in scopes if scope)
            for name, target in (imported_enumerators(part, path) or declared(part)).items():
                private = path.endswith(".cpp") and ("" in scopes or bool(target) or part.startswith("static "))
                found.add(Declaration(name, namespace, private, target or path))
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


def changes(own: Declaration, foreign: Declaration) -> bool:
    """Whether `own` hides, overloads or redefines `foreign`."""
    return own.namespace.startswith(foreign.namespace) and own.meaning != foreign.meaning


def clashes(path: str, other: str, *, other_is_later: bool) -> set[str]:
    """The private names of `path` that have another meaning in `other` or in its headers."""
    found = set()
    for own in declarations(path):
        foreign = visible(other).get(own.name, [])
        if not own.private or own in foreign:
            continue
        if not foreign:
            # A local constant or type alias with the same name would fail -Wshadow.
            can_be_shadowed = CONSTANT.match(own.name) or ALIAS.match(own.meaning)
            if other_is_later and can_be_shadowed and own.name in words(other):
                found.add(own.name)
            continue
        # A declaration that `path` already coexists with matters only to later code that uses the name.
        if not (other_is_later and own.name in words_after(path, other)):
            foreign = [declaration for declaration in foreign if declaration not in visible(path)[own.name]]
        if any(changes(own, declaration) for declaration in foreign):
            found.add(own.name)
    return found


def words_after(path: str, later: str) -> set[str]:
    return words(later).union(*map(words, headers(later) - headers(path)))


def fits(path: str, group: list[str]) -> bool:
    return len(group) < MAX_FILES and not any(
        clashes(member, path, other_is_later=True) or clashes(path, member, other_is_later=False) for member in group
    )


def grouped(paths: list[str]) -> list[list[str]]:
    groups: list[list[str]] = []
    for path in sorted(os.path.relpath(path) for path in paths):
        if COMPILED_ALONE.search(text_of(path)):
            continue
        if group := next((group for group in groups if fits(path, group)), None):
            group.append(path)
        else:
            groups.append([path])
    return groups


if __name__ == "__main__":
    os.chdir(os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
    numbered = enumerate(grouped(sys.argv[1:]))
    print(";".join(f"{os.path.abspath(path)};{number}" for number, group in numbered for path in group), end="")
