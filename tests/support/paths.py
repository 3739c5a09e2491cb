"""Where the checkout and the build under test are."""

import os

ROOT = os.path.realpath(os.path.join(os.path.dirname(os.path.realpath(__file__)), "..", ".."))
# ctest sets the variable. A test that is run by hand takes the release build, if there is one.
_PRESET = "release" if os.path.exists(os.path.join(ROOT, "build/release/quorumwatch")) else "dev"
BUILD = os.path.abspath(os.environ.get("QW_BUILD_DIR") or os.path.join(ROOT, "build", _PRESET))
DAEMON = os.path.join(BUILD, "quorumwatch")
LAB = os.path.join(ROOT, "tests/support/lab/lab")
