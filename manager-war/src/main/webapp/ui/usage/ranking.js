// The table of top consumers, and the Usage page that shows it for the whole swarm.
import { html, nothing } from "../lit.js";
import { choice, pageHead } from "../parts/controls.js";
import { mark } from "../parts/mark.js";
import { nodeHref } from "../parts/names.js";
import { emptyState, skeleton } from "../parts/states.js";
import { table } from "../parts/table.js";
import { count, number, text, titled } from "../parts/text.js";
import { href, route } from "../router.js";
import { amount, bar, KINDS, nearLimit, partial } from "./figures.js";
import { usage } from "./source.js";

/** @typedef {import("./source.js").Usage} Usage */
/** @typedef {"Services" | "Tasks" | "Nodes"} List */
/** @typedef {Usage[List][number]} User */
/** @typedef {import("../parts/table.js").Column<User>} Column */

const ORDERS = [
  ["", "Most CPU first"],
  ["memory", "Most memory first"],
  ["name", "By name"],
];

export const order = () => ORDERS.find(([sort]) => sort === route().query.sort)?.[0];

/** A machine is measured as a whole, so only a service's sum can lack tasks. @param {User} user */
const lacks = (user) => ("Hints" in user ? partial(user) : "");

/** @param {User} user */
function name(user) {
  const to =
    "Hints" in user
      ? href(["services", user.Name, "usage"])
      : "ServiceID" in user
        ? href(["services", user.ServiceID])
        : nodeHref(user);
  const hints = "Hints" in user ? user.Hints : [];
  return html`<span class="user"
    ><a href=${to}>${titled(user.Name)}</a>
    ${hints.length ? html`<span class="tag ${hints.some(({ Urgent }) => Urgent) ? "warn" : ""}">${count(hints.length, "hint")}</span>` : nothing}</span
  >`;
}

/** @param {User} user */
function where(user) {
  if ("NodeID" in user)
    return html`<a href=${nodeHref({ ID: user.NodeID, Name: user.NodeName })}
      >${titled(user.NodeName)}</a
    >`;
  return lacks(user)
    ? html`<span class="reason muted">${lacks(user)}</span>`
    : number(user.Running);
}

/** All bars of a column have one scale. @param {import("./figures.js").Kind} kind @param {User[]} users @param {string} limit @returns {Column[]} */
function figureColumns({ title, figure, format, minScale }, users, limit) {
  const full = Math.max(minScale, ...users.map((user) => user[figure].Used ?? 0));
  const set = (/** @type {number | undefined} */ value) =>
    html`<span class="muted count">${value ? format(value) : "none"}</span>`;
  return [
    {
      title,
      size: "m",
      cell: (user) =>
        html`<span class="share"
          ><span>${amount(format, user[figure].Used, lacks(user))}</span
          >${nearLimit(user[figure]) ? html`<span title="Near its limit">${mark("warn")}</span>` : nothing}${bar({ ...user[figure], Reserved: 0 }, full)}</span
        >`,
    },
    { title: "Reserved", size: "xs", wide: true, cell: (user) => set(user[figure].Reserved) },
    { title: limit, size: "xs", wide: true, cell: (user) => set(user[figure].Limit) },
  ];
}

/** @param {import("./source.js").Reading} reading */
export const absent = ({ why }) =>
  html`<div class="list">
    ${why ? emptyState({ icon: "chart-line", title: "No figures", text: text(why) }) : skeleton()}
  </div>`;

/** @param {import("./source.js").Reading} reading @param {List} list @param {unknown} head */
export function ranking(reading, list, head) {
  const { data, earlier } = reading;
  /** @type {User[]} */
  const Rows = data?.[list] ?? [];
  const more = data?.[`More${list}`];
  /** @type {Column[]} */
  const columns = [
    { title: "Name", cell: name },
    { title: list === "Tasks" ? "Node" : "Tasks", size: "s", cell: where },
    ...KINDS.flatMap((kind) => figureColumns(kind, Rows, list === "Nodes" ? "Capacity" : "Limit")),
  ];
  return html`<section class="ranking">
    <div class="toolbar">${head} ${choice("Order", "sort", ORDERS)}</div>
    ${data && (Rows.length || !earlier) ? table({ label: `${list} by usage`, source: { data: { Rows }, earlier }, columns, empty: { icon: "boxes", title: "No task runs" } }) : absent(reading)}
    ${more ? html`<p class="more muted small">and ${number(more)} more</p>` : nothing}
  </section>`;
}

/** @param {import("../router.js").Route} now */
export function usagePage({ query }) {
  const list = query.of === "tasks" ? "Tasks" : query.of === "nodes" ? "Nodes" : "Services";
  const lists = choice("List", "of", [
    ["", "Services"],
    ["tasks", "Tasks"],
    ["nodes", "Nodes"],
  ]);
  return html`${pageHead("Usage")}
    ${ranking(usage({ show: list.toLowerCase(), sort: order() }), list, lists)}
    <p class="more muted small">CPU is counted in processors. A dash is a missing figure.</p>`;
}
