// The page of one stack: its rollout, drift and revisions, and its log.
import { html, nothing } from "../lit.js";
import { read, view } from "../live.js";
import { revisionHref } from "../logs/range.js";
import { action, button, notice } from "../parts/controls.js";
import { mark } from "../parts/mark.js";
import { figures, logsLink, objectHead, tabs } from "../parts/names.js";
import { sites } from "../parts/sites.js";
import { loaded } from "../parts/states.js";
import { table } from "../parts/table.js";
import { count, number, text, titled } from "../parts/text.js";
import { ago } from "../parts/time.js";
import { go, href } from "../router.js";
import { may } from "../session.js";
import { remove, rollBack, saveExport, stackPath } from "../stacks/changes.js";
import { changesOf, siteFailed } from "../stacks/revisions.js";
import { changeRows } from "../stacks/rows.js";
import { logsTab } from "./logs.js";

/** @typedef {import("../types.js").Row<"stacks">} Stack */
/** @typedef {import("../types.js").Answer<"GET", "/waggle/v1/stacks/{stack}/status">} Status */
/** @typedef {import("../types.js").Answer<"GET", "/waggle/v1/stacks/{stack}/revisions">[number]} Revision */

const role = "administrator";
const TONES = /** @type {const} */ ({ converged: "ok", progressing: "busy", failed: "bad" });
const WORDS = { converged: "Converged", progressing: "In progress", failed: "Failed" };
const TABS = [
  { path: "", title: "Rollout" },
  { path: "logs", title: "Logs" },
];

/** @param {Status["State"]} state */
const rollout = (state) => mark(TONES[state], WORDS[state]);
const SITE_FAILED = mark("bad", "Site failed");

/** @param {Stack} stack */
export function resources({ ID, Services, Networks, Secrets, Configs }) {
  return Object.entries({ service: Services, network: Networks, secret: Secrets, config: Configs })
    .filter(([, { Total }]) => Total)
    .map(
      ([kind, { Total }], i) =>
        html`${i ? ", " : ""}<a href=${href([`${kind}s`], { stack: ID })}
            >${count(Total, kind)}</a
          >`,
    );
}

/** @type {import("../parts/table.js").Column<Status["Services"][number]>[]} */
const SERVICES = [
  {
    title: "Service",
    size: "l",
    cell: ({ Name, State }) =>
      mark(TONES[State], html`<a href=${href(["services", Name])}>${titled(Name)}</a>`),
  },
  {
    title: "Ready",
    size: "s",
    cell: ({ Ready, Wanted }) => `${number(Ready)} of ${number(Wanted)}`,
  },
  {
    title: "Status",
    cell: ({ Text }) => Text && html`<span class="reason">${titled(Text)}</span>`,
  },
  {
    title: "Actions",
    actions: true,
    size: "xs",
    cell: ({ Name }) => logsLink(href(["services", Name, "logs"]), Name, "button quiet"),
  },
];

/** @param {Revision} revision */
function whatOf({ Origin, Target, Message }) {
  const what = { deploy: "Deployed", rollback: `Rolled back to ${Target}`, found: "Found running" };
  return html`<span class="reason">${titled(what[Origin] + (Message && `: ${Message}`))}</span>`;
}

/** @param {Status} status @param {Revision[]} all @returns {import("../parts/table.js").Column<Revision>[]} */
const revisionColumns = (status, all, { Stack, Revision, Drift } = status) => [
  {
    title: "Revision",
    size: "s",
    cell: ({ Number }) =>
      html`<strong>${Number}</strong>
        ${Number === Revision ? html`<span class="tag">newest</span>` : nothing}`,
  },
  {
    title: "Rollout",
    size: "m",
    cell: ({ Number, State }) =>
      State === "progressing" && Number < Revision
        ? mark("off", "Overtaken")
        : siteFailed(status, { Number, State })
          ? SITE_FAILED
          : rollout(State),
  },
  { title: "What", cell: whatOf },
  { title: "By", size: "m", wide: true, cell: ({ By }) => titled(By) },
  { title: "When", size: "s", wide: true, cell: ({ CreatedAt }) => ago(CreatedAt) },
  {
    title: "Actions",
    actions: true,
    size: "m",
    cell: (revision, { Number } = revision) => [
      Number < Revision || Drift.length
        ? action("Roll back", () => rollBack(Stack, Number), {
            role,
            quiet: true,
            of: `to revision ${Number}`,
          })
        : nothing,
      logsLink(revisionHref(Stack, revision, all), `revision ${Number}`, "button quiet"),
    ],
  },
];

/** @param {Status} status */
function drift({ Drift, Revision }) {
  if (!Drift.length) return nothing;
  return html`<section id="drift" class="section">
    <h2>Drift</h2>
    <div class="card stack">
      <p class="muted">
        This was changed after revision ${Revision}. It stays until a deploy or rollback changes it.
      </p>
      ${changeRows(Drift)}
    </div>
  </section>`;
}

/** @param {Status} status @param {import("../live.js").Source<Revision[]>} revisions */
function details(status, { data, error }) {
  const path = may(role)
    ? stackPath(status.Stack, "changes/details")
    : stackPath(status.Stack, "changes");
  // A revision's changes are fixed, so only a new revision needs another request.
  const changes = read(path, { newest: String(status.Revision) }, { everyMs: 0 }).data;
  return html`<div class="stack">
      ${siteFailed(status, data?.[0]) ? notice("warn", `The tasks of revision ${status.Revision} run, but a site did not answer at its deploy. If it still does not, roll back or deploy a correction.`) : nothing}
      ${table({
        label: "Services",
        source: { data: { Rows: status.Services } },
        key: ({ Name }) => Name,
        columns: SERVICES,
        empty: { icon: "boxes", title: "No services" },
      })}
    </div>
    ${drift(status)}
    <section id="revisions" class="section">
      <h2>Revisions</h2>
      ${table({
        label: "Revisions",
        source: { data: data && { Rows: data }, error },
        key: ({ Number }) => String(Number),
        columns: revisionColumns(status, data ?? []),
        detail: ({ Number }) => changesOf(changes?.find((one) => one.Number === Number)),
        empty: {
          icon: "history",
          title: "No revisions yet",
          text: "A deploy from here, or by waggle stack deploy, first stores what runs now.",
        },
      })}
    </section>`;
}

/** @param {Stack} stack @param {Status} [status] */
function actions(stack, status) {
  const { Name } = stack;
  const off = stack.Services.Total ? "" : "This stack has no services.";
  const first =
    status && status.Revision < 2 && !status.Drift.length
      ? "This stack has no earlier revision."
      : "";
  return html`<div class="row">
    ${action("Roll back", () => rollBack(Name), { role, icon: "undo-2", off: off || first })}
    ${button("Export", () => saveExport(Name), { role, icon: "download", off })}
    ${action("Remove", () => remove(stack), { role, icon: "trash-2" })}
    ${action("Edit", () => go(["stacks", Name, "edit"]), { role, icon: "pencil", primary: true, off })}
  </div>`;
}

/** @param {import("../router.js").Route} route */
export function stackPage(route) {
  const { id, tab, query } = route;
  const listed = view("stacks", { stack: id }).data;
  const stack = listed?.Rows.find(({ Name }) => Name === id);
  const Resources = stack && resources(stack);
  const source = query.at ? {} : read(stackPath(id, "status"));
  const status = source.data;
  const head = html`${objectHead("stacks", "Stacks", id, stack && !query.at ? actions(stack, status) : nothing)}
  ${tabs("Stack", ["stacks", id], TABS, tab)}`;
  if (tab === "logs") return html`${head}${logsTab(route, { kind: "stacks", name: id })}`;
  if (query.at)
    return html`${head}
    ${figures({ Status: stack && mark(stack.Health, text(stack.Text)), Resources })}
    ${notice("past", "Rollout, drift and revisions are known only for the present.")}`;
  const revisions = read(stackPath(id, "revisions"));
  return html`${head}
  ${figures({
    Rollout:
      status && (siteFailed(status, revisions.data?.[0]) ? SITE_FAILED : rollout(status.State)),
    Revision: status?.Revision,
    Drift:
      status?.Revision &&
      (status.Drift.length ? mark("warn", count(status.Drift.length, "object")) : "None"),
    Dialect: status?.Dialect,
    Resources,
  })}
  ${sites(listed?.Sites)} ${loaded(source, (data) => details(data, revisions))}`;
}
