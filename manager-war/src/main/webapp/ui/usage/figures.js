// Renders a measurement as text and as a bar. A missing value is a dash, never 0.
import { html, nothing, svg } from "../lit.js";
import { bytes, count, number } from "../parts/text.js";

/** @typedef {import("./source.js").Figure} Figure */

/** Formats NanoCPUs as a number of CPUs, the unit of --reserve-cpu. @param {number} nano */
export function cpus(nano) {
  return nano > 0 && nano < 5e6
    ? "<0.01"
    : number(Number((nano / 1e9).toFixed(nano < 1e10 ? 2 : 1)));
}

/** Formats bytes. From 10 units up it omits the decimal, which would only flicker. @param {number} value */
export function size(value) {
  const unit = 1024 ** Math.floor(Math.log2(value || 1) / 10);
  return bytes(value < 10 * unit ? value : Math.round(value / unit) * unit);
}

/** `minScale` is the smallest maximum of an axis, so that noise stays flat. */
export const KINDS = /** @type {const} */ ([
  { title: "CPU", figure: "Cpu", use: "NanoCPUs", format: cpus, minScale: 1e8 },
  { title: "Memory", figure: "Memory", use: "MemoryBytes", format: size, minScale: 2 ** 22 },
]);
/** @typedef {(typeof KINDS)[number]} Kind */

export const MISSING = html`<span class="muted" role="img" aria-label="No figure" title="No figure"
  >–</span
>`;

/** Returns a note if the sum covers only some of the running tasks; otherwise "". @param {{Running?: number, Measured?: number}} [sum] */
export const partial = ({ Running = 0, Measured = 0 } = {}) =>
  Measured < Running ? `${number(Measured)} of ${count(Running, "task")} measured` : "";

/** @param {(value: number) => string} format @param {number | undefined} value @param {string} [lacks] */
export function amount(format, value, lacks) {
  if (value === undefined) return MISSING;
  return lacks
    ? html`<span title=${lacks}>≥ ${format(value).replace("<0.01", "0")}</span>`
    : format(value);
}

/** @param {Figure} figure */
export const nearLimit = ({ Used = 0, Limit }) => !!Limit && Used >= 0.9 * Limit;

/** Renders usage as a bar, with a tick at the reservation. Callers show the numbers beside it. @param {Figure} figure @param {number} [full] */
export function bar(figure, full) {
  const { Used = 0, Reserved = 0, Limit } = figure;
  const end = full || Limit || 1.25 * Math.max(Used, Reserved, 1);
  const at = (/** @type {number} */ value) => `${Math.min(100, (100 * value) / end).toFixed(1)}%`;
  return html`<svg class="bar ${nearLimit(figure) ? "warn" : ""}" aria-hidden="true">
    <rect width=${full || Limit || Reserved ? at(Used) : 0} height="4" rx="2" />
    ${Reserved && Reserved <= end ? svg`<line x1=${at(Reserved)} x2=${at(Reserved)} y1="-2" y2="6" />` : nothing}
  </svg>`;
}

/** Renders a bar with its numbers. `Share` is the part of a machine that its node offers. @param {Kind} kind @param {Figure & {Share?: number}} figure @param {string} [lacks] */
export function gauge({ format }, figure, lacks) {
  const { Used, Reserved, Limit, Share = Limit } = figure;
  const share = Share && Share !== Limit ? `Tasks may reserve ${format(Share)}` : nothing;
  return html`<span class="gauge">
    <span
      >${amount(format, Used, lacks)}
      <span class="muted">${Limit ? `of ${format(Limit)}` : "used"}</span></span
    >
    ${bar(figure)}
    <span class="muted" title=${share}>${Reserved ? format(Reserved) : "none"} reserved</span>
  </span>`;
}

/** @param {(kind: Kind) => unknown} draw */
export const gauges = (draw) =>
  html`<dl class="gauges small">
    ${KINDS.map(
      (kind) =>
        html`<div>
          <dt>${kind.title}</dt>
          <dd>${draw(kind)}</dd>
        </div>`,
    )}
  </dl>`;
