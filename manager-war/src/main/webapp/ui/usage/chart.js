// CPU and memory of the last hour. An invisible slider lies over each chart, so that pointer,
// finger, arrow keys and screen reader all read the same steps.
import { html, live, nothing, svg } from "../lit.js";
import { count, text, visible } from "../parts/text.js";
import { clockTime } from "../parts/time.js";
import { redraw } from "../redraw.js";
import { place } from "../router.js";
import { amount, KINDS } from "./figures.js";
import { bound, paths, roundUp, stepsOf } from "./plot.js";

/** @typedef {import("./plot.js").Step} Step */
/** @typedef {import("./figures.js").Kind} Kind */
/** @typedef {Step["marks"][number]} Mark */
/**
 * Only a service has `running`. `note` stands below a chart.
 * @typedef {{figure: (kind: Kind) => import("./source.js").Figure, running?: number, lacks?: string,
 *   note?: (kind: Kind) => unknown}} Subject
 */

/** A line this many times above the peak would flatten the curve, so only its number is shown. */
const MAX_PEAK_RATIO = 5;
const MARKS_SHOWN = 3;

/** @type {Record<string, string>} */
const SHAPES = { deploy: "M0 -5L5 0L0 5L-5 0Z", restart: "M0 -5L5 4H-5Z" };
const DOT = "M-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0 -7 0";

/** The selected time step, shared by both charts. */
let cursor = { place: "", at: 0 };

/** @param {Step} [step] */
function point(step) {
  const next = { place: place(), at: step?.at ?? 0 };
  if (next.at !== cursor.at || next.place !== cursor.place) redraw();
  cursor = next;
}

/** @param {Step} step */
const timeOf = ({ at }) => clockTime(new Date(at).toISOString());

/** @param {string} kind */
const shape = (kind) =>
  svg`<path class="event ${kind === "restart" ? "warn" : ""}" d=${SHAPES[kind] ?? DOT} />`;

/** @param {(number | undefined)[]} values */
const highest = (values) => Math.max(0, ...values.map((value) => value ?? 0));

/** @param {Step} step */
const eventText = ({ marks }) => marks.map(({ Text }) => visible(Text)).join("; ");

/** @param {Kind} kind @param {Step} step */
function ariaText({ use, format }, step) {
  const value = step.point?.[use];
  const figure =
    value === undefined
      ? "no figure"
      : `${format(value)}, ${count(step.point?.Tasks ?? 0, "task")}`;
  return `${timeOf(step)}: ${figure}. ${eventText(step)}`.trim();
}

/** @param {Kind} kind @param {Step[]} steps @param {number} index */
function slider(kind, steps, index) {
  const read = (/** @type {{target: HTMLInputElement}} */ { target }) =>
    point(steps[target.valueAsNumber]);
  const hover = (/** @type {PointerEvent & {target: HTMLElement}} */ { offsetX, target }) =>
    point(steps[Math.floor((offsetX / target.clientWidth) * steps.length)]);
  return html`<input
    type="range"
    max=${steps.length - 1}
    .value=${live(String(index))}
    aria-label="${kind.title} since ${timeOf(steps[0])}"
    aria-valuetext=${ariaText(kind, steps[index])}
    @input=${read}
    @focus=${read}
    @pointermove=${hover}
    @blur=${() => point()}
    @pointerleave=${(/** @type {PointerEvent} */ { pointerType }) => pointerType === "touch" || point()}
  />`;
}

/** Renders the time axis labels, the event markers and the cursor. @param {Step[]} steps @param {number} chosen */
function columns(steps, chosen) {
  const span = steps[steps.length - 1].at - steps[0].at;
  const everyMs = 60_000 * (span > 1_800_000 ? 15 : span > 1_200_000 ? 10 : 5);
  return steps.map((step, index) => {
    const round = step.at % everyMs === 0;
    if (!round && !step.marks.length && index !== chosen) return nothing;
    return svg`<svg x="${(100 * (index + 0.5)) / steps.length}%">
      ${round ? svg`<text y="100%" dy="16" text-anchor="middle">${timeOf(step).slice(0, 5)}</text>` : nothing}
      ${step.marks.length || index === chosen ? svg`<line class=${index === chosen ? "cursor" : ""} y2="100%" />` : nothing}
      <g transform="translate(0 -7)">${[...new Set(step.marks.map(({ Kind }) => Kind))].map(shape)}</g></svg>`;
  });
}

/** @param {Kind} kind @param {Step[]} steps @param {Subject} subject */
function chart(kind, steps, { figure, running, lacks, note }) {
  const { title, format, use, minScale } = kind;
  const { Used, Reserved = 0, Limit = 0 } = figure(kind);
  const values = steps.map((step) => step.point?.[use]);
  const peak = highest([...values, Used]);
  const lines = [
    { look: "reserved", name: "Reserved", sum: Reserved },
    { look: "limit", name: running === undefined ? "Capacity" : "Limit", sum: Limit },
  ]
    .filter(({ sum }) => sum)
    .map((line) => ({
      ...line,
      heights:
        line.sum <= Math.max(minScale, MAX_PEAK_RATIO * peak)
          ? bound(steps, line.sum, running)
          : [],
    }));
  const top = roundUp(
    highest([minScale, peak, ...lines.flatMap(({ heights }) => heights)]),
    use === "NanoCPUs" ? 10 : 2,
  );
  const { line, area } = paths(values, top);
  const chosen = cursor.place === place() ? steps.findIndex(({ at }) => at === cursor.at) : -1;
  const step = chosen < 0 ? undefined : steps[chosen];
  const newest = Math.max(
    0,
    values.findLastIndex((value) => value !== undefined),
  );
  return html`<section class="chart card">
    <div class="chart-head">
      <h2>${title}</h2>
      <strong>${step ? amount(format, values[chosen]) : amount(format, Used, lacks)}</strong>
      <span class="muted small grow">${step ? `at ${timeOf(step)}` : "now"}</span>
      <span class="muted small"
        >${step ? step.point && count(step.point.Tasks, "task") : line && `Peak ${format(peak)}`}</span
      >
    </div>
    <div class="plot">
      <svg aria-hidden="true">
        ${[0, 50, 100].map((y) => svg`<svg y="${y}%"><line x2="100%" /><text x="-8" y="4" text-anchor="end">${y < 100 ? format(top * (1 - y / 100)) : 0}</text></svg>`)}
        ${columns(steps, chosen)}
        <svg viewBox="0 0 ${steps.length} 100" preserveAspectRatio="none">
          <path class="area" d=${area} />
          ${lines.map(({ look, heights }) => svg`<path class=${look} d=${paths(heights, top).stairs} />`)}
          <path class="used" d=${line} />
        </svg>
      </svg>
      ${line ? slider(kind, steps, step ? chosen : newest) : html`<p class="muted">No figures yet</p>`}
      ${step?.marks.length ? html`<p class="tip small">${text(eventText(step))}</p>` : nothing}
    </div>
    <p class="legend muted small">
      ${lines.map(({ look, name, sum, heights }) => html`<span>${heights.length ? html`<svg aria-hidden="true"><path class=${look} d="M0 4H16" /></svg>` : "↑"} ${name} ${format(sum)}</span>`)}
      ${lines.length ? nothing : running === 0 ? "No task runs" : "No reservation, no limit"}
    </p>
    ${note?.(kind)}
  </section>`;
}

/** @param {Mark[]} marks */
const events = (marks) =>
  html`<ul>
    ${marks.map(
      ({ At, Kind, Text }) =>
        html`<li>
          <svg viewBox="-6 -6 12 12" aria-hidden="true">${shape(Kind)}</svg>
          <time class="muted" datetime=${At}>${clockTime(At)}</time>${text(Text)}
        </li>`,
    )}
  </ul>`;

/** @param {import("./plot.js").Chart | undefined} hour @param {string} now @param {Subject} subject */
export function charts(hour, now, subject) {
  const steps = stepsOf(hour ?? { StepSeconds: 30, Points: [], Marks: [] }, now);
  const marks = steps.flatMap((step) => step.marks).reverse();
  const earlier = marks.splice(MARKS_SHOWN);
  return html`<div class="charts">${KINDS.map((kind) => chart(kind, steps, subject))}</div>
    ${
      marks.length
        ? html`<div class="events small">
            ${events(marks)}
            ${
              earlier.length
                ? html`<details>
                    <summary>${count(earlier.length, "earlier event")}</summary>
                    ${events(earlier)}
                  </details>`
                : nothing
            }
          </div>`
        : nothing
    }`;
}
