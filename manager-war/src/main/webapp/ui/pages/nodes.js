// The machines: what each uses and has reserved, and what would happen without it.
import { html, nothing } from "../lit.js";
import { view } from "../live.js";
import { action, button, filterBox, pageHead } from "../parts/controls.js";
import { mark } from "../parts/mark.js";
import { figures, nodeHref, objectHead } from "../parts/names.js";
import { loaded } from "../parts/states.js";
import { pager, table } from "../parts/table.js";
import { capital, count, number, text, titled, visible } from "../parts/text.js";
import { since } from "../parts/time.js";
import { href, listQuery } from "../router.js";
import { KINDS } from "../usage/figures.js";
import { disk, gaugeLegend, machineUsage, nodeGauge } from "../usage/node.js";
import { usageOf } from "../usage/source.js";
import { addNode, setAvailability, whatIf } from "./node-changes.js";

/** @typedef {import("../types.js").SwarmNode} SwarmNode */

/** @param {SwarmNode} node */
function actions(node, quiet = true) {
  const look = /** @type {const} */ ({ role: "operator", quiet, of: node.Name });
  return html`${node.Availability === "active" ? nothing : action("Activate", () => setAvailability(node, "active"), look)}
  ${node.Availability === "drain" ? nothing : action("Drain", () => setAvailability(node, "drain"), look)}
  ${action("What if", () => whatIf(node), { quiet, name: `What if ${node.Name} fails` })}`;
}

/** @param {import("../usage/source.js").Reading} used @returns {import("../parts/table.js").Column<SwarmNode>[]} */
const columns = (used) => [
  {
    title: "Name",
    sort: "name",
    cell: ({ ID, Name, Health, Labels, Pins, MorePins }) =>
      mark(
        Health,
        html`<a href=${nodeHref({ ID, Name })}>${titled(Name)}</a>
          <span class="muted small"
            >${titled([...Labels, ...(Pins.length ? [count(Pins.length + MorePins, "pinned volume")] : [])].join(", "))}</span
          >`,
      ),
  },
  { title: "Role", sort: "role", size: "xs", cell: ({ Role }) => capital(Role) },
  { title: "State", sort: "state", size: "xs", cell: ({ State }) => State },
  {
    title: "CPU",
    sort: "cpu",
    size: "m",
    wide: true,
    cell: (node) => nodeGauge(KINDS[0], node, used),
  },
  {
    title: "Memory",
    sort: "memory",
    size: "m",
    wide: true,
    cell: (node) => nodeGauge(KINDS[1], node, used),
  },
  { title: "Disk", size: "xs", wide: true, number: true, cell: (node) => disk(node, used, true) },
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

/** @param {SwarmNode} node */
const trouble = ({ Why, Since }) =>
  Why &&
  html`<p>
    ${text(Why)} ${Since ? html`<span class="muted">For ${since(Since)}.</span>` : nothing}
  </p>`;

/** @param {SwarmNode} node */
function machine(node) {
  const { Address, Waggle, Engine, Platform, Labels, Pins, MorePins } = node;
  const used = machineUsage(node);
  const texts = Object.entries({
    Address,
    Platform,
    Waggle,
    Engine,
    Labels: Labels.join(", "),
    "Pinned volumes": Pins.join(", ") + (MorePins ? ` and ${number(MorePins)} more` : ""),
  }).map(([name, value]) => [name, value && text(value)]);
  return html`${figures({
    State: mark(node.Health, node.State),
    Role: capital(node.Role),
    "Engine's disk": used.disk,
    ...Object.fromEntries(texts),
    Why: trouble(node),
  })}${used.content}`;
}

/** @param {import("../router.js").Route} route */
function nodePage({ id, query }) {
  const source = view("nodes", { node: query.id ?? id });
  const node = source.data?.Rows[0];
  return html`${objectHead("nodes", "Nodes", node?.Name ?? id, node && actions(node, false))}
  ${loaded(source, ({ Rows }) => Rows.map(machine))}`;
}

/** @param {import("../router.js").Route} route */
export function nodesPage(route) {
  if (route.id) return nodePage(route);
  const source = view("nodes", listQuery(route, "state"));
  const used = usageOf("node", source.data?.Rows);
  return html`${pageHead("Nodes", button("Add a node", addNode, { icon: "plus" }))}
    <div class="toolbar">
      ${filterBox("Filter nodes")}
      <p class="muted">${text(source.data?.Summary)}</p>
      ${pager(source)}
    </div>
    ${table({
      label: "Nodes",
      source,
      columns: columns(used),
      detail: trouble,
      empty: { icon: "server", title: "No nodes" },
    })}
    <p class="more muted small">
      ${gaugeLegend(used)} These columns sort by it;
      <a href=${href(["usage"], { of: "nodes" })}>Usage</a> sorts by use.
    </p>`;
}
