"""The kinds of the Prometheus operator that the chart and the overlays create. Their strict JSON schemas are in QW_OPERATOR_SCHEMAS."""

import json
import os

# Kind: its name in URLs.
KINDS = {"PodMonitor": "podmonitors", "PrometheusRule": "prometheusrules"}
SCHEMAS = os.environ.get("QW_OPERATOR_SCHEMAS")
MISSING = "QW_OPERATOR_SCHEMAS is not set: see tests/README.md"


def schema(kind):
    assert SCHEMAS, MISSING
    with open(os.path.join(SCHEMAS, f"{kind.lower()}-monitoring-v1.json"), encoding="utf-8") as file:
        return json.load(file)


def structural(part):
    """A JSON schema in the form that the API server accepts, which refuses unknown fields by itself."""
    if isinstance(part, list):
        return [structural(item) for item in part]
    if not isinstance(part, dict):
        return part
    part = {
        name: {key: structural(item) for key, item in value.items()} if name == "properties" else structural(value)
        for name, value in part.items()
        if (name, value) != ("additionalProperties", False)
    }
    if part.get("type") == ["integer", "string"]:
        del part["type"]
        part["x-kubernetes-int-or-string"] = True
    return part


def definition(kind):
    """Its CustomResourceDefinition."""
    body = structural(schema(kind))
    body["properties"]["metadata"] = {"type": "object"}
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{KINDS[kind]}.monitoring.coreos.com"},
        "spec": {
            "group": "monitoring.coreos.com",
            "scope": "Namespaced",
            "names": {"kind": kind, "listKind": kind + "List", "plural": KINDS[kind], "singular": kind.lower()},
            "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": body}}],
        },
    }
