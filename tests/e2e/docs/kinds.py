"""What becomes of each code block of a document, and of each command in one. Read by tests/e2e/documents_test.py."""
import dataclasses
import re


@dataclasses.dataclass
class Run:
    """As printed, to the end: exit code 0."""


@dataclasses.dataclass
class Serve:
    """Runs until it is stopped; good once it is ready."""


@dataclasses.dataclass
class Instead:
    """Another command does the same without a cluster: what `pattern` finds is replaced, `tool` must be had."""
    tool: str
    changes: list


@dataclasses.dataclass
class Elsewhere:
    """Run by another test, which has these words."""
    test: str
    words: str


@dataclasses.dataclass
class ByHand:
    """Run by nobody. A program of ours that it starts must exist."""
    reason: str


@dataclasses.dataclass
class Config:
    """Goes through `quorumwatch check`, with the files that it names."""


@dataclasses.dataclass
class WebConfig:
    """Goes through `quorumwatch check --web.config.file`, and promtool's check."""


@dataclasses.dataclass
class Rules:
    """Goes through `quorumwatch check-rules`, and promtool's check."""


@dataclasses.dataclass
class Prometheus:
    """A configuration of Prometheus: goes through promtool's check."""


@dataclasses.dataclass
class Alertmanager:
    """An Alertmanager configuration: goes through `amtool check-config`."""


@dataclasses.dataclass
class Written:
    """A file that the commands after it read, named after the backticks."""


@dataclasses.dataclass
class Cpp:
    """Compiles, `...` taken out."""


@dataclasses.dataclass
class Shell:
    """Commands, each by COMMANDS."""


@dataclasses.dataclass
class Figure:
    """No command and no configuration."""
    reason: str


# Documents whose blocks have a test of their own, which reads them.
OWN_TEST = [
    (r"(docs/accounts|probes/(systems/\w+|network/\w+|host)/README)\.md", Elsewhere("tests/support/pasting.py", '("docs/accounts.md", *SYSTEM_PAGES)')),
    (r"docs/systems/\w+\.md", Elsewhere("tests/e2e/docs/generate", "readme_for_users(READMES[system])")),
    (r"dashboards/runbooks/Quorumwatch\w+\.md", Elsewhere("tests/e2e/runbooks_test.py", "runbook_pages.pages()")),
    (r"docs/production\.md", Elsewhere("tests/e2e/production_test.py", "blocks.of(GUIDE)")),
    (r"docs/maintenance\.md", Elsewhere("tests/deep/rolling_reboot", '"docs/maintenance.md"')),
    (r"probes/README\.md", Elsewhere("tests/unit/toy/CMakeLists.txt", "extract.py ${PROJECT_SOURCE_DIR}/probes/README.md")),
]

# No documents: what programs print, and what lints must find.
NOT_DOCUMENTS = [r"tests/.*/golden/", r"tests/lint/samples/"]

# (document, how the block begins, what it is). The first that fits.
BLOCKS = [
    (r"daemon/README\.md", r"target --\(protocol\)-->", Figure("how data flows")),
    (r"daemon/alerting/(pipeline|health)/README\.md", r"facts -->", Figure("how data flows")),
    (r"daemon/alerting/health/README\.md", r"Stage ", Figure("the states of a problem")),
    (r"probes/network/README\.md", r"nodes -> peers", Figure("which part hands what to which")),
    (r"tests/support/lab/delayline/README\.md", r"ARRIVED LEFT\|lost", Figure("the fields of a line")),
    (r"README\.md", r"\$ quorumwatch status", Figure("the output of `status` and `ok-to-stop` in the demo")),
    (r"tests/replay/alerts/notifications\.md", r"Summary: ", Figure("a notification, which tests/replay/every_alert_test.py keeps current")),
    (r"docs/concepts\.md", r" +Your clusters", Figure("how the programs are connected")),
    (r"docs/signals\.md", r"- alert:|[\w (),]*quorumwatch_", Figure("a sample, a query or a rule; tests/e2e/signals_page_test.py and demo_test.py check them")),
    (r"daemon/history/recording/README\.md", r"quorumwatch-recording 1", Figure("lines of a recording, which tests/unit/history/recording writes and reads")),
    (r"tests/replay/traces/README\.md", r"# expect last", Figure("lines of a trace, which tests/unit/history/replay/trace_test.cpp reads from every file")),
    (r"docs/kubernetes\.md", r"image:", Written()),
    (r"docs/alerting\.md", r"templates:", Figure("receivers, which tests/support/prometheus_guide.py loads into Alertmanager")),
    (r".*", r"(#.*\n)*tls_server_config:", WebConfig()),
    (r".*", r"(#.*\n)*(defaults|targets|target_files|rules|alertmanagers|alerting|reflector|journal|placement|hosts):", Config()),
    (r".*", r"(#.*\n)*groups:", Rules()),
    (r".*", r"(#.*\n)*scrape_configs:", Prometheus()),
    (r".*", r"(#.*\n)*route:", Alertmanager()),
    (r".*", r"TEST\(", Cpp()),
]

# (how the command begins, what becomes of it). The first that fits; a command that no line fits fails the test.
COMMANDS = [
    (r"quorumwatch run\b", Serve()),
    # What it finds here is no configuration for the commands that follow.
    (r"quorumwatch discover >quorumwatch.yml$", Instead("quorumwatch", [(r">.*", "")])),
    # In namespaces of its own, it neither finds nor probes the servers of other tests.
    (r"quorumwatch discover \| quorumwatch once -$", Instead("quorumwatch", [(r".+", r"unshare --net --pid --fork --mount-proc bash -o pipefail -c '\g<0>'")])),
    (r"quorumwatch check --syntax-only --lint=fatal ", Elsewhere("tests/e2e/check_in_ci_test.py", '"--lint=fatal", "--syntax-only"')),
    (r"quorumwatch (check|once|discover|rules|check-rules|test-rules|explain|report|metrics|probes|reference|routes|man|completion|--version|--help)\b", Run()),
    (r"quorumwatch test-alert\b", Elsewhere("tests/e2e/alerting_test.py", '"test-alert", target')),
    (r"quorumwatch replay\b", Elsewhere("tests/e2e/report_test.py", '[DAEMON, "replay", ')),
    (r"quorumwatch record\b", Elsewhere("tests/e2e/report_test.py", '[DAEMON, "record", ')),
    (r"deploy/demo/run( --list)?$", Elsewhere("tests/fresh", "deploy/demo/run >/tmp/demo.log")),
    (r"deploy/demo/break --list$", Run()),
    (r"deploy/demo/break redis-split$", Elsewhere("tests/e2e/demo_test.py", '"break"), "redis-split"]')),
    (r"deploy/demo/incident$", Elsewhere("tests/e2e/incident_test.py", '"incident"), "--no-build"]')),
    (r"deploy/demo/heal$", Elsewhere("tests/fresh", "deploy/demo/heal")),
    (r"tests/e2e/docs/generate build/dev$", Elsewhere("tests/CMakeLists.txt", "docs/generate --check")),
    (r"dashboards/alerts/generate --program ", ByHand("it rewrites the rule files; the unit test FaultTemplates.AreInTheShippedFiles checks the result")),
    (r"tests/run$", Elsewhere("tests/fresh", "inside tests/run")),
    (r"tests/run (changed|etcd|fast|full|threads|deep)\b", ByHand("this is what runs the tests")),
    (r"\.ci/run$", ByHand("this is what runs the tests")),
    (r"tests/repeat ", ByHand("it keeps all cores busy for many minutes")),
    (r"tests/fresh$", ByHand("half an hour, in a tree that it makes; it runs tests/run itself")),
    (r"deploy/build-package$", Elsewhere("tests/fresh", "deploy/build-package | tee")),
    (r"tests/lint/tidy build/asan", Elsewhere("tests/run", "tests/lint/tidy build/asan")),
    (r"ctest .*", Instead("ctest", [(r"^ctest", "ctest -N")])),
    (r"lab=tests/support/lab/lab$", Run()),
    (r"\$lab --dir /tmp/\w+ (up|show|cut|heal|down)\b", Run()),
    (r"(build/release/tests|tests)/bench/\w+$", ByHand("minutes on a quiet machine; docs/performance.md has the results")),
    (r"tests/deep/(multi_host|campaign|random_stops) ", ByHand("it breaks real clusters for minutes; `tests/run deep` runs it without arguments")),
    (r"tests/deep/mistakes --check$", Run()),
    (r"tests/deep/mistakes [\w-]+$", ByHand("it builds the simulator again; `tests/run deep` runs it without arguments")),
    (r"tests/deep/simulate ", ByHand("it builds the simulator, which the full tier runs on fixed seeds and scenarios")),
    (r"kafka hosts=", ByHand("it is a scenario of the simulator, and not a command")),
    (r"deploy/image/build( --program \S+)?$", Elsewhere("tests/deep/image", '"deploy/image/build")')),
    (r"skopeo copy .* docker://YOUR-REGISTRY/", ByHand("a registry is yours to have")),
    (r"docker run .* YOUR-REGISTRY/", ByHand("it needs a container engine; tests/deep/image runs the image in runc")),
    (r"docker build -f deploy/image/Dockerfile ", Elsewhere("tests/deep/image", "--file={ROOT}/deploy/image/Dockerfile")),
    (r"docker compose -f deploy/compose/compose\.yaml ", ByHand("it needs a container engine; tests/packaging/compose runs the services without one")),
    (r"ninja -C build/release deb$", Elsewhere("tests/packaging/package", 'run("ninja", "-C", BUILD, "deb")')),
    (r"ninja -C build/release (deb )?tarball( rpm)?$", Elsewhere("tests/deep/formats", '"deb", "rpm"]')),
    (r"deploy/build-package tarball rpm$", ByHand("it compiles again; tests/deep/formats builds the same targets")),
    (r"(sha256sum -c quorumwatch-|(mkdir|tar|ln|test|cp) .*/opt/quorumwatch)", Elsewhere("tests/deep/formats", 'documented("sha256sum")')),
    (r"dnf install \S*quorumwatch\S*\.rpm$", ByHand("it needs an RPM-based distribution; tests/deep/formats installs the package with rpm")),
    (r"deploy/dependencies/toolchain --check$", Elsewhere("tests/packages", "deploy/dependencies/toolchain --check")),
    (r"deploy/dependencies/install build$", Elsewhere("tests/run", "tests/packages build all")),
    (r"micromamba create .*environment\.yml", Elsewhere("tests/deep/platforms/conda", "micromamba create")),
    (r"cmake -G Ninja -B build\b", Elsewhere("tests/deep/platforms/conda", "cmake -G Ninja")),
    (r"cmake (-B|--build|--install) build\b", ByHand("it installs into this machine's /usr/local; tests/deep/platforms/debian13 builds and installs in a chroot")),
    (r"(QW_UPDATE_GOLDEN=1 )?tests/packaging/manifests\b", Elsewhere("tests/CMakeLists.txt", "packaging/manifests")),
    (r"ninja -C build/release deb && tests/packaging/booted\b", Elsewhere("tests/CMakeLists.txt", "packaging/booted")),
    (r"apt(-get)? install (-\S+ )*\S*quorumwatch\S*\.deb$", Elsewhere("tests/packaging/booted", '"apt-get", "install", "-y"')),
    (r"apt(-get)? (remove|purge) quorumwatch$", Elsewhere("tests/packaging/booted", '"apt-get", "remove", "-y"')),
    (r"systemctl (status|enable|start|stop|reload|restart)( --now)? quorumwatch", Elsewhere("tests/packaging/booted", '"systemctl", "reload", UNIT')),
    (r"(apt install|systemctl enable|systemctl restart) prometheus-alertmanager$", ByHand("it changes this machine's services")),
    (r"systemctl daemon-reload$", Elsewhere("tests/packaging/booted", '"systemctl", "daemon-reload"')),
    (r"install .* /etc/", ByHand("it changes this machine's /etc")),
    (r"amtool --alertmanager", ByHand("it silences an alert of an Alertmanager that pages")),
    (r'curl -nsS "\$QUORUMWATCH_URL', Elsewhere("tests/e2e/runbooks_test.py", "check_variables")),
    (r"curl .*http://127\.0\.0\.1:10979/", Run()),
    (r"helm (install|upgrade) ", Instead("helm", [(r"^helm (install|upgrade)", "helm template --kube-version 1.30.0"), (r" --create-namespace", "")])),
    (r"kubectl -n \S+ create secret ", ByHand("a control plane is yours to have; tests/packaging renders what reads the Secret")),
    (r"kubectl apply -k ", Instead("kustomize", [(r"^kubectl apply -k", "kustomize build")])),
]


def block_kind(document, block):
    """Nothing where no line says what it is."""
    words = block.info.split()
    if words[:1] in (["sh"], ["console"]):
        return Shell()
    for path, begin, kind in BLOCKS:
        if re.fullmatch(path, document) and re.match(begin, block.text):
            return kind
    # A block without a word on it holds commands.
    return Shell() if not words else None


def command_kind(command):
    for begin, kind in COMMANDS:
        if re.match(begin, command):
            return kind
    return None


def commands(text):
    """The commands of a block as they are printed, each on a line, without what is said about them."""
    joined = re.sub(r"\\\n\s*", "", text)
    for line in joined.splitlines():
        command = re.split(r"\s+#\s|\s{3,}", line.strip())[0]
        if command and not command.startswith("#"):
            yield command
