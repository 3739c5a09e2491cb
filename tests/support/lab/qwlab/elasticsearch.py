"""Starts one Elasticsearch node with TLS and authentication, from the distribution that Elastic publishes for integration tests.
mvn fetches it once. The user `admin` may do everything."""

import base64
import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from . import ask, conda, jvm, opensearch
from .command import run
from .errors import NotToBeHad
from .process import ALL_OR_NONE

ADMIN = "admin:lab-password"
# The bcrypt hash of that password, with the lowest cost.
_HASH = "$2a$04$abcdefghijklmnopqrstuuRmh8HtELSGLRIbn8Tav9ZLLfCC8wwMW"


def add_arguments(parser):
    parser.add_argument(
        "--version",
        default=os.environ.get("QW_ELASTICSEARCH_VERSION", "8.19.4"),
        help="default: $QW_ELASTICSEARCH_VERSION, or 8.19.4",
    )


def prepare(options):
    options.home = os.path.join(conda.CACHE, f"elasticsearch-{options.version}")
    if os.path.isdir(options.home):
        return
    os.makedirs(conda.CACHE, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=conda.CACHE) as directory:
        artifact = f"org.elasticsearch.distribution.integ-test-zip:elasticsearch:{options.version}:zip"
        done = subprocess.run(
            [
                "timeout",
                "300",
                "mvn",
                "-B",
                "-q",
                "dependency:unpack",
                f"-Dartifact={artifact}",
                f"-DoutputDirectory={directory}",
            ],
            cwd=directory,
            capture_output=True,
            check=False,
        )
        if done.returncode != 0:
            raise NotToBeHad(f"mvn could not fetch {artifact}")
        home = Path(directory, f"elasticsearch-{options.version}")
        _add_plugin(home, options.version)
        home.rename(options.home)


def _add_plugin(home, version):
    if not shutil.which("javac"):
        raise NotToBeHad("Elasticsearch needs a plugin, and there is no javac to compile it")
    plugin = home / "plugins/email-analysis"
    plugin.mkdir(parents=True)
    run(
        [
            "javac",
            "-J-XX:TieredStopAtLevel=1",
            "-proc:none",
            "-cp",
            f"{home}/lib/*",
            "-d",
            f"{home}/classes",
            str(Path(__file__).parent.parent / "elasticsearch/EmailAnalysis.java"),
        ]
    )
    Path(shutil.make_archive(str(plugin / "plugin"), "zip", home / "classes")).rename(plugin / "plugin.jar")
    (plugin / "plugin-descriptor.properties").write_text(
        f"name=email-analysis\ndescription=placeholders\nclassname=EmailAnalysis\nversion=1\njava.version=17\nelasticsearch.version={version}\n"
    )


def request(address, certificates, method, path, body=None):
    """As the administrator."""
    login = {"Authorization": "Basic " + base64.b64encode(ADMIN.encode()).decode()}
    return opensearch.request(address, method, path, body, login, ask.tls_context(certificates))


def up(keeper, options):
    (name,) = keeper.fresh_names("elasticsearch", 1)
    address, certificates = keeper.network.add_host(name), keeper.make_certificates()
    directory = Path(keeper.data_folder(name))
    config = directory / "config"
    config.mkdir()
    (directory / "tmp").mkdir()
    for file in certificates["server"].values():
        shutil.copy(file, config)
    settings = {
        "node.name": name,
        "network.host": address,
        "discovery.type": "single-node",
        "path.data": f"{directory}/data",
        "path.logs": f"{directory}/logs",
        "telemetry.metrics.enabled": False,
        "telemetry.tracing.enabled": False,
        "xpack.security.enabled": True,
        "xpack.security.autoconfiguration.enabled": False,
        "xpack.security.http.ssl": {"enabled": True, "certificate": "server.crt", "key": "server.key"},
    }
    flags = ["-Xms384m", "-Xmx384m", f"-Djava.io.tmpdir={directory}/tmp", *jvm.FLAGS]
    for file, text in {
        "elasticsearch.yml": json.dumps(opensearch.SETTINGS | settings),
        "log4j2.properties": opensearch.LOGGING,
        "jvm.options": "\n".join(flags),
        "users": f"admin:{_HASH}\n",
        "users_roles": "superuser:admin\n",
    }.items():
        (config / file).write_text(text)
    # The launcher stays as the server's parent.
    command = [
        *ALL_OR_NONE,
        *opensearch.NOT_AS_ROOT,
        "env",
        f"ES_PATH_CONF={config}",
        f"ES_TMPDIR={directory}/tmp",
        "CLI_JAVA_OPTS=-XX:TieredStopAtLevel=1",
        f"ES_JAVA_HOME={Path(shutil.which('java')).resolve().parent.parent}",
        "bash",
        f"{options.home}/bin/elasticsearch",
    ]
    process = keeper.process(name, "elasticsearch", name, command)
    process.facts = {"address": address, "port": opensearch.PORT}
    process.ready = lambda: request(address, certificates, "GET", "/_cluster/health")["status"] != "red"
    keeper.start(process)
    keeper.await_ready(name)
    return [name]
