// Commands ("orders") typed into the search, such as "scale web 5". A change only opens its plan.
import { remove, restart, rollBack, scale, update } from "../pages/service-changes.js";
import { setAvailability, whatIf } from "../pages/node-changes.js";
import { go } from "../router.js";

/**
 * @typedef {{verb: RegExp, label: string, kind: "service" | "node", role?: import("../session.js").Role,
 *   needsLeader?: false, run: (target: any, amount?: string) => unknown}} Order
 */

/** `run` receives the target's row from the list of services or nodes. @type {Order[]} */
const ORDERS = [
  { verb: /^scale$/, label: "Scale", kind: "service", role: "operator", run: scale },
  { verb: /^update$/, label: "Update", kind: "service", role: "operator", run: update },
  { verb: /^restart$/, label: "Restart", kind: "service", role: "operator", run: restart },
  { verb: /^roll ?back$/, label: "Roll back", kind: "service", role: "operator", run: rollBack },
  { verb: /^(remove|rm)$/, label: "Remove", kind: "service", role: "administrator", run: remove },
  {
    verb: /^logs?$/,
    label: "Logs of",
    kind: "service",
    needsLeader: false,
    run: (/** @type {import("../types.js").Ref} */ { Name }) => go(["services", Name, "logs"]),
  },
  {
    verb: /^drain$/,
    label: "Drain",
    kind: "node",
    role: "operator",
    run: (node) => setAvailability(node, "drain"),
  },
  {
    verb: /^activate$/,
    label: "Activate",
    kind: "node",
    role: "operator",
    run: (node) => setAvailability(node, "active"),
  },
  { verb: /^what[ -]if$/, label: "What if", kind: "node", run: whatIf },
];

/** "scale web 5" is an order with a name and an amount; "web" is only a name. @param {string} typed */
export function parseOrder(typed) {
  const [, verb = "", name = "", amount] =
    /^(roll back|what if|\S+)\s+([^\s=]*)(?:(?:\s+to)?[\s=]+(\d+))?/i.exec(typed.trimStart()) ?? [];
  const order = ORDERS.find((known) => known.verb.test(verb.toLowerCase()));
  return order ? { order, name, amount } : { name: typed.trim() };
}
