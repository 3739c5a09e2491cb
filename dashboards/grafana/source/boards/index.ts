// Every dashboard, in the order of the design.
import type { Board } from "../board";
import type { Find, Rule } from "../rules";
import { clockSkew } from "./clock-skew";
import { cluster } from "./cluster";
import { consumerLag } from "./consumer-lag";
import { leaderElections } from "./leader-elections";
import { databases } from "./databases";
import { infrastructure } from "./infrastructure";
import { locks } from "./locks";
import { queues } from "./queues";
import { overview } from "./overview";
import { replicationLag } from "./replication-lag";
import { roundTrip } from "./round-trip";
import { self } from "./self";
import { splitBrain } from "./split-brain";

export function boards(rules: Map<string, Rule>): Board[] {
  const find: Find = (name) => {
    const rule = rules.get(`Quorumwatch${name}`);
    if (!rule) throw new Error(`no rule is called Quorumwatch${name}`);
    return rule;
  };
  return [overview, cluster, leaderElections, splitBrain, locks, queues, databases, infrastructure, replicationLag, consumerLag, roundTrip, clockSkew, self].map((board) => board(find));
}
