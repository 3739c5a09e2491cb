#!/usr/bin/env tests/python
"""Selects tests for tests/run, from the list that CMake writes (cmake/tests.cmake).

Prints one line for each build that is needed: the preset, a pattern for ctest, and the targets to build.
"""

import argparse
import os
import re
import subprocess
import sys

from support import includes
from support.paths import ROOT

DEFAULT_TIER = ("unit", "fuzz", "replay", "smoke")
# The first pattern that matches a source path gives the tests of that path.
TESTS_OF_SOURCE = [
    (r"(.*/)?CMakeLists\.txt|CMakePresets\.json|cmake/", "unit fuzz"),
    (r".*\.md$", ""),
    (r"probes/.*/system\.toml$", "unit.systems.all"),
    (r"probes/systems/(\w+)/wire/", r"unit.systems.\1 fuzz"),
    (r"probes/systems/(\w+)/", r"unit.systems.\1 unit.systems.all"),
    (r"probes/(.*/)?wire/", "unit.wire fuzz"),
    (r"probes/(signals|network|host)/", r"unit.\1"),
    (r"probes/", "unit.probes"),
    (r"daemon/main\.cpp", "smoke"),
    (r"(daemon|tests/unit)/alerting/templates/", "unit.alerting.rules"),
    (r"daemon/alerting/loading/", "unit.app"),
    (r"daemon/alerting/pipeline/", "unit.alerting.evaluation unit.history.replay"),
    (r"daemon/history/week/", "unit.web.pages"),
    (r"config/", "unit.config"),
    (r"dashboards/alerts/", "unit.alerting.rules replay"),
    (r"tests/fuzz/corpus/(\w+)/", r"fuzz.\1"),
    (r"tests/fuzz/(\w+)_fuzz\.cpp", r"fuzz.\1"),
    (r"tests/replay/traces/", "unit.history.replay"),
    (r"tests/support/lab/delayline/", "unit.delayline"),
    (r"tests/support/promql/", "unit.alerting.promql"),
    (r"tests/support/.*\.cpp$", "unit"),
    (r"tests/support/", "replay smoke"),
]


def read_list(path):
    """{name: the targets that its tests need}."""
    needs = {}
    with open(path, encoding="utf-8") as file:
        for line in filter(str.strip, file):
            name, *targets = line.split()
            needs.setdefault(name, set()).update(targets)
    return needs


def is_default(name):
    return name.split(".")[0] in DEFAULT_TIER


def below(prefix, names):
    return {name for name in names if (name + ".").startswith(prefix + ".")}


def pattern(names):
    """For ctest. The names of scripts are complete, and those of programs are followed by a suite, which begins with a capital."""
    return "^(" + "|".join(sorted(name.replace(".", "[.]") for name in names)) + ")($|[.][A-Z])" if names else ""


def listed_tests(table, path, names):
    """The tests in the first row of the table that matches the path, or None."""
    for source, tests in table:
        if found := re.match(source, path):
            return set().union(*(below(prefix, names) for prefix in found.expand(tests).split()))
    return None


def for_path(path, names):
    """The tests of a file, or of a directory if the path ends with a slash."""
    if (listed := listed_tests(TESTS_OF_SOURCE, path, names)) is not None:
        return listed
    path = re.sub(r"^daemon/", "tests/unit/", path)
    if not path.startswith("tests/"):
        return set()
    # A test's own file, or else the nearest directory that has tests.
    parts = path.removeprefix("tests/").removesuffix("_test.py").strip("/").split("/")
    while parts and not below(".".join(parts), names):
        parts.pop()
    nearest = ".".join(parts)
    # The programs of its subdirectories do not test a file of the directory itself.
    if nearest.startswith("unit.") and nearest in names and path != f"tests/{'/'.join(parts)}/":
        return {nearest}
    return below(nearest, names) if parts else set()


def for_name(word, names):
    """The tests of a path, of a directory below tests/, or of a system, as in `etcd`."""
    if os.path.exists(os.path.join(ROOT, word)) and ("/" in word or word == "config"):
        path = os.path.normpath(word)
        return for_path(path + "/" if os.path.isdir(os.path.join(ROOT, path)) else path, names)
    dotted = word.strip("/").replace("/", ".")
    return below(dotted, names) or {name for name in names if re.search(rf"\.{re.escape(dotted)}($|[._])", name)}


def for_changes(paths, names, sources):
    """A changed header counts as a change to each of `sources` that includes it, but selects only tests of the default tier."""
    chosen = set().union(*(for_path(path, names) for path in paths))
    if headers := {path for path in paths if path.endswith(".hpp")}:
        users = [source for source in sources if headers & includes.closure(source)]
        chosen |= set(filter(is_default, set().union(*(for_path(source, names) for source in users))))
    return {name for name in chosen if not name.startswith("deep.")}


def cpp_sources():
    listed = subprocess.run(
        ["git", "-C", ROOT, "ls-files", "-co", "--exclude-standard", "*.cpp"],
        capture_output=True,
        text=True,
        check=True,
    )
    return [path for path in listed.stdout.splitlines() if os.path.exists(os.path.join(ROOT, path))]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("list", help="tests.tsv of a build directory")
    parser.add_argument("words", nargs="*", help="systems, directories or files")
    parser.add_argument("--changed", action="store_true", help="the words are changed files, which need not have tests")
    parser.add_argument(
        "--full", action="store_true", help="select the tests of the full tier instead of those of the default tier"
    )
    options = parser.parse_intermixed_args()
    needs = read_list(options.list)
    chosen = for_changes(options.words, needs, cpp_sources()) if options.changed else set()
    for word in [] if options.changed else options.words:
        found = for_name(word, needs)
        default = set(filter(is_default, found))
        found = found - default if options.full or not default else default
        if not found:
            known = sorted({name.split(".")[-1] for name in needs if name.startswith(("unit.", "integration."))})
            sys.exit(f"tests/run: no tests match '{word}'. Name a directory or a file, or one of: {' '.join(known)}")
        chosen |= found
    for preset, names in (
        ("dev", set(filter(is_default, chosen))),
        ("release", {name for name in chosen if not is_default(name)}),
    ):
        if names:
            print(preset, pattern(names), *sorted(set().union(*(needs[name] for name in names))))


if __name__ == "__main__":
    main()
