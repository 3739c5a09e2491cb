import type { Board } from "../board";
import { lines, table } from "../panels";
import { happened, of, worst } from "../query";
import type { Find } from "./index";

const MEMBER = "{{target}} {{scope}} {{member}}";

export const locks = (rule: Find): Board => ({
  name: "locks",
  title: "Locks",
  question: "Who holds each lock, and does anybody lead without it?",
  variables: [],
  rows: [
    {
      title: "Holders and leaders",
      panels: [
        table(
          {
            title: "Holders", unit: "none",
            is: "Who holds each lock and Lease, by the word of its store. Changes of hands are on the dashboard of elections.",
            absent: "no lock is held, or none is named under locks or leases.",
            runbooks: [rule("NoLeader")], more: "leader-elections",
          },
          ["target", "scope", "holder"],
          worst(of("quorumwatch_lock_holder"), "holder"),
        ),
        lines(
          {
            title: "Leads without the lock", unit: "short",
            is: "1 for an instance that says it leads while the store names another holder, or none.",
            absent: "no application names its lock, or the holder is not known.",
            alerts: [rule("LeaderWithoutLock")],
          },
          [worst(of("quorumwatch_leader_without_lock"), "member"), MEMBER],
        ),
        lines(
          {
            title: "Leader without progress", unit: "s",
            is: "How long the value that a working leader moves has stood still.",
            absent: "no application names its progress, or nobody leads.",
            alerts: [rule("LeaderStalled")],
          },
          [worst(of("quorumwatch_leader_stalled_seconds"), "member"), MEMBER],
        ),
        lines(
          {
            title: "Settings that are a risk", unit: "short",
            is: "1 for a time-to-live that is too short for the round trips, and for a session without a lock delay.",
            absent: "no lock was seen to be held.",
            runbooks: [rule("LeaderWithoutLock")],
          },
          [worst(of("quorumwatch_lock_risk"), "reason"), "{{target}} {{scope}} {{reason}}"],
        ),
      ],
    },
    {
      title: "The store",
      panels: [
        lines(
          {
            title: "Time to take a lock", unit: "s",
            is: "How long the canary needs to take a lock of its own and give it back.",
            absent: "no target has a lock_canary, or its attempt failed.",
            runbooks: [rule("LockCanaryFails")],
          },
          [worst(of("quorumwatch_lock_canary_seconds")), "{{system}} {{target}}"],
        ),
        lines(
          {
            title: "Attempts that failed", unit: "short",
            is: "Attempts of the canary that failed or did not end within their round.",
            absent: "no target has a lock_canary.",
            runbooks: [rule("LockCanaryFails")],
          },
          [happened("quorumwatch_lock_canary_failures_total", ""), "{{system}} {{target}}"],
        ),
        lines(
          {
            title: "Nodes alive in the gossip", unit: "short",
            is: "How many nodes each server of Consul sees alive.",
            absent: "there is no Consul, or its token lacks node:read.",
            runbooks: [rule("GossipViewsDiffer")],
          },
          [worst(of("quorumwatch_gossip_members", 'state="alive"'), "member"), "{{target}} {{member}}"],
        ),
        lines(
          {
            title: "Nodes that a server has lost", unit: "short",
            is: "Nodes that are alive for another server of Consul and not for this one.",
            absent: "fewer than two servers of Consul tell their gossip.",
            alerts: [rule("GossipViewsDiffer")],
          },
          [worst(of("quorumwatch_gossip_disputed_members"), "member"), "{{target}} {{member}}"],
        ),
      ],
    },
  ],
});
