// Renders one page of a list that the manager has filtered and sorted, as an HTML table.
import { html, keyed, nothing, repeat } from "../lit.js";
import { connection } from "../live.js";
import { redraw } from "../redraw.js";
import { go, place, route, setQuery } from "../router.js";
import { button } from "./controls.js";
import { icon } from "./icons.js";
import { emptyState, refused, skeleton } from "./states.js";
import { steady } from "./steady.js";
import { number } from "./text.js";

/**
 * A column keeps its `size` while values change, unless they need more or the window has less. One
 * without a size shares what the others leave. A `wide` one needs a wide window.
 * @template R
 * @typedef {{title: string, cell: (row: R) => unknown, sort?: string,
 *   size?: "xxs" | "xs" | "s" | "m" | "l" | "xl", actions?: boolean, number?: boolean, wide?: boolean}} Column
 */

/** @template R @typedef {import("../live.js").Source<{Rows: R[]} & Partial<Pick<import("../types.js").View<"nodes">, "Window">>>} Listing */

/** The rows that each table showed last, and the URL at that time. @type {Map<string, {address: string, rows: any[]}>} */
const drawn = new Map();

/** @param {string} label */
function inUse(label) {
  // Show the user's own change at once, even if the pointer is over the list.
  if (Date.now() - connection.changedAt < 3000) return false;
  const list = document.querySelector(`.list[data-list="${CSS.escape(label)}"]`);
  const pointer = matchMedia("(hover: none) and (pointer: coarse)").matches
    ? ""
    : "tbody:hover, .resort:hover, ";
  return !!list?.querySelector(`${pointer}tbody :focus-visible, .resort:focus-visible`);
}

/** @param {Column<any>} column */
const classes = (column) =>
  /** @type {const} */ (["actions", "number", "wide"]).filter((kind) => column[kind]).join(" ");

/** @param {Column<any>} column */
function heading(column) {
  const { title, sort } = column;
  const now = route().query.sort;
  const order = sort && (now === sort ? "ascending" : now === `-${sort}` ? "descending" : "");
  const content = sort
    ? html`<button
        type="button"
        @click=${() => setQuery({ sort: now === sort ? `-${sort}` : sort })}
      >
        ${title}${order ? icon(now === sort ? "arrow-down" : "arrow-up") : nothing}
      </button>`
    : html`<span class=${column.actions ? "sr-only" : ""}>${title}</span>`;
  return html`<th
    scope="col"
    class="${column.size ?? "rest"} ${classes(column)}"
    aria-sort=${order || nothing}
  >
    ${content}
  </th>`;
}

/** @template R @param {Column<R>} column @param {R} row */
function cell(column, row) {
  const content = column.cell(row);
  const blank = content === nothing || content === undefined || content === "";
  return html`<td class="${classes(column)} ${blank ? "blank" : ""}" data-label=${column.title}>
    ${content}
  </td>`;
}

function nothingMatches() {
  const { page, id, tab } = route();
  const action = button("Clear filter", () => go([page, id, tab]));
  return emptyState({
    icon: "search",
    title: "Nothing matches",
    text: "No row passes this filter.",
    action,
  });
}

/**
 * `detail` may give a row a second line over all columns. `noMatch` replaces "Nothing matches".
 * Rows without an `ID` need a `key`.
 * @template R
 * @param {{label: string, source: Listing<R>, columns: Column<R>[],
 *   empty: import("./states.js").Empty, noMatch?: import("./states.js").Empty,
 *   key?: (row: R) => string, detail?: (row: R) => unknown}
 *   & (R extends {ID: string} ? unknown : {key: (row: R) => string})} list
 */
export function table({
  label,
  source,
  columns,
  empty,
  noMatch,
  detail,
  key = (/** @type {any} */ row) => row.ID,
}) {
  const newest = source.data?.Rows ?? [];
  const address = source.earlier ? place() : location.hash;
  const last = drawn.get(label);
  const held = !source.error && last?.address === address && last.rows.length > 0 && inUse(label);
  const { rows, gone, news } = steady(held ? last.rows : newest, newest, key);
  drawn.set(label, { address, rows });

  const sortAgain = () => {
    drawn.delete(label);
    redraw();
  };
  const line = (/** @type {R} */ row) => {
    const more = detail?.(row);
    return html`<tr data-key=${key(row)} class=${gone.has(key(row)) ? "gone" : ""}>
        ${columns.map((column) => cell(column, row))}
      </tr>
      ${
        more
          ? html`<tr class="detail">
              <td colspan=${columns.filter(fits).length}>${more}</td>
            </tr>`
          : nothing
      }`;
  };
  let instead;
  if (!source.data) instead = source.error ? refused(source.error) : skeleton();
  else if (!rows.length)
    instead = source.data.Window?.All
      ? noMatch
        ? emptyState(noMatch)
        : nothingMatches()
      : emptyState(empty);

  return html`<div class="list" data-list=${label} @pointerleave=${redraw}>
    ${news ? html`<button type="button" class="button resort" @click=${sortAgain}><span class="muted">${news}</span> Sort again</button>` : nothing}
    ${
      instead ??
      html`<table aria-label=${label}>
        <thead>
          <tr>
            ${columns.map(heading)}
          </tr>
        </thead>
        <tbody>
          ${repeat(rows, key, line)}
        </tbody>
      </table>`
    }
  </div>`;
}

/** Whether the column is visible. A colspan over a hidden column would add an empty one. @param {Column<any>} column */
const fits = (column) => !column.wide || !matchMedia("(700px <= width < 1240px)").matches;

/** @param {Listing<unknown>} source */
export function pager({ data }) {
  const { From = 0, To = 0, Total = 0, Page = 1, Pages = 1 } = data?.Window ?? {};
  if (Pages < 2) return nothing;
  const turn = (/** @type {number} */ page) => () =>
    setQuery({ page: page > 1 ? String(page) : undefined });
  const look = { quiet: true, iconOnly: true };
  return html`<div class="pager">
    ${button("Previous page", turn(Page - 1), { ...look, icon: "chevron-left", off: Page > 1 ? "" : "This is the first page." })}
    ${keyed(Total, html`<span>${`${number(From)}–${number(To)} of ${number(Total)}`}</span>`)}
    ${button("Next page", turn(Page + 1), { ...look, icon: "chevron-right", off: Page < Pages ? "" : "This is the last page." })}
  </div>`;
}
