// The history page. The manager supplies each event's text and groups its tasks beneath it.
import { html, nothing } from "../lit.js";
import { read, view } from "../live.js";
import { taskHref } from "../logs/range.js";
import { button, choice, filterBox, pageHead } from "../parts/controls.js";
import { icon } from "../parts/icons.js";
import { mark } from "../parts/mark.js";
import { logsLink } from "../parts/names.js";
import { table } from "../parts/table.js";
import { number, text, titled } from "../parts/text.js";
import { clockTime, dateTime, day } from "../parts/time.js";
import { go, href, hrefWith } from "../router.js";

/** @typedef {import("../types.js").Schemas["StoryStoryPage"]} Stories */
/** @typedef {Stories["Rows"][0]} Story */
/** @typedef {import("../router.js").Route} Route */

const ROWS = "50";
/** @type {Record<string, [string, import("../parts/icons.js").IconName]>} */
const TYPES = {
  service: ["Services", "boxes"],
  task: ["Tasks", "box"],
  node: ["Nodes", "server"],
  secret: ["Secrets", "key-round"],
  config: ["Configs", "file-text"],
  network: ["Networks", "network"],
  volume: ["Volumes", "layers"],
  session: ["Console sessions", "user"],
  swarm: ["The swarm", "settings"],
};

/** @param {Story} row */
const when = ({ At }) =>
  html`<time datetime=${At} title=${dateTime(At)}
    ><span class="muted">${day(At)}</span> ${clockTime(At)}</time
  >`;

/** @param {NonNullable<Story["Tasks"]>} tasks */
const folded = ({ Total, Text, Lines }) =>
  html`<details class="history-tasks">
    <summary>${text(Text)}</summary>
    <ul>
      ${Lines.map((line) => html`<li>${text(line)}</li>`)}
      ${Total > Lines.length ? html`<li class="muted">and ${number(Total - Lines.length)} more</li>` : nothing}
    </ul>
  </details>`;

/** A task's row has the name SERVICE.SLOT. @param {Story} row */
const output = ({ Type, ID, Facts: { Name, State } }) =>
  Type === "task" && State === "failed" && Name
    ? logsLink(taskHref(Name.replace(/\.[^.]*$/, ""), ID), `task ${ID.slice(0, 12)}`)
    : nothing;

/** Amber, not red: what went wrong here may be long over. @param {Story} row */
const event = (row, { Type, Text, Trouble, Tasks } = row) =>
  html`<div class="history-event">
    ${Trouble ? mark("warn") : icon(TYPES[Type]?.[1] ?? "info")}
    <div>
      <span class="history-text">${text(Text)}</span> ${output(row)}
      ${Tasks ? folded(Tasks) : nothing}
    </div>
  </div>`;

/** The cursor is the URL's `page` parameter, so a new filter starts at the newest row. @param {Route} route @param {string} [next] */
function pager({ query }, next) {
  const link = (/** @type {string} */ label, /** @type {string | undefined} */ page) =>
    html`<a class="button quiet" href=${hrefWith({ page })}
      >${label}${page ? icon("chevron-right") : nothing}</a
    >`;
  if (!query.page && !next) return nothing;
  return html`<div class="pager">
    ${query.page ? link("Newest", undefined) : nothing}${next ? link("Older", next) : nothing}
  </div>`;
}

/** @param {Route} route @param {boolean} more @returns {import("../parts/states.js").Empty} */
function nothingFound({ page, id, tab, query }, more) {
  if (more)
    return {
      icon: "search",
      title: "Nothing matches so far",
      text: "Choose Older to search further back.",
    };
  if (query.page)
    return {
      icon: "history",
      title: "The history begins here",
      text: "This manager has no older rows.",
    };
  if (!query.text && !query.by && !query.type)
    return {
      icon: "history",
      title: "No history yet",
      text: "Each change appears here, with who asked for it.",
    };
  const action = button("Clear filter", () => go([page, id, tab]));
  return { icon: "search", title: "Nothing matches", text: "No row passes this filter.", action };
}

/** @param {Route} route @param {string[]} types @param {string[]} place the page that "Show the swarm then" opens @param {string} [service] */
function list(route, types, place, service) {
  const { text: words, by, type, page, at } = route.query;
  const query = {
    fold: "true",
    limit: ROWS,
    text: words,
    by,
    type,
    service,
    cursor: page,
    until: at,
  };
  // With `fold`, each row is an event together with its tasks.
  const source = /** @type {import("../live.js").Source<Stories>} */ (
    read("/waggle/v1/history", query, { everyMs: page || at ? 0 : 2000 })
  );
  const then = (/** @type {Story} */ { At }) =>
    html`<a
      class="button quiet history-then"
      href=${href(place, { at: At })}
      aria-label="Show the swarm then, ${dateTime(At)}"
      title="Show the swarm then"
      >${icon("history")}<span>Show the swarm then</span></a
    >`;
  return html`<div class="toolbar history-filters">
      ${filterBox("Search history", "text")} ${filterBox("Who", "by")}
      ${choice("What", "type", [["", "Everything"], ...types.map((name) => [name, TYPES[name]?.[0] ?? name])])}
      ${pager(route, source.data?.Next)}
    </div>
    ${table({
      label: "History",
      source,
      key: (/** @type {Story} */ { Key }) => `${Key.Epoch.Count}.${Key.Index}.${Key.Position}`,
      empty: nothingFound(route, !!source.data?.Next),
      columns: [
        { title: "Time", size: "m", cell: when },
        { title: "What happened", cell: event },
        {
          title: "Who",
          size: "m",
          wide: true,
          cell: ({ Who }) => (Who ? html`<span class="muted">${titled(Who)}</span>` : nothing),
        },
        { title: "Actions", actions: true, size: "xs", cell: then },
      ],
    })}`;
}

/** @param {Route} route */
export function historyPage(route) {
  if (route.query.at) view("frame"); // for the counts in the navigation
  return html`${pageHead("History")}${list(route, Object.keys(TYPES), [])}`;
}

/** @param {Route} route @param {import("../types.js").Service} service */
export const historyTab = (route, { ID, Name }) =>
  list(route, ["service", "task"], ["services", Name], ID);
