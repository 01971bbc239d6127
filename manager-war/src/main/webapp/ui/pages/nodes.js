// The machines: what each has reserved, and what would happen without it.
import { html, nothing } from "../lit.js";
import { view } from "../live.js";
import { action, button, filterBox, pageHead } from "../parts/controls.js";
import { load } from "../parts/load.js";
import { mark } from "../parts/mark.js";
import { pager, table } from "../parts/table.js";
import { capital, count, number, text, titled, visible } from "../parts/text.js";
import { since } from "../parts/time.js";
import { href, listQuery } from "../router.js";
import { addNode, setAvailability, whatIf } from "./node-changes.js";

/** @typedef {import("../types.js").SwarmNode} SwarmNode */

/** @param {SwarmNode} node */
function actions(node) {
  const look = /** @type {const} */ ({ role: "operator", quiet: true, of: node.Name });
  return html`${node.Availability === "active" ? nothing : action("Activate", () => setAvailability(node, "active"), look)}
  ${node.Availability === "drain" ? nothing : action("Drain", () => setAvailability(node, "drain"), look)}
  ${action("What if", () => whatIf(node), { quiet: true, name: `What if ${node.Name} fails` })}`;
}

/** @type {import("../parts/table.js").Column<SwarmNode>[]} */
const COLUMNS = [
  {
    title: "Name",
    sort: "name",
    cell: ({ Name, Health, Labels, Pins, MorePins }) =>
      mark(
        Health,
        html`<a href=${href(["nodes"], { q: Name })}>${titled(Name)}</a>
          <span class="muted small"
            >${titled([...Labels, ...(Pins.length ? [count(Pins.length + MorePins, "pinned volume")] : [])].join(", "))}</span
          >`,
      ),
  },
  { title: "Role", sort: "role", size: "s", cell: ({ Role }) => capital(Role) },
  { title: "State", sort: "state", size: "s", cell: ({ State }) => State },
  {
    title: "CPU",
    sort: "cpu",
    size: "m",
    wide: true,
    cell: ({ Cpu }) => load("CPU", Cpu),
  },
  {
    title: "Memory",
    sort: "memory",
    size: "m",
    wide: true,
    cell: ({ Memory }) => load("Memory", Memory),
  },
  {
    title: "Tasks",
    sort: "tasks",
    size: "xs",
    number: true,
    cell: ({ Name, Tasks }) =>
      html`<a href=${href(["services"], { node: Name })} title="Services on ${visible(Name)}"
        >${number(Tasks)}</a
      >`,
  },
  { title: "Actions", actions: true, size: "m", cell: actions },
];

/** What is wrong with a node; and all about it, where the list has only this one. @param {SwarmNode} node @param {boolean} alone */
function detail({ Why, Since, Address, Waggle, Engine, Platform, Labels, Pins, MorePins }, alone) {
  const why = Why
    ? html`<p>
        ${text(Why)} ${Since ? html`<span class="muted">For ${since(Since)}.</span>` : nothing}
      </p>`
    : undefined;
  if (!alone) return why;
  const all = Object.entries({
    Address,
    Platform,
    Waggle,
    Engine,
    Labels: Labels.join(", "),
    "Pinned volumes": Pins.join(", ") + (MorePins ? ` and ${number(MorePins)} more` : ""),
  }).filter(([, value]) => value);
  return html`<div class="stack">
    ${why}
    <dl class="facts">
      ${all.map(
        ([name, value]) =>
          html`<dt>${name}</dt>
            <dd>${text(value)}</dd>`,
      )}
    </dl>
  </div>`;
}

/** @param {import("../router.js").Route} route */
export function nodesPage(route) {
  const source = view("nodes", listQuery(route, "state"));
  return html`${pageHead("Nodes", button("Add a node", addNode, { icon: "plus" }))}
    <div class="toolbar">
      ${filterBox("Filter nodes")}
      <p class="muted">${text(source.data?.Summary)}</p>
      ${pager(source)}
    </div>
    ${table({
      label: "Nodes",
      source,
      columns: COLUMNS,
      detail: (node) => detail(node, source.data?.Rows.length === 1),
      empty: { icon: "server", title: "No nodes" },
    })}
    <p class="more muted small">
      CPU and memory show what tasks have reserved, not what they use.
    </p>`;
}
