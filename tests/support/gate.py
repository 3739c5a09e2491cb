#!/usr/bin/env tests/python
"""Selects the live tests of `tests/run gate`, and prints them as a pattern for ctest.

tests/support/gate.py always          one test for each system, and the tests of the package and the manual
tests/support/gate.py changed LIST    the tests of what differs from the base commit; LIST is tests.tsv of a build
"""

import re
import sys

from lint import changed

from support import selection

# Each of these tests reads a real server, unless the system's page says that none is available.
TEST_OF_SYSTEM = {
    "application": "e2e.recipes",
    "cassandra": "integration.cassandra.cassandra",
    "certificates": "integration.certificates.certificates",
    "clocks": "integration.clocks.ClockLab.AStepOfAServedClockIsCountedAndTheMajorityNamesIt",
    "cockroachdb": "integration.cockroachdb.cockroachdb",
    "consul": "integration.consul.ConsulServers.ALockChangesHands47TimesAndGossipParts",
    "dns": "integration.haproxy.failover_path",
    "elasticsearch": "integration.elasticsearch.elasticsearch",
    "etcd": "integration.etcd.EtcdCluster.AFrozenLeaderAndFollowerAreALostQuorum",
    "haproxy": "integration.haproxy.failover_path",
    "host": "e2e.mesh",
    "kafka": "integration.kafka.Kafka.AFrozenOrKilledBrokerDarkensOnlyItsShare",
    "kubernetes": "integration.kubernetes.KubernetesLease.EachChangeOfHandsIsCountedOnceWithItsCause",
    "mongodb": "integration.mongodb.mongodb",
    "multipath": "integration.multipath.multipath",
    "mysql": "integration.mysql.lag",
    "nats": "integration.queues.queues",
    "nodes": "e2e.mesh",
    "pacemaker": "integration.pacemaker.pacemaker_fencing",
    "postgres": "integration.postgres.Postgres.ProvesTheSplitBrainOfASecondPrimaryAndMeasuresWhatIsLost",
    "rabbitmq": "integration.queues.queues",
    "redis": "integration.redis.Redis.ProvesTheSplitBrainOfAnIsolatedPrimaryAndMeasuresWhatIsLost",
    "temporal": "integration.queues.queues",
    "zookeeper": "integration.zookeeper.ZookeeperEnsemble.PagesOnlyWhenTheQuorumIsAtRisk",
}
# Almost any change can break these.
GENERAL_TESTS = ("packaging.package", "packaging.service", "e2e.docs.generate", "e2e.documents")

# The first pattern that matches a path gives its live tests. A test's own file selects that test.
TESTS_OF_SOURCE = [
    (r".*\.md$", ""),
    (r"probes/systems/(nats|rabbitmq|temporal)/", "integration.queues"),
    (r"probes/systems/(\w+)/", r"integration.\1"),
    (r"probes/network/clocks/", "integration.clocks"),
    (r"probes/network/", "integration.network"),
    (r"probes/common/connections/|daemon/core/net/", "integration.tls"),
    (r"probes/signals/service/", "integration.service integration.storage"),
    (r"config/", "e2e.wrong_configurations e2e.typed_forms"),
    (r"daemon/targets/discovery/", "integration.dns integration.kubernetes.pod_discovery e2e.members"),
    (r"daemon/alerting/notify/", "integration.alertmanager e2e.delivery e2e.both_senders"),
    (r"daemon/alerting/(health|causes)/|dashboards/alerts/", "e2e.notifications e2e.worse_harm"),
    (r"daemon/alerting/promql/", "integration.prometheus"),
    (r"daemon/alerting/", "e2e.alerting e2e.alert_state e2e.compatibility"),
    (r"daemon/peers/", "integration.multi_host e2e.placement"),
    (r"daemon/history/|daemon/core/files/", "e2e.stored_files e2e.downtime e2e.report e2e.compatibility"),
    (r"tests/e2e/compat/", "e2e.compatibility"),
    (r"daemon/web/pages/", "e2e.status_page e2e.live_pages e2e.incident_view"),
    (r"daemon/web/", "e2e.query_api e2e.web_config e2e.foreign_requests"),
    (r"daemon/app/", "e2e.status_command e2e.ok_to_stop e2e.discover e2e.settings"),
    (r"dashboards/grafana/", "e2e.dashboards.lint e2e.dashboards.queries e2e.dashboards.remade"),
    (r"dashboards/runbooks/", "e2e.runbooks"),
    (r"deploy/demo/", "e2e.loopback_demo"),
    (r"deploy/(helm|kubernetes)/", "packaging.manifests"),
    (r"deploy/compose/", "packaging.compose"),
    (r"\.github/", "packaging.workflows"),
    (r"tests/support/lab/", "integration.lab"),
    (r"tests/support/conformance/", "integration.conformance"),
]


def for_path(path, names):
    if (listed := selection.listed_tests(TESTS_OF_SOURCE, path, names)) is not None:
        return listed
    # The files at the top of these directories are shared by all of their tests.
    is_test = re.match(r"tests/(integration|e2e|packaging)/(\w+/|\w+_test\.py$|\w+$)", path)
    return selection.for_path(path, names) if is_test else set()


def for_changes(names):
    base, reason = changed.base()
    print(f"gate: comparing with {base[:12]}, {reason}", file=sys.stderr)
    paths = changed.git("diff", "-z", "--name-only", "--no-renames", base, "--")
    paths += changed.git("ls-files", "-z", "--others", "--exclude-standard")
    return set().union(*(for_path(path, names) for path in paths))


def main():
    match sys.argv[1:]:
        case ["always"]:
            print("^(" + "|".join(sorted({*TEST_OF_SYSTEM.values(), *GENERAL_TESTS})).replace(".", "[.]") + ")$")
        case ["changed", path]:
            print(selection.pattern(for_changes(selection.read_list(path))))
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main()
