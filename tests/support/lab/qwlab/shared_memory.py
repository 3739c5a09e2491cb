"""Removes the System V shared memory segment that a killed PostgreSQL server leaves behind."""

from pathlib import Path

from .command import run


def release(lab_folder: str, server: str = "*") -> None:
    """Call this after the server has ended and before its data is deleted."""
    for path in Path(lab_folder, "data").glob(f"{server}/data/postmaster.pid"):
        try:
            lines = path.read_text(encoding="utf-8").splitlines()
            pid, (_, segment) = lines[0], lines[6].split()
            existing = [line.split() for line in Path("/proc/sysvipc/shm").read_text(encoding="ascii").splitlines()]
        except OSError, IndexError, ValueError:
            continue  # The server had not created its segment yet.
        # The creator must match, because the ID may belong to another program by now.
        for owner in (fields[7] for fields in existing if (fields[1], fields[4]) == (segment, pid)):
            # Without CAP_SYS_ADMIN, even root cannot remove another user's segment.
            run(["setpriv", "--reuid", owner, "ipcrm", "--shmem-id", segment], check=False)
