"""The Python libraries of tests/requirements.txt, for the lab's programs, which do not start through tests/python."""

import os
import sys

from .conda import CACHE


def use() -> None:
    sys.path.insert(0, os.path.join(CACHE, "python"))
