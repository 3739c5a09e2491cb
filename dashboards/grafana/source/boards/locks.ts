import type { Board } from "../board";
import { linesWithThresholds } from "../judged";
import { bars, lines, states, table } from "../panels";
import { happened, of, worst } from "../query";
import type { Find } from "../rules";

const MEMBER = "{{target}} {{scope}} {{member}}";

export const locks = (rule: Find): Board => ({
  name: "locks",
  title: "Locks",
  question: "Who holds each lock, and is any instance acting as leader without its lock?",
  variables: [],
  rows: [
    {
      title: "Holders and leaders",
      panels: [
        table(
          {
            title: "Holders", unit: "none",
            is: "The holder of each lock and Lease, according to the lock store. Holder changes are on the leader elections dashboard.",
            absent: "no lock is held or readable, or none is listed under locks or leases.",
            runbooks: [rule("NoLeader"), rule("LockNotInUse"), rule("LocksUnavailable")], more: "leader-elections",
          },
          ["target", "scope", "holder"],
          worst(of("quorumwatch_lock_holder"), "holder"),
        ).noValue("no lock is held, or no data"),
        states(
          {
            title: "Leader without lock",
            is: "Whether an instance reports that it is the leader while the store shows a different holder or none.",
            absent: "no application has a lock configured, or the holder is unknown.",
            alerts: [rule("LeaderWithoutLock")],
          },
          [[0, "no", "green"], [1, "WITHOUT LOCK", "red"]],
          [worst(of("quorumwatch_leader_without_lock"), "member"), MEMBER],
        ),
        linesWithThresholds(
          {
            title: "Leader without progress", unit: "s", paired: true,
            is: "How long the leader's progress value has been unchanged.",
            absent: "no application has a progress value configured, or there is no leader.",
            judges: [rule("LeaderStalled")],
          },
          ["member"], MEMBER,
        ),
        states(
          {
            title: "Risky lock settings",
            is: "Whether a TTL is too short for the round-trip time, or a session has no lock delay.",
            absent: "no lock has been observed with a holder.",
            runbooks: [rule("LeaderWithoutLock")],
          },
          [[0, "no", "green"], [1, "risky", "orange"]],
          [worst(of("quorumwatch_lock_risk"), "reason"), "{{target}} {{scope}} {{reason}}"],
        ),
      ],
    },
    {
      title: "Lock store",
      collapsed: true,
      panels: [
        lines(
          {
            title: "Lock canary latency", unit: "s",
            is: "How long the canary takes to acquire and release its own lock.",
            absent: "no target has a lock_canary, or the attempt failed.",
            runbooks: [rule("LockCanaryFails")],
          },
          [worst(of("quorumwatch_lock_canary_seconds")), "{{system}} {{target}}"],
        ),
        bars(
          {
            title: "Lock canary failures", unit: "short",
            is: "Canary attempts that failed or did not finish within their probe round.",
            absent: "no target has a lock_canary.",
            runbooks: [rule("LockCanaryFails")],
          },
          [happened("quorumwatch_lock_canary_failures_total", ""), "{{system}} {{target}}"],
        ),
        lines(
          {
            title: "Live gossip members", unit: "short",
            is: "How many nodes each Consul server sees as alive.",
            absent: "there is no Consul target, or its token lacks node:read.",
            runbooks: [rule("ViewsDiffer")],
          },
          [worst(of("quorumwatch_gossip_members", 'state="alive"'), "member"), "{{target}} {{member}}"],
        ),
      ],
    },
  ],
});
