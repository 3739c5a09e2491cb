"""Renders of the chart and of the Kustomize overlays, as lists of objects."""
import copy
import functools
import json
import os
import re
import subprocess
import sys

import yaml

from support.paths import ROOT

CHART = os.path.join(ROOT, "deploy/helm/quorumwatch")
OVERLAYS = {"base": "deploy/kubernetes/base", "operator": "deploy/kubernetes/overlays/operator", "node": "deploy/kubernetes/overlays/node"}
# Files of values; the default render has only what must be set.
VALUES = ("default", "minimal", "full", "host", "clusters")
IMAGE = ["--set", "image.repository=quorumwatch"]
RELEASE, NAMESPACE = "quorumwatch", "watch"
SHIPPED_RULES = os.path.join(ROOT, "dashboards/alerts")
SHIPPED_DASHBOARDS = os.path.join(ROOT, "dashboards/grafana")
RUNBOOKS = "http://quorumwatch:10979/runbooks"
# The newest whose schemas tests/packaging/schemas brings.
KUBERNETES = "1.37.0"
VERSION = subprocess.run([os.path.join(ROOT, "deploy/version")], check=True, capture_output=True, text=True).stdout.strip()


@functools.cache
def tool(name):
    """The path of a program that tests/support/packaging/tool knows."""
    return subprocess.run([os.path.join(ROOT, "tests/support/packaging/tool"), name], check=True, capture_output=True, text=True).stdout.strip()


def need(*names):
    """Exits with 77 if one of these tools is not available."""
    for name in names:
        if code := subprocess.run([os.path.join(ROOT, "tests/support/packaging/tool"), name], stdout=subprocess.DEVNULL, check=False).returncode:
            sys.exit(code)


def run(command, **options):
    return subprocess.run(command, capture_output=True, text=True, check=False, timeout=120, **options)


def shipped(folder, ending):
    return sorted(name for name in os.listdir(folder) if name.endswith(ending))


def values_file(values):
    if values == "default":
        return IMAGE
    return ["--values", os.path.join(ROOT, f"tests/support/packaging/values/{values}.yaml")]


def helm(values, *more, chart=CHART, namespace=NAMESPACE):
    return run([tool("helm"), "template", RELEASE, chart, "--namespace", namespace, "--kube-version", KUBERNETES,
                *values_file(values), *more])


def with_values(values):
    """The chart's objects for these values."""
    done = helm("default", *(f"--set-json={key}={json.dumps(value)}" for key, value in _leaves(values)))
    if done.returncode != 0:
        raise AssertionError(done.stderr)
    return ordered(objects(done.stdout))


def _leaves(values, prefix=""):
    for key, value in values.items():
        yield from _leaves(value, f"{prefix}{key}.") if isinstance(value, dict) else [(prefix + key, value)]


def objects(text):
    return [document for document in yaml.load_all(text, yaml.CSafeLoader) if document]


def ordered(documents):
    return sorted(documents, key=lambda one: (one["kind"], one["metadata"].get("namespace", ""), one["metadata"]["name"]))


@functools.cache
def _rendered(source, name):
    if source == "helm":
        done = helm(name)
    else:
        done = run([tool("kustomize"), "build", os.path.join(ROOT, OVERLAYS[name])])
    if done.returncode != 0:
        raise AssertionError(f"{source} {name}: {done.stderr}")
    return done.stdout


def text_of(source, name):
    return _rendered(source, name)


def render(source, name):
    """The objects of one render, in the order of their kinds and names."""
    return ordered(objects(_rendered(source, name)))


def renders():
    """Every render that there is: (source, name)."""
    return [("helm", name) for name in VALUES] + [("kustomize", name) for name in OVERLAYS]


def of_kind(documents, kind):
    return [one for one in documents if one["kind"] == kind]


def replicas(documents):
    """The objects without the DaemonSet, so that the functions below describe the StatefulSet."""
    return [one for one in documents if one["kind"] != "DaemonSet"]


def workloads(documents):
    """The objects as each workload sees them, the DaemonSet first."""
    has_both = of_kind(documents, "DaemonSet") and of_kind(documents, "StatefulSet")
    return [documents, replicas(documents)] if has_both else [documents]


def daemon_set(documents):
    (found,) = of_kind(documents, "DaemonSet") or of_kind(documents, "StatefulSet")
    return found


def pod_spec(documents):
    return daemon_set(documents)["spec"]["template"]["spec"]


def container(documents):
    (found,) = pod_spec(documents)["containers"]
    return found


def volume_text(documents, volume):
    """The files of a volume that is one of the rendered ConfigMaps; None where it is another."""
    name = volume.get("configMap", {}).get("name")
    found = [one for one in of_kind(documents, "ConfigMap") if one["metadata"]["name"] == name]
    return found[0]["data"] if found else None


def configuration(documents):
    """The text of quorumwatch.yml that the DaemonSet's Pods read."""
    (volume,) = [one for one in pod_spec(documents)["volumes"] if one["name"] == "config"]
    return volume_text(documents, volume)["quorumwatch.yml"]


class _Readable(yaml.SafeDumper):
    """Texts of several lines as such, so that a difference can be read."""


_Readable.add_representer(
    str, lambda dumper, text: dumper.represent_scalar("tag:yaml.org,2002:str", text, style="|" if "\n" in text else None))


def normalised(documents):
    """A copy without what follows from the shipped rules and dashboards alone, so that the golden files need not follow them: other tests
    compare that with the shipped files themselves."""
    out = []
    for one in copy.deepcopy(documents):
        name = one["metadata"]["name"]
        if one["kind"] == "ConfigMap" and "-dashboard-" in name:
            continue
        if one["kind"] == "PrometheusRule":
            if not name.endswith("-scrapes"):
                continue
            one["spec"] = "<dashboards/alerts/scrapes.rules.yml>"
        out.append(one)
    text = yaml.dump_all(out, Dumper=_Readable, sort_keys=True, width=150)
    # Only the current version is replaced, so a stale one differs from the golden files.
    text = re.sub(rf"(version: |quorumwatch[:-]){re.escape(VERSION)}$", r"\1VERSION", text, flags=re.MULTILINE)
    # The hashes in the names of ConfigMaps.
    return re.sub(r"\b(quorumwatch(?:-clusters)?)-[a-z0-9]{10}$", r"\1-HASH", text, flags=re.MULTILINE)
