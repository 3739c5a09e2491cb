"""The parts of tests/support/lab/lab."""
