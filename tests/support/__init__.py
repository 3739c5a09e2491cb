"""What the Python tests share. Their first line names tests/python, so run them from the top of the checkout."""

import os

# A daemon without --storage.path would write to the home directory, and inherit the state of an earlier test.
os.environ["STATE_DIRECTORY"] = ""
