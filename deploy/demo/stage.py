"""What `run` and `incident` share: the build, a lab that ends with them, and the daemon in it."""

import collections
import contextlib
import os
import re
import signal
import subprocess
import time
from collections.abc import Iterator, Sequence
from typing import Any, NoReturn

import demo
from qwlab.network import namespaces_available

# What `lab show` prints.
Shown = dict[str, Any]
NAMESPACES = "network namespaces (root with CAP_SYS_ADMIN and CAP_NET_ADMIN)"


class _Stop(Exception):
    pass


@contextlib.contextmanager
def own_lab(with_build: bool, packages: str = "demo") -> Iterator[None]:
    """What is started within is removed at its end, or by Ctrl-C."""
    claim_directory()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, _stop)
    is_built = False
    try:
        if with_build:
            build(packages)
        if not os.access(os.path.join(demo.BUILD, "quorumwatch"), os.X_OK):
            raise demo.Trouble(f"{demo.BUILD}/quorumwatch does not exist; run without --no-build")
        is_built = True
        yield
    except _Stop:
        print("\ndemo: removing everything", flush=True)
        # The caller's block has not begun, and a context manager cannot skip it.
        if not is_built:
            raise SystemExit(0) from None
    finally:
        signal.signal(signal.SIGINT, signal.SIG_IGN)
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        demo.lab("down", "--remove")


def _stop(*_: object) -> NoReturn:
    raise _Stop()


def claim_directory() -> None:
    """Refuses to stop a demo that runs in another terminal, or to empty a directory that no demo created."""
    try:
        demo.lab("show")
    except demo.Trouble:
        pass
    else:
        raise demo.Trouble("a demo is already running; stop it with Ctrl-C in its terminal")
    if os.path.isdir(demo.FOLDER) and os.listdir(demo.FOLDER):
        if not os.path.exists(os.path.join(demo.FOLDER, "keeper.log")):
            raise demo.Trouble(f"{demo.FOLDER} is not empty and was not created by the demo; move it elsewhere")
        demo.lab("down", "--remove")
    try:
        os.makedirs(demo.FOLDER, exist_ok=True)
    except OSError as error:
        raise demo.Trouble(f"cannot create {demo.FOLDER}: {error.strerror}; set QW_DEMO_DIR to another path") from None


def build(packages: str) -> None:
    """Servers are fetched during the build. If Kafka's jars are unavailable, kafka_part reports it."""
    step("installing packages")
    must(["tests/packages", "build", packages])
    step("building the daemon (about 10 minutes on two cores the first time)")
    must(["cmake", "--preset", os.path.basename(demo.BUILD), "--log-level=WARNING"])
    fetch, targets = 'tests/packages "$0"', ["quorumwatch"]
    if packages != "loopback-demo":
        fetch += " && { tests/support/lab/kafka-jars >/dev/null 2>&1 || true; }"
        targets.append("delayline")
    with subprocess.Popen(["sh", "-c", fetch, packages], cwd=demo.ROOT) as servers:
        compile_all(["ninja", "-C", demo.BUILD, *targets])
    if servers.returncode != 0:
        raise demo.Trouble(f"tests/packages {packages} failed")


def must(command: list[str]) -> None:
    if subprocess.run(command, cwd=demo.ROOT, check=False).returncode != 0:
        raise demo.Trouble(f"{' '.join(command)} failed")


def compile_all(command: list[str]) -> None:
    """Prints the progress at most every 10 s, and the compiler's output if the build fails."""
    last_report = time.monotonic()
    output: collections.deque[str] = collections.deque(maxlen=60)
    ninja = subprocess.Popen(command, cwd=demo.ROOT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    try:
        for line in ninja.stdout or ():
            output.append(line)
            at = re.match(r"\[(\d+)/(\d+)\]", line)
            if at and time.monotonic() - last_report >= 10:
                last_report = time.monotonic()
                step(f"finished {at[1]} of {at[2]} build steps")
    except _Stop:
        ninja.terminate()
        raise
    finally:
        ninja.wait()
    if ninja.returncode != 0:
        raise demo.Trouble(f"{' '.join(command)} failed:\n{''.join(output)}")


def require_namespaces(what: str) -> None:
    if not namespaces_available():
        raise demo.Trouble(f"{what} needs {NAMESPACES}. Without options, deploy/demo/run needs no privileges.")


def start_if_there(system: str) -> None:
    """If a server cannot be fetched, the demo prints a notice and continues without it."""
    try:
        demo.lab("up", system)
    except demo.NotToBeHad as error:
        step(f"NO {system.upper()} in this demo: {error}")


def start_daemon(configuration: str, *lab_options: str, addresses: Sequence[str] = ()) -> None:
    path = os.path.join(demo.FOLDER, "quorumwatch.yml")
    write(path, configuration)
    demo.lab(
        "run",
        *lab_options,
        "quorumwatch",
        "--",
        os.path.join(demo.BUILD, "quorumwatch"),
        "run",
        f"--config.file={path}",
        f"--web.listen-address={demo.listen_address('quorumwatch', demo.DAEMON_PORT)}",
        *(f"--web.listen-address={address}" for address in addresses),
        f"--storage.path={demo.STATE}",
    )
    wait_for("quorumwatch")


def wait_for(part: str) -> None:
    def ready() -> bool:
        shown = demo.lab("show")
        if shown["nodes"][part]["state"] != "running":
            raise demo.Trouble(f"{part} exited:\n{last_words(shown['nodes'][part])}")
        return demo.fetch(demo.url(shown, part) + "/-/ready") is not None

    demo.until(ready, 30, f"{part} to be ready")


def watch(pages: Any) -> NoReturn:
    """Until Ctrl-C. Servers may die, that is what the demo is for; the daemon and Alertmanager may not."""
    shown = demo.lab("show")
    while True:
        time.sleep(1)
        for page in pages.new():
            print(f"page: {page}", flush=True)
        for part in ("quorumwatch", "alertmanager"):
            # Calling the lab takes a tenth of a second of CPU, so it is called only when a process is gone.
            if not os.path.exists(f"/proc/{shown['nodes'][part]['pid']}/exe"):
                shown = demo.lab("show")
                if shown["nodes"][part]["state"] == "dead":
                    raise demo.Trouble(f"{part} exited:\n{last_words(shown['nodes'][part])}")


def last_words(node: dict[str, Any]) -> str:
    with open(node["log"], encoding="utf-8", errors="replace") as file:
        return file.read()[-2000:]


def step(what: str) -> None:
    print(f"demo: {what}", flush=True)


def write(path: str, text: str) -> None:
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)
