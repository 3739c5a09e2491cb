#!/usr/bin/env tests/python
"""Web servers that answer as nodes of CockroachDB 19.2 do: the lab has no such server."""

from support.pasting import printed
from support.watching import Watching, main


class Cockroachdb(Watching):
    def node_says(self, number, live, offset, tripped=0, unavailable=0):
        self.shell(f"mkdir -p {number}/_status; echo '{{}}' >{number}/health")
        self.write(
            f"{number}/_status/vars",
            f"node_id {number}\nliveness_livenodes {live}\nclock_offset_meannanos {offset}\n"
            f'ranges_unavailable{{store="1"}} {unavailable}\nkv_replica_circuit_breaker_num_tripped_replicas{{store="1"}} {tripped}\n',
        )

    def test_a_node_is_cut_off_and_its_clock_drifts(self):
        addresses = []
        for number in "123":
            self.node_says(number, 3, -14326)
            addresses.append(
                self.lab(
                    "run",
                    f"node-{number}",
                    "--",
                    "python3.15",
                    "-m",
                    "http.server",
                    "-d",
                    self.path(number),
                    "8080",
                )["address"]
            )
        daemon = self.watch(printed("cockroachdb", addresses).replace("15s", "1s"))
        daemon.expect_values("q_members_unseen", 0, 0, 0)
        daemon.expect_quiet()
        self.node_says("3", 3, 0, tripped=1)
        daemon.expect_alert("CircuitBreakerTripped", addresses[2])
        daemon.expect_values("q_cockroachdb_unavailable_ranges", 0, 0, 0)
        self.node_says("3", 1, 3e8)
        daemon.expect_alert("ClockNearMaxOffset", addresses[2])
        daemon.expect_alert("ViewsDiffer")
        self.node_says("1", 3, 0, unavailable=2)
        daemon.expect_alert("RangesUnavailable")
        self.assert_metrics_are_sound(daemon)


if __name__ == "__main__":
    main()
