#!/usr/bin/env python3
"""Writes the code blocks of probes/README.md to a folder: extract.py README REGISTRY OUT

A block's info string names its file ("```cpp probes/systems/toy/toy.cpp"). The block for probes/registry.cpp is the line to add there: it is
appended to the list in a copy of the registry.
"""
import os
import re
import sys

readme, registry, out = sys.argv[1:]
with open(readme) as text:
    files = dict(re.findall(r"^```cpp (\S+)\n(.*?)^```", text.read(), re.M | re.S))
wanted = ["probes/registry.cpp", "probes/systems/toy/toy.cpp", "tests/unit/systems/toy/toy_test.cpp"]
if sorted(files) != wanted:
    sys.exit(f"{readme}: the recipe must have one code block for each of {', '.join(wanted)}; found {sorted(files)}")

with open(registry) as source:
    text = source.read()
END = "  /* end of list */\n"
if text.count(END) != 1:
    sys.exit(f"{registry}: expected one line {END.strip()!r} after the list of kinds")
text = text.replace(END, files["probes/registry.cpp"] + END)

for name, content in (("toy.cpp", files["probes/systems/toy/toy.cpp"]),
                      ("toy_test.cpp", files["tests/unit/systems/toy/toy_test.cpp"]), ("registry.cpp", text)):
    with open(os.path.join(out, name), "w") as target:
        target.write(content)
