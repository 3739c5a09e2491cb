"""The layout with two workloads: the chart's `clusters` values and the Kustomize component."""

import json
import unittest
from pathlib import Path

import security
import yaml

from support.packaging import rendering as r
from support.prometheus_guide import printed

TARGET = "clusters.config.targets[0].system=redis,clusters.config.targets[0].name=cache"


def render(*values, namespace=r.NAMESPACE):
    done = r.helm("default", "--set", ",".join([TARGET, *values]), namespace=namespace)
    assert done.returncode == 0, done.stderr
    return r.ordered(r.objects(done.stdout))


def configs(documents):
    return [yaml.safe_load(r.configuration(workload)) for workload in r.workloads(documents)]


def spec(documents, kind, name):
    (found,) = [item["spec"] for item in r.of_kind(documents, kind) if item["metadata"]["name"] == name]
    return found


class Layout(unittest.TestCase):
    def test_only_the_replicas_get_the_targets_secrets_and_permissions(self):
        documents = render(
            "clusters.secrets={redis}",
            "secrets={pager}",
            "clusters.config.targets[0].members.kubernetes.namespace=shop",
        )
        self.assertEqual(
            [["host", "mesh"], ["cache", "mesh"]],
            [[target["name"] for target in config["targets"]] for config in configs(documents)],
        )
        pods = [r.pod_spec(workload) for workload in r.workloads(documents)]
        self.assertEqual(
            [["pager"], ["pager", "redis"]],
            [[volume["secret"]["secretName"] for volume in pod["volumes"] if "secret" in volume] for pod in pods],
        )
        self.assertEqual([False, True], [pod["automountServiceAccountToken"] for pod in pods])
        (binding,) = r.of_kind(documents, "RoleBinding")
        self.assertEqual([False, True], [pod["serviceAccountName"] == binding["subjects"][0]["name"] for pod in pods])

    def test_the_replicas_are_closed_and_get_no_privilege_of_the_nodes(self):
        documents = render("hostNetwork=true", "hostDisks={/mnt}", "state.hostPath=/data")
        replicas = r.replicas(documents)
        self.assertEqual([], security.problems(replicas))
        self.assertNotRegex(json.dumps(r.pod_spec(replicas)), "hostPath|hostNetwork|tolerations")
        self.assertIn("--web.disable-reload", r.container(replicas)["args"])
        policy = spec(documents, "NetworkPolicy", "quorumwatch-clusters")
        self.assertEqual([[{"podSelector": {}}]], [rule["from"] for rule in policy["ingress"]])
        self.assertEqual({"http://127.0.0.1:10979"}, {config["rules"]["external_url"] for config in configs(documents)})

    def test_the_nodes_cannot_feed_the_replicas_dead_mans_switch(self):
        self.assertEqual([False, None], [config["alerting"].get("watchdog") for config in configs(render())])
        nodes, replicas = configs(render("config.alerting.watchdog=true"))
        host_warning, mark = nodes["alerting"]["relabel"]
        self.assertEqual([host_warning], replicas["alerting"]["relabel"])
        route = [
            "amtool",
            "config",
            "routes",
            "test",
            f"--config.file={r.ROOT}/deploy/alertmanager.yml",
            f"alertname={mark['regex']}",
        ]
        self.assertEqual("dead-mans-switch\n", r.run(route).stdout)
        self.assertEqual(
            "nodes-dead-mans-switch\n", r.run([*route, f"{mark['target_label']}={mark['replacement']}"]).stdout
        )

    def test_with_the_guides_values_prometheus_only_watches_the_daemons(self):
        values = yaml.safe_load(printed("stack-values.yaml"))
        values["clusters"] = {"config": {"targets": [{"system": "redis", "name": "cache", "members": ["cache:6379"]}]}}
        documents = r.with_values(values)
        (rule,) = r.of_kind(documents, "PrometheusRule")
        self.assertEqual(["quorumwatch-scrapes"], [group["name"] for group in rule["spec"]["groups"]])
        self.assertEqual(2, len(r.of_kind(documents, "PodMonitor")))
        for config in configs(documents):
            self.assertEqual(values["config"]["alertmanagers"], config["alertmanagers"])
            self.assertNotIn("scrape_labels", config["rules"], "the dashboards need the daemon's ALERTS")

    def test_the_users_settings_take_precedence(self):
        documents = render(
            "prometheusRule.enabled=true",
            "config.rules.overrides.LinkFault.labels.severity=critical",
            "config.metrics=all",
            "config.defaults.interval=7s",
            "clusters.config.defaults.interval=9s",
        )
        severities = {
            rule["alert"]: rule["labels"]["severity"]
            for item in r.of_kind(documents, "PrometheusRule")
            for group in item["spec"]["groups"]
            for rule in group["rules"]
            if "alert" in rule
        }
        self.assertEqual(
            ("critical", "warning"), (severities["QuorumwatchLinkFault"], severities["QuorumwatchHostPartitioned"])
        )
        nodes, replicas = configs(documents)
        self.assertEqual(["LinkFault"], list(replicas["rules"]["overrides"]))
        self.assertEqual(
            ("all", "7s", "9s"), (nodes["metrics"], nodes["defaults"]["interval"], replicas["defaults"]["interval"])
        )

    def test_a_second_release_uses_the_daemons_of_the_first(self):
        documents = render("clusters.nodesService=main.nodes", "mesh.discovery=api")
        self.assertEqual([], r.of_kind(documents, "DaemonSet"))
        (config,) = configs(documents)
        self.assertEqual(["_http-metrics._tcp.main.nodes.svc.cluster.local"], config["placement"]["node_daemons"])
        self.assertEqual(
            ["--peers.kubernetes-service=main.nodes", "--peers.all-slices"], r.container(documents)["args"][-2:]
        )
        (role,) = r.of_kind(documents, "Role")
        self.assertEqual(("nodes", ["endpointslices"]), (role["metadata"]["namespace"], role["rules"][0]["resources"]))

    def test_renders_with_the_reused_values_of_an_older_chart(self):
        defaults = yaml.safe_load(Path(r.CHART, "values.yaml").read_text())["clusters"]
        absent = [f"clusters.{key}=null" for key in defaults if key != "config"]
        self.assertEqual(render(), render(*absent, "mesh.discovery=null", "networkPolicy.replicasFrom=null"))
        self.assertEqual(r.text_of("helm", "default"), r.helm("default", "--set", "clusters=null").stdout)

    def test_the_check_does_not_wait_for_its_own_release(self):
        more = "extraManifests[0].kind=ConfigMap,extraManifests[0].metadata.name=more"
        self.assertEqual([], r.of_kind(render(more, "image.pullSecrets[0].name=registry"), "Job"))
        check = spec(render(more, "priorityClassName=own"), "Job", "quorumwatch-clusters-check")
        self.assertNotIn("priorityClassName", check["template"]["spec"])
        self.assertLess(check["activeDeadlineSeconds"], 300)

    def test_the_component_matches_the_chart(self):
        done = r.run([r.tool("kustomize"), "build", f"{r.ROOT}/deploy/kubernetes/overlays/clusters"])
        self.assertEqual(0, done.returncode, done.stderr)
        component, chart = r.ordered(r.objects(done.stdout)), render(namespace="quorumwatch")
        expected = configs(chart)
        del expected[1]["targets"][0]
        self.assertEqual(expected, configs(component))

        def specs(documents):
            for volume in r.pod_spec(r.replicas(documents))["volumes"]:
                volume.pop("configMap", None)
            kinds = ("StatefulSet", "Service", "NetworkPolicy", "PodDisruptionBudget")
            text = json.dumps([item["spec"] for item in documents if item["kind"] in kinds], sort_keys=True)
            return json.loads(text.replace('"app.kubernetes.io/instance": "quorumwatch", ', ""))

        self.assertEqual(specs(chart), specs(component))
