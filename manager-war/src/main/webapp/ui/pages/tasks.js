// The Tasks tab: a row for each slot, beside the diagnosis and the service's details.
import { html, nothing } from "../lit.js";
import { view } from "../live.js";
import { taskHref } from "../logs/range.js";
import { action, choice, filterBox } from "../parts/controls.js";
import { icon } from "../parts/icons.js";
import { mark } from "../parts/mark.js";
import { logsLink } from "../parts/names.js";
import { loaded } from "../parts/states.js";
import { pager, table } from "../parts/table.js";
import { capital, count, sentence, text, titled, visible } from "../parts/text.js";
import { ago, failingSince, since } from "../parts/time.js";
import { redraw } from "../redraw.js";
import { href } from "../router.js";
import { usageCard } from "../usage/service.js";
import { lastLines } from "./last-lines.js";
import { whatIfAnother } from "./node-changes.js";
import { policy } from "./policies.js";

/** @typedef {import("../types.js").Task} Task */
/** @typedef {import("../types.js").View<"services/{id}">} ServiceView */

/** @param {string} state */
const stateName = (state) => capital(state === "waiting" ? "pending" : state);

/** Row keys. They are based on the slot, so a row survives when its task is replaced. @type {WeakMap<Task, string>} */
const keys = new WeakMap();

/** @param {Task} task */
const key = (task) => keys.get(task) ?? task.ID;

/** A slot may have several rows: during an update, and with its ended tasks. @param {Task[]} tasks */
function nameRows(tasks) {
  const seen = new Map();
  for (const task of tasks) {
    const slot = `${task.Service}.${task.Slot || task.Node}`;
    seen.set(slot, (seen.get(slot) ?? 0) + 1);
    keys.set(task, `${slot}/${seen.get(slot)}`);
  }
}

/** The key of the one row that is unfolded. */
let unfolded = "";

/** @param {Task} task */
function toggle(task) {
  const open = unfolded === key(task);
  const press = () => {
    unfolded = open ? "" : key(task);
    redraw();
  };
  return html`<button
    type="button"
    class="button quiet"
    aria-label="Details of ${visible(task.Name)}"
    aria-expanded=${open}
    @click=${press}
  >
    ${icon(open ? "chevron-down" : "chevron-right")}
  </button>`;
}

/** @param {Task} task */
function tries(task) {
  if (key(task) !== unfolded) return undefined;
  const slot = task.Slot ? { slot: String(task.Slot) } : { node: task.Node };
  const line = (/** @type {Task} */ { ID, Health, State, Node, Since, Why }) =>
    html`<li>
      ${mark(Health, stateName(State))}<span class="muted">${ago(Since)}</span
      ><span
        >${text([Node, Why].filter(Boolean).join(": "))}
        <code class="muted">${ID.slice(0, 12)}</code>
        ${Node ? logsLink(taskHref(task.Service, ID), `task ${ID.slice(0, 12)}`) : nothing}</span
      >
    </li>`;
  return html`<div class="stack">
    ${task.Chain ? html`<p>${text(task.Chain)}</p>` : nothing}
    ${loaded(
      view("tasks", { service: task.Service, state: "all", limit: "20", ...slot }),
      ({ Rows }) =>
        html`<ul class="tries">
          ${Rows.map(line)}
        </ul>`,
    )}
  </div>`;
}

/** @param {string} image the service's image; a task's image is shown only if it differs @returns {import("../parts/table.js").Column<Task>[]} */
const columns = (image) => [
  {
    title: "Slot",
    sort: "slot",
    size: "xs",
    cell: ({ Slot }) =>
      html`<span class="on-phone">Slot </span><span class="count">${Slot || "–"}</span>`,
  },
  {
    title: "State",
    sort: "state",
    size: "s",
    cell: ({ Health, State }) => mark(Health, stateName(State)),
  },
  {
    title: "Node",
    sort: "node",
    size: "m",
    cell: ({ Node }) =>
      Node
        ? html`<a href=${href(["nodes", Node])}>${titled(Node)}</a>`
        : html`<span class="muted">–</span>`,
  },
  {
    title: "Since",
    sort: "since",
    size: "xs",
    cell: ({ Since }) => html`<span class="muted">${since(Since)}</span>`,
  },
  {
    title: "Why",
    cell: ({ Why, Chain, Image }) => {
      const why = Why ?? Chain ?? (Image === image ? "" : `Still ${Image}`);
      return why ? html`<span class="reason muted">${titled(why)}</span>` : nothing;
    },
  },
  { title: "Details", actions: true, size: "xxs", cell: toggle },
];

/** @param {import("../types.js").Service} service @param {ServiceView["Detail"]} detail */
function diagnosis({ Health, Why, Failing }, { Help, Refusals, MoreRefusals }) {
  if (Health !== "bad" && Health !== "warn") return nothing;
  const reason = html`<div>
    <h2>${mark(Health, "What is wrong")}</h2>
    <p>${text(failingSince(Failing) + Why)}</p>
  </div>`;
  const like = Refusals.find(({ Node }) =>
    Help.some((help) => help.endsWith(`like ${Node.Name}.`)),
  )?.Node;
  const help = html`<div>
    <h2>What would help</h2>
    <ul>
      ${Help.map((line) => html`<li>${sentence(line)}</li>`)}
    </ul>
  </div>`;
  const nodesSaying = (/** @type {string} */ answer) =>
    Refusals.filter(({ Text }) => Text === answer)
      .map(({ Node }) => Node.Name)
      .join(", ");
  const answers = html`<div>
    <h2>${mark(Health, "Why tasks are pending")}</h2>
    <dl>
      ${[...new Set(Refusals.map(({ Text }) => Text))].map(
        (answer) =>
          html`<dt>${text(nodesSaying(answer))}</dt>
            <dd>${text(answer)}</dd>`,
      )}
    </dl>
    ${MoreRefusals ? html`<p class="muted small">and ${count(MoreRefusals, "more node")}</p>` : nothing}
  </div>`;
  return html`<section id="why" class="card stack" aria-label="Diagnosis">
    ${Refusals.length ? answers : reason} ${Help.length ? help : nothing}
    ${like ? html`<p>${action("What if a node joins?", () => whatIfAnother(like))}</p>` : nothing}
  </section>`;
}

/** @param {import("../types.js").Service} service @param {ServiceView["Detail"]} detail */
function facts(service, detail) {
  const links = (/** @type {string} */ page, /** @type {{Name: string}[]} */ refs) =>
    refs.length
      ? html`<span class="chips"
          >${refs.map(({ Name }) => html`<a class="chip" href=${page === "stacks" ? href([page, Name]) : href([page], { q: Name })}><span class="clip">${titled(Name)}</span></a>`)}</span
        >`
      : "";
  const names = (/** @type {string[]} */ all) =>
    all.length ? all.map((name) => html`<p class="clip">${titled(name)}</p>`) : "";
  const all = [
    [
      "Image",
      html`<span class="mono" title=${visible(detail.Image)}>${text(service.Image)}</span>`,
    ],
    ["Mode", capital(service.Mode)],
    ["Stack", links("stacks", service.Stack ? [{ Name: service.Stack }] : [])],
    ["Ports", service.Ports.join(", ")],
    ...detail.Facts.map((fact) => [fact.Name, text(fact.Text)]),
    ["Networks", links("networks", detail.Networks)],
    ["Secrets", links("secrets", detail.Secrets)],
    ["Configs", links("configs", detail.Configs)],
    ["Environment", names(detail.Environment)],
    ["Labels", names(detail.Labels.filter((name) => !name.startsWith("com.docker.stack.")))],
    [
      "Changed",
      html`${ago(service.Changed)}${service.ChangedBy ? html` by ${text(service.ChangedBy)}` : nothing}`,
    ],
    ["Rolls back to", service.RollBackTo ? text(service.RollBackTo) : ""],
  ];
  return html`<section class="card" aria-label="About">
    <h2>About</h2>
    <dl class="facts">
      ${all
        .filter(([, value]) => value)
        .map(
          ([name, value]) =>
            html`<dt>${name}</dt>
              <dd>${value}</dd>`,
        )}
    </dl>
  </section>`;
}

const STATES = [
  ["", "Current tasks"],
  ["trouble", "Not as wanted"],
  ["all", "With ended tasks"],
];

/** @param {import("../live.js").Source<ServiceView>} source @param {ServiceView} data */
export function tasksTab(source, { Service, Detail, Rows }) {
  nameRows(Rows);
  return html`<div class="split">
    <div>
      ${lastLines(Service, Detail.FailedTask)}
      <div class="toolbar">
        ${filterBox("Filter tasks")} ${choice("State", "state", STATES)} ${pager(source)}
      </div>
      ${table({ label: "Tasks", source, columns: columns(Service.Image), key, detail: tries, empty: { icon: "boxes", title: "No tasks", text: "This service wants none at the moment." } })}
      ${Detail.Policies.map((report) => policy(report, Service.Name))}
    </div>
    <div class="beside">
      ${diagnosis(Service, Detail)} ${usageCard(Service)} ${facts(Service, Detail)}
    </div>
  </div>`;
}
