"""The chart's defaults are safe: one sender, closed ports that Prometheus can reach, and few connections to a database."""

import unittest

import yaml

from support.packaging import rendering as r

ALERTMANAGERS = {"alertmanagers": ["http://alertmanager:9093"]}
CLUSTERS = {"config": {"targets": [{"system": "redis", "name": "cache", "members": ["cache:6379"]}]}}
OPERATOR = {"podMonitor": {"enabled": True}, "prometheusRule": {"enabled": True}}
INGRESS = {"enabled": True, "host": "watch.example"}
NAME = "app.kubernetes.io/name"


def configs(documents):
    return [yaml.safe_load(r.configuration(workload)) for workload in r.workloads(documents)]


def prometheus_alerts(documents):
    groups = [group for one in r.of_kind(documents, "PrometheusRule") for group in one["spec"]["groups"]]
    return {rule["alert"]: rule["labels"] for group in groups for rule in group["rules"] if "alert" in rule}


def selects(selector, labels):
    expressions = selector.get("matchExpressions", [])
    assert all(expression["operator"] == "In" for expression in expressions)
    return selector.get("matchLabels", {}).items() <= labels.items() and all(
        labels.get(expression["key"]) in expression["values"] for expression in expressions
    )


def admitted(documents, namespace, name):
    """For each NetworkPolicy, whether a Pod with this name label can reach the HTTP port."""

    def is_peer(peer, policy):
        if "namespaceSelector" in peer:
            in_namespace = selects(peer["namespaceSelector"], {"kubernetes.io/metadata.name": namespace})
        else:
            in_namespace = namespace == policy["metadata"]["namespace"]
        return in_namespace and selects(peer.get("podSelector", {}), {NAME: name})

    return [
        any(
            "from" not in rule or any(is_peer(peer, policy) for peer in rule["from"])
            for rule in policy["spec"]["ingress"]
            if any(port["port"] == "http-metrics" for port in rule["ports"])
        )
        for policy in r.of_kind(documents, "NetworkPolicy")
    ]


class Defaults(unittest.TestCase):
    def test_prometheus_sends_only_if_the_daemons_do_not(self):
        shadow = {"alerting": {"mode": "shadow"}}
        for values, sends in (
            ({"config": ALERTMANAGERS}, False),
            ({"config": ALERTMANAGERS, "clusters": CLUSTERS}, False),
            ({"clusters": {"config": CLUSTERS["config"] | ALERTMANAGERS}}, False),
            ({}, True),
            ({"config": ALERTMANAGERS | shadow, "clusters": CLUSTERS}, True),
            ({"config": ALERTMANAGERS, "rules": {"enabled": False}}, True),
            ({"prometheusRule": {"enabled": True, "scrapesOnly": True}}, False),
            ({"config": ALERTMANAGERS, "prometheusRule": {"enabled": True, "scrapesOnly": False}}, True),
        ):
            with self.subTest(values):
                alerts = prometheus_alerts(r.with_values(OPERATOR | values))
                self.assertIn("QuorumwatchDaemonNotScraped", alerts)
                self.assertEqual(sends, "QuorumwatchSplitBrain" in alerts)

    def test_the_rules_of_prometheus_use_the_daemons_group_label(self):
        shipped = prometheus_alerts(r.with_values(OPERATOR))["QuorumwatchSplitBrain"]
        renamed = prometheus_alerts(r.with_values(OPERATOR | {"config": {"alerting": {"group_label": "harm"}}}))
        self.assertEqual({"severity": "critical", "harm": shipped["fault"]}, renamed["QuorumwatchSplitBrain"])

    def test_the_prometheus_of_a_pod_monitor_is_never_blocked(self):
        controller = [{"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "ingress"}}}]
        for policy in ({}, {"httpFrom": controller}, {"prometheusNamespace": "metrics"}):
            documents = r.with_values(OPERATOR | {"clusters": CLUSTERS, "networkPolicy": policy})
            with self.subTest(policy):
                for name in ("prometheus", "prometheus-agent"):
                    self.assertEqual([True, True], admitted(documents, "metrics", name))
                self.assertEqual([False, False], admitted(documents, "metrics", "shop"))
                anywhere = "prometheusNamespace" not in policy
                self.assertEqual([anywhere, anywhere], admitted(documents, "tenant", "prometheus"))
        self.assertEqual([True, True], admitted(r.render("kustomize", "operator"), "monitoring", "prometheus"))

    def test_other_namespaces_cannot_read_the_pages(self):
        for documents in (r.render("helm", "default"), r.render("kustomize", "base")):
            self.assertEqual([False], admitted(documents, "tenant", "shop"))
            self.assertEqual([True], admitted(documents, "metrics", "prometheus"))

    def test_an_ingress_needs_a_password_or_an_explicit_choice(self):
        for web in ({}, {"configSecret": "tls-only"}, {"password": True}):
            with self.subTest(web), self.assertRaisesRegex(AssertionError, "ingress.allowWithoutPassword"):
                r.with_values({"ingress": INGRESS, "web": web})
        for values in (
            {"ingress": INGRESS, "web": {"configSecret": "web", "password": True}},
            {"ingress": INGRESS | {"allowWithoutPassword": True}},
        ):
            documents = r.with_values(values)
            self.assertEqual(1, len(r.of_kind(documents, "Ingress")))
            self.assertEqual([True], admitted(documents, "ingress", "controller"))

    def test_one_node_probes_a_database_unless_each_node_has_its_own(self):
        for target, placement in (
            ({"system": "postgres", "members": ["db-1:5432", "10.127.0.1:5432", "[fd00::1]:5432"]}, "one_node"),
            ({"system": "kafka", "bootstrap": ["kafka:9092"]}, "one_node"),
            ({"system": "redis", "members": {"kubernetes": {"namespace": "shop", "selector": "a/b=c"}}}, "one_node"),
            ({"system": "redis", "members": ["cache"], "placement": "every_node"}, "every_node"),
            ({"system": "redis", "members": ["127.0.0.1:6379"]}, None),
            ({"system": "redis", "members": ["[::1]:6379"]}, None),
            ({"system": "application", "members": ["http://localhost:8080/metrics"]}, None),
            ({"system": "postgres", "members": ["/run/postgresql"]}, None),
            ({"system": "dns", "members": ["10.96.0.10"]}, None),
        ):
            with self.subTest(target):
                (config,) = configs(r.with_values({"config": {"targets": [target | {"name": "target"}]}}))
                self.assertEqual(placement, config["targets"][0].get("placement"))
        _nodes, replicas = configs(r.with_values({"clusters": CLUSTERS}))
        self.assertNotIn("placement", replicas["targets"][0])

    def test_a_replica_is_named_after_its_pod(self):
        """A node's daemon has the default name, which is that of the node."""
        own = {"alerting": {"external_labels": {"daemon": "env:QUORUMWATCH_POD_IP"}}}
        for config, of_nodes in (({}, None), (own, "env:QUORUMWATCH_POD_IP")):
            documents = r.with_values({"config": config, "clusters": CLUSTERS})
            names = [one["alerting"].get("external_labels", {}).get("daemon") for one in configs(documents)]
            self.assertEqual([of_nodes, "env:QUORUMWATCH_POD"], names)
