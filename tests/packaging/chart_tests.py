"""The chart itself: its lint, its version, its package, and the values that it refuses."""
import json
import os
import subprocess
import tempfile
import unittest

import yaml

from support import blocks
from support.packaging import rendering as r

with open(os.path.join(r.CHART, "values.schema.json"), encoding="utf-8") as schema_file:
    SCHEMA = json.load(schema_file)
# What others check: the program itself, Kubernetes, a chart around this one.
FREE = {".config", ".config.rules", ".config.reflector", ".config.placement", ".config.targets[]", ".global", ".mesh.target",
        ".podMonitor.endpoint", ".extraVolumes[]", ".extraManifests[]", ".env[].valueFrom", ".affinity.nodeAffinity", ".affinity.podAffinity",
        ".affinity.podAntiAffinity", ".networkPolicy.httpFrom[].podSelector", ".networkPolicy.httpFrom[].namespaceSelector",
        ".networkPolicy.httpFrom[].ipBlock"}


class Chart(unittest.TestCase):
    def test_lint(self):
        for values in r.VALUES:
            done = r.run([r.tool("helm"), "lint", "--strict", "--kube-version", r.KUBERNETES, r.CHART, *r.values_file(values)])
            self.assertEqual(0, done.returncode, f"{values}: {done.stdout}{done.stderr}")

    def test_may_get_the_named_leases_and_no_more(self):
        targets = [{"system": "kubernetes", "name": "own", "leases": ["kube-system/kube-scheduler", "jobs/a", "jobs/b"]},
                   {"system": "kubernetes", "name": "one", "leases": "jobs/a"},
                   {"system": "kubernetes", "name": "other", "members": ["other:6443"], "leases": ["elsewhere/c"]}]
        done = r.helm("minimal", "--set-json", "config.targets=" + json.dumps(targets))
        self.assertEqual(0, done.returncode, done.stderr)
        documents = r.objects(done.stdout)
        rule = {"apiGroups": ["coordination.k8s.io"], "resources": ["leases"], "verbs": ["get"]}
        self.assertEqual({"jobs": [{**rule, "resourceNames": ["a", "b"]}], "kube-system": [{**rule, "resourceNames": ["kube-scheduler"]}]},
                         {role["metadata"]["namespace"]: role["rules"] for role in r.of_kind(documents, "Role")})
        account = {"kind": "ServiceAccount", "name": r.pod_spec(documents)["serviceAccountName"], "namespace": r.NAMESPACE}
        self.assertEqual([[account]] * 2, [binding["subjects"] for binding in r.of_kind(documents, "RoleBinding")])
        self.assertIs(True, r.pod_spec(documents)["automountServiceAccountToken"])

    def test_may_list_and_watch_pods_only_where_the_configuration_discovers_them(self):
        def render(*sources, more=()):
            targets = [{"system": "redis", "name": f"r{i}", key: {"kubernetes": source}} for i, (key, source) in enumerate(sources)]
            done = r.helm("minimal", "--set-json", "config.targets=" + json.dumps(targets), *more)
            self.assertEqual(0, done.returncode, done.stderr)
            documents = r.objects(done.stdout)
            self.assertEqual([], r.of_kind(documents, "ClusterRole"))
            return ([(role["metadata"]["namespace"], role["rules"]) for role in r.of_kind(documents, "Role")],
                    r.pod_spec(documents)["automountServiceAccountToken"])

        rules = [{"apiGroups": [""], "resources": ["pods"], "verbs": ["list", "watch"]}]
        remote, own_token = {"namespace": "far", "api_server": "https://other"}, {"namespace": "shop", "token_file": "t"}
        self.assertEqual(([("cache", rules), ("shop", rules)], True),
                         render(("members", {"namespace": "shop"}), ("members", own_token), ("sentinels", {"namespace": "cache"}), ("members", remote)))
        self.assertEqual(([], False), render(("members", remote)))
        self.assertEqual(([], True), render(("members", own_token)))
        self.assertEqual(([("team", rules)], True), render(more=("--set", "serviceAccount.podNamespaces={team}")))

    def test_overrides_apply_to_the_daemon_and_the_prometheus_rules(self):
        overrides = {"QuorumwatchReplicationLag": {"for": "5m", "labels": {"severity": "critical", "tier": 1}},
                     "QuorumwatchClockUnproved": {"enabled": False}}

        def render(*more):
            done = r.helm("default", "--set", "prometheusRule.enabled=true", *more)
            self.assertEqual(0, done.returncode, done.stderr)
            documents = r.objects(done.stdout)
            rules = [rule for one in r.of_kind(documents, "PrometheusRule") for group in one["spec"]["groups"] for rule in group["rules"]]
            own = yaml.safe_load(r.configuration(documents))["rules"]
            del own["external_url"]
            return rules, own

        expected = [rule for rule in render()[0] if rule.get("alert") != "QuorumwatchClockUnproved"]
        (lag,) = [rule for rule in expected if rule.get("alert") == "QuorumwatchReplicationLag"]
        # The label `fault` of a warning would put the page into the group of the warnings.
        lag.update({"for": "5m", "labels": {"severity": "critical", "tier": "1"}})
        given = ["--set-json", "config.rules.overrides=" + json.dumps(overrides)]
        self.assertEqual((expected, {"overrides": overrides}), render(*given))
        self.assertEqual((expected, {"builtin": False}), render(*given, "--set", "rules.enabled=false"))
        self.assertEqual({"builtin": True}, render("--set", "config.rules.builtin=true")[1])
        without_prefix = {name.removeprefix("Quorumwatch"): override for name, override in overrides.items()}
        self.assertEqual(expected, render("--set-json", "config.rules.overrides=" + json.dumps(without_prefix))[0])
        self.assertIn("unknown alert ClockUnproven", r.helm("default", "--set", "config.rules.overrides.ClockUnproven.enabled=false").stderr)

    def test_disabling_every_alert_leaves_only_the_recording_rules(self):
        """Overrides name alerts, so they must leave the rules that decide folding unchanged."""
        def rules(*more):
            done = r.helm("default", "--set", "prometheusRule.enabled=true", *more)
            self.assertEqual(0, done.returncode, done.stderr)
            return [rule for one in r.of_kind(r.objects(done.stdout), "PrometheusRule") for group in one["spec"]["groups"] for rule in group["rules"]]

        shipped = rules()
        recording = [rule for rule in shipped if "record" in rule]
        self.assertTrue(recording)
        overrides = {rule["alert"]: {"enabled": False} for rule in shipped if "alert" in rule}
        self.assertEqual(recording, rules("--set-json", "config.rules.overrides=" + json.dumps(overrides)))

    def test_the_platform_may_hand_out_the_user(self):
        done = r.helm("minimal", "--set", "runAsUser=null")
        self.assertEqual(0, done.returncode, done.stderr)
        context = r.pod_spec(r.objects(done.stdout))["securityContext"]
        self.assertEqual((True, set()), (context["runAsNonRoot"], {"runAsUser", "runAsGroup", "fsGroup"} & set(context)))

    def test_is_the_programs_version(self):
        with open(os.path.join(r.CHART, "Chart.yaml"), encoding="utf-8") as file:
            chart = yaml.safe_load(file)
        self.assertEqual((r.VERSION, r.VERSION), (chart["version"], chart["appVersion"]))
        self.assertEqual(f"quorumwatch:{r.VERSION}", r.container(r.render("kustomize", "base"))["image"])

    def test_package_is_the_folder(self):
        """Helm follows the links into dashboards/, and leaves out what is not rendered. A release is stored in one Secret."""
        with tempfile.TemporaryDirectory() as folder:
            done = r.run([r.tool("helm"), "package", r.CHART, "--destination", folder])
            self.assertEqual(0, done.returncode, done.stderr)
            (name,) = os.listdir(folder)
            package = os.path.join(folder, name)
            self.assertLess(os.path.getsize(package), 500_000)
            listed = subprocess.run(["tar", "tzf", package], check=True, capture_output=True, text=True).stdout.split()
            files = [one.removeprefix("quorumwatch/files/") for one in listed if one.startswith("quorumwatch/files/")]
            expected = ["dashboards/" + one for one in r.shipped(r.SHIPPED_DASHBOARDS, ".json")]
            expected += ["rules/" + one for one in r.shipped(r.SHIPPED_RULES, ".rules.yml")]
            self.assertEqual(sorted(expected), sorted(files))
            rendered = r.helm("full", chart=package)
            self.assertEqual(r.text_of("helm", "full"), rendered.stdout, rendered.stderr)

    def test_says_what_it_needs(self):
        done = r.run([r.tool("helm"), "template", r.RELEASE, r.CHART, "--kube-version", r.KUBERNETES, "--set", "image.repository="])
        self.assertNotEqual(0, done.returncode)
        self.assertIn("image.repository must name where your nodes find the image", done.stderr)

    def test_kubeadms_etcd(self):
        """The example: on the control plane alone, with its own key."""
        done = r.helm("default", "--values", os.path.join(r.ROOT, "deploy/helm/kubeadm-etcd.yaml"))
        self.assertEqual(0, done.returncode, done.stderr)
        documents = r.replicas(r.objects(done.stdout))
        spec = r.pod_spec(documents)
        self.assertIn("node-role.kubernetes.io/control-plane", spec["nodeSelector"])
        target, _mesh = yaml.safe_load(r.configuration(documents))["targets"]
        mounts = [mount["mountPath"] for mount in r.container(documents)["volumeMounts"]]
        self.assertEqual({"/etc/quorumwatch/secrets/etcd-client"}, {os.path.dirname(file) for file in target["tls"].values()} & set(mounts))

    def rendered(self, *values, base="default", more=()):
        done = r.helm(base, *(word for value in values for word in ("--set", value)), *more)
        self.assertEqual(0, done.returncode, done.stderr)
        return r.objects(done.stdout)

    def test_links_follow_the_way_to_the_pods(self):
        ingress = ("ingress.enabled=true", "ingress.host=watch.example", "ingress.allowWithoutPassword=true")
        for values, url in (((), "http://127.0.0.1:10979"), (("port=9000", "web.scheme=HTTPS"), "https://127.0.0.1:9000"),
                            (("hostNetwork=true",), None), (ingress, "http://watch.example"),
                            ((*ingress, "hostNetwork=true", "ingress.tlsSecret=tls"), "https://watch.example"),
                            ((*ingress, "config.rules.external_url=https://own.example/q/"), "https://own.example/q/")):
            with self.subTest(values):
                documents = self.rendered("prometheusRule.enabled=true", *values)
                self.assertEqual(url, yaml.safe_load(r.configuration(documents)).get("rules", {}).get("external_url"))
                links = {rule["annotations"]["runbook_url"].partition("/runbooks/")[0] for one in r.of_kind(documents, "PrometheusRule")
                         for group in one["spec"]["groups"] for rule in group["rules"] if "alert" in rule}
                self.assertEqual({(url or "http://quorumwatch:10979").rstrip("/")}, links)

    def test_the_ingress_leads_to_the_ready_pods(self):
        self.assertIn("ingress.host is required", r.helm("default", "--set", "ingress.enabled=true").stderr)
        documents = self.rendered("ingress.enabled=true", "ingress.host=watch.example", "ingress.tlsSecret=tls", "port=9000",
                                  "ingress.allowWithoutPassword=true")
        (ingress,) = r.of_kind(documents, "Ingress")
        self.assertEqual([{"hosts": ["watch.example"], "secretName": "tls"}], ingress["spec"]["tls"])
        backend = ingress["spec"]["rules"][0]["http"]["paths"][0]["backend"]["service"]
        (service,) = [one["spec"] for one in r.of_kind(documents, "Service") if one["metadata"]["name"] == backend["name"]]
        self.assertEqual([backend["port"]["number"]], [port["port"] for port in service["ports"]])
        self.assertNotIn("publishNotReadyAddresses", service)

    def test_the_check_reads_what_the_daemons_will_read(self):
        documents = self.rendered("env[0].name=A", "env[0].value=b", "state.hostPath=/var/lib/quorumwatch", "hostNetwork=true")
        (job,) = r.of_kind(documents, "Job")
        check, daemon = job["spec"]["template"]["spec"], r.pod_spec(documents)
        self.assertEqual([r.volume_text(documents, one) for one in daemon["volumes"] if one["name"] != "state"],
                         [r.volume_text(documents, one) for one in check["volumes"]])
        for key in ("image", "env", "securityContext"):
            self.assertEqual(daemon["containers"][0][key], check["containers"][0][key])
        self.assertNotIn("hostNetwork", check)
        self.assertEqual([], r.of_kind(self.rendered("check.enabled=false"), "Job"))

    def test_the_check_waits_for_no_object(self):
        """Without a cluster, as in Argo CD, Helm cannot tell whether the object exists."""
        optional = "extraVolumes[0].name=a,extraVolumes[0].projected.sources[0].secret.name=a,extraVolumes[0].projected.sources[0].secret.optional="
        for value, jobs in (("secrets={a}", 0), ("web.configSecret=a", 0), ("env[0].name=A,env[0].valueFrom.secretKeyRef.name=a", 0),
                            ("extraVolumes[0].name=a,extraVolumes[0].configMap.name=a", 0), (optional + "false", 0), (optional + "true", 1)):
            self.assertEqual(jobs, len(r.of_kind(self.rendered(value, more=["--is-upgrade"]), "Job")), value)

    def test_root_is_used_only_to_set_the_owner_of_the_state(self):
        for value in ("state.setOwner=false", "runAsUser=null"):
            spec = r.pod_spec(self.rendered("state.hostPath=/data", value))
            self.assertNotIn("initContainers", spec)
            self.assertIn({"name": "state", "hostPath": {"path": "/data", "type": "Directory"}}, spec["volumes"])

    def test_renders_without_the_values_that_are_newer_than_0_7_0(self):
        """`helm upgrade --reuse-values` takes the defaults of the installed chart."""
        self.assertEqual(self.rendered(), self.rendered("ingress.allowWithoutPassword=null", "networkPolicy.prometheusNamespace=null"))

    def test_the_operators_examples_mount_only_the_ca_certificates(self):
        recipes = {block.info.split()[-1]: block.text for block in blocks.of(os.path.join(r.ROOT, "docs/discovery.md"), "docs/discovery.md")}
        for name, cluster in (("cloudnative-pg", "orders"), ("strimzi", "events")):
            documents = r.replicas(self.rendered(more=["--values", os.path.join(r.ROOT, f"deploy/helm/{name}.yaml")]))
            (target,) = yaml.safe_load(recipes[name])["targets"]
            self.assertEqual([target], yaml.safe_load(r.configuration(documents))["targets"][:-1])
            directory, file = os.path.split(target["tls"]["ca_file"].replace("$(group)", cluster))
            (mount,) = [one for one in r.container(documents)["volumeMounts"] if one["mountPath"] == directory]
            (volume,) = [one for one in r.pod_spec(documents)["volumes"] if one["name"] == mount["name"]]
            self.assertEqual([None, [{"key": "ca.crt", "path": file}]], [one["secret"].get("items") for one in volume["projected"]["sources"]])

    def test_a_typo_is_refused(self):
        for wrong, named in (("tolerationz[0].operator=Exists", "tolerationz"), ("image.repo=x", "repo"), ("mesh.prot=10862", "prot"),
                             ("rules.enable=false", "enable"), ("podMonitor.intervall=5s", "intervall"), ("secret[0]=x", "secret"),
                             ("networkPolicy.httpfrom[0].podSelector.matchLabels.a=b", "httpfrom"), ("resources.limit.memory=1Gi", "limit"),
                             ("livenessProbe.period=5", "period"), ("tolerations[0].operater=Exists", "operater"),
                             ("serviceAccount.automount=true", "automount"), ("dashboards.namespaces=x", "namespaces"),
                             ("port=80", "port"), ("mesh.port=862", "port"), ("runAsUser=0", "runAsUser"), ("hostNetwork=yes", "hostNetwork"),
                             ("podMonitor.interval=15", "interval"), ("web.scheme=https", "scheme"), ("log.level=warning", "level"),
                             ("check.enable=false", "enable"), ("ingress.hosts[0]=a", "hosts"), ("hostDisks={mnt}", "hostDisks"),
                             ("clusters.replicas=50", "replicas"), ("clusters.resources.limit.memory=1Gi", "limit"), ("mesh.discovery=k8s", "discovery"),
                             ("state.hostPath=var/lib", "hostPath"), ("config.targets[0].system=etcd", "name")):
            with self.subTest(wrong):
                done = r.helm("default", "--set", wrong)
                self.assertNotEqual(0, done.returncode, f"{wrong} was taken")
                self.assertIn("don't meet the specifications of the schema", done.stderr)
                self.assertIn(named, done.stderr)

    def test_the_pods_can_reach_each_others_api(self):
        narrow = ("networkPolicy.httpFrom[0].ipBlock.cidr=10.9.0.0/16", "networkPolicy.egress[0].ports[0].port=6379")
        for value in ("mesh.enabled=true", "mesh.enabled=false", "config.placement.username=mesh"):
            documents = self.rendered(*narrow, value)
            policy = r.of_kind(documents, "NetworkPolicy")[0]["spec"]
            pods = {"podSelector": policy["podSelector"]}
            self.assertIn(pods, policy["ingress"][0]["from"])
            self.assertIn({"ports": [{"port": 10979, "protocol": "TCP"}], "to": [pods]}, policy["egress"])
            self.assertEqual(["_http-metrics._tcp.quorumwatch.watch.svc.cluster.local"], yaml.safe_load(r.configuration(documents))["placement"]["peers"])

    def test_the_schema_knows_every_value_and_no_other(self):
        with open(os.path.join(r.CHART, "values.yaml"), encoding="utf-8") as file:
            values = yaml.safe_load(file)
        self.assertEqual(FREE, set(self.open_objects(SCHEMA, "")))
        self.compare_keys(SCHEMA, values, "")

    def open_objects(self, schema, path):
        if schema.get("$ref", "").startswith("#/properties/"):
            return  # the value that it refers to is checked
        if "$ref" in schema:
            schema = SCHEMA["definitions"][schema["$ref"].rsplit("/", 1)[-1]]
        if "object" in schema.get("type", []) and "additionalProperties" not in schema:
            yield path
        for name, one in schema.get("properties", {}).items():
            yield from self.open_objects(one, f"{path}.{name}")
        if "items" in schema:
            yield from self.open_objects(schema["items"], path + "[]")

    def compare_keys(self, schema, values, path):
        if schema.get("$ref", "").startswith("#/properties/"):
            return
        if "$ref" in schema:
            schema = SCHEMA["definitions"][schema["$ref"].rsplit("/", 1)[-1]]
        if schema.get("additionalProperties") is not False or not isinstance(values, dict):
            return
        known = set(schema["properties"]) - {"global", "initialDelaySeconds"}
        if path != ".affinity":
            self.assertEqual(known, set(values) - {"initialDelaySeconds"}, f"values.yaml and its schema differ at '{path}'")
        for name, one in values.items():
            self.compare_keys(schema["properties"][name], one, f"{path}.{name}")
