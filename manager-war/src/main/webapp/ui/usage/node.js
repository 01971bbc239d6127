// A node's usage: its figures in lists, and on its page what uses the machine.
import { html, nothing } from "../lit.js";
import { choice, notice } from "../parts/controls.js";
import { mark } from "../parts/mark.js";
import { text } from "../parts/text.js";
import { route } from "../router.js";
import { charts } from "./chart.js";
import { amount, gauge, gauges, MISSING, nearLimit, partial, size } from "./figures.js";
import { absent, order, ranking } from "./ranking.js";
import { nodeIn, usage } from "./source.js";

/** @typedef {import("./source.js").Reading} Reading */
/** @typedef {import("./figures.js").Kind} Kind */
/** @typedef {Pick<import("../types.js").SwarmNode, "ID" | "Cpu" | "Memory">} Machine */

/** Takes share and reservations from the node's row, which also exists without usage data. @param {Kind} kind @param {Machine} node @param {Reading} reading */
const figureOf = ({ figure }, node, reading) => ({
  Used: nodeIn(reading, node)?.[figure].Used,
  Reserved: node[figure].Reserved,
  Limit: nodeIn(reading, node)?.[figure].Limit ?? node[figure].Total,
  Share: node[figure].Total,
});

/** @param {Kind} kind @param {Machine} node @param {Reading} reading */
export const nodeGauge = (kind, node, reading) =>
  node[kind.figure].Total ? gauge(kind, figureOf(kind, node, reading)) : MISSING;

/** @param {Machine} node @param {Reading} reading */
export const nodeGauges = (node, reading) => gauges((kind) => nodeGauge(kind, node, reading));

/** @param {Reading} reading */
export const gaugeLegend = ({ why }) =>
  html`${text(why ?? "A bar is what the whole machine uses.")} The tick is what tasks have reserved,
  which the scheduler counts.`;

/** @param {Machine} node @param {Reading} reading */
export function disk(node, reading, brief = false) {
  const { UsedBytes: Used = 0, TotalBytes: Limit } = nodeIn(reading, node)?.Disk ?? {};
  if (!Limit) return MISSING;
  const share = `${Math.floor((100 * Used) / Limit)}%`;
  const sizes = `${size(Used)} of ${size(Limit)}`;
  const full = nearLimit({ Used, Limit });
  if (brief) return html`<span class=${full ? "tag warn" : "count"} title=${sizes}>${share}</span>`;
  return html`${full ? mark("warn") : nothing} ${sizes} (${share})`;
}

/** @param {Kind} kind @param {import("./source.js").NodeUsage} machine */
function shares({ figure, use, format }, machine) {
  const all = machine[figure].Used;
  const tasks = machine.OfTasks[use];
  const lacks = partial(machine);
  if (all === undefined) return nothing;
  const rest = tasks === undefined || lacks ? undefined : Math.max(0, all - tasks);
  return html`<p class="legend small">
    <span>Tasks <strong>${amount(format, tasks, lacks)}</strong></span>
    <span>Other programs <strong>${amount(format, rest)}</strong></span
    ><span class="muted">${lacks}</span>
  </p>`;
}

const list = () => (route().query.of === "tasks" ? "Tasks" : "Services");

/** Sends two requests, because a combined one would also return a chart for each service. @param {Machine} node */
export function machineUsage(node) {
  const reading = usage({ node: node.ID, show: "nodes,charts" });
  const users = usage({ node: node.ID, show: list().toLowerCase(), sort: order() });
  const machine = nodeIn(reading, node);
  const head = html`<h2>What uses it</h2>
    ${choice("List", "of", [
      ["", "Services"],
      ["tasks", "Tasks"],
    ])}`;
  const content =
    reading.data && machine
      ? html`${machine.Missing ? notice("off", text(`This node has no figures: ${machine.Missing}.`)) : nothing}
        ${charts(machine.Chart, reading.data.At, { figure: (kind) => figureOf(kind, node, reading), note: (kind) => shares(kind, machine) })}
        ${ranking(users, list(), head)}`
      : html`${reading.why ? nodeGauges(node, reading) : nothing}${absent(reading)}`;
  return { disk: disk(node, reading), content: html`<div class="stack">${content}</div>` };
}
