// Every dashboard, in the order of the design.
import type { Dashboard } from "@grafana/grafana-foundation-sdk/dashboard";
import { type Board, build } from "../board";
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

/** Each dashboard by its name. */
export function boards(rules: Map<string, Rule>): Map<string, Dashboard> {
  const find: Find = (name) => {
    const rule = rules.get(`Quorumwatch${name}`);
    if (!rule) throw new Error(`no rule is called Quorumwatch${name}`);
    return rule;
  };
  const built = (board: Board): [string, Dashboard] => [board.name, build(board)];
  const details = new Map(
    [leaderElections, splitBrain, locks, queues, databases, infrastructure, replicationLag, consumerLag, roundTrip, clockSkew].map((board) => built(board(find))),
  );
  return new Map([built(overview(find)), built(cluster(find, details)), ...details, built(self(find))]);
}
