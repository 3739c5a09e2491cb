#!/usr/bin/env python3.15
"""Writes the C++ code blocks of probes/README.md to a directory: extract.py README OUT

A block's info string names its file ("```cpp probes/systems/toy/toy.cpp").
"""
import os
import re
import sys

readme, out = sys.argv[1:]
with open(readme) as text:
    files = dict(re.findall(r"^```cpp (\S+)\n(.*?)^```", text.read(), re.M | re.S))
expected = ["probes/systems/toy/toy.cpp", "tests/unit/systems/toy/toy_test.cpp"]
if sorted(files) != expected:
    sys.exit(f"{readme}: the example must have one code block for each of {', '.join(expected)}; found {sorted(files)}")

for path, content in files.items():
    with open(os.path.join(out, os.path.basename(path)), "w") as target:
        target.write(content)
