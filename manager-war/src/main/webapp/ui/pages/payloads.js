// The lists of secrets and configs. Only a config has a detail page, which shows its text.
import { html, nothing } from "../lit.js";
import { read, view } from "../live.js";
import { action, choice, filterBox, notice, pageHead } from "../parts/controls.js";
import { decoded } from "../parts/files.js";
import { figures, objectHead, serviceLinks } from "../parts/names.js";
import { loaded } from "../parts/states.js";
import { pager, table } from "../parts/table.js";
import { bytes, text, titled, visible } from "../parts/text.js";
import { ago } from "../parts/time.js";
import { href, listQuery } from "../router.js";
import { may } from "../session.js";
import { create, remove, replace } from "./payload-changes.js";

/** @typedef {import("./payload-changes.js").Kind} Kind */
/** @typedef {import("../types.js").Row<"secrets" | "configs">} Payload */

const role = "administrator";
const STACK_LABEL = "com.docker.stack.namespace";

/** Returns why removal is blocked, or "". A registry secret is in no spec, so it can be removed. @param {Payload} row */
const whyNoRemove = ({ UsedBy, Text, Labels }) =>
  UsedBy.Total && !Labels.includes("dev.waggle.registry")
    ? `${Text}. Take it out of each first.`
    : "";

/** @param {Payload} row */
const whyNoReplace = ({ Driver }) =>
  Driver ? "A driver has its value. Change it there, then restart the services that use it." : "";

/** @param {Payload} row */
const labels = ({ Labels }) => Labels.filter((label) => label !== STACK_LABEL);

/** @param {Kind} kind @param {Payload} row */
function name(kind, row) {
  const { Name } = row;
  return html`${kind === "config" && may(role) ? html`<a href=${href(["configs", Name])}>${titled(Name)}</a>` : html`<span class="object-name">${titled(Name)}</span>`}
  ${labels(row).map((label) => html`<span class="tag label">${titled(label)}</span>`)}`;
}

/** @param {Kind} kind @returns {import("../parts/table.js").Column<Payload>[]} */
function columns(kind) {
  /** @type {import("../parts/table.js").Column<Payload>[]} */
  const all = [
    {
      title: "Name",
      sort: "name",
      cell: (row) => name(kind, row),
    },
    { title: "Used by", cell: ({ UsedBy }) => serviceLinks(UsedBy, "No service") },
    { title: "Size", size: "s", wide: true, number: true, cell: ({ Bytes = 0 }) => bytes(Bytes) },
    {
      title: "Created",
      sort: "created",
      size: "s",
      cell: ({ Created }) => html`<span class="muted">${ago(Created)}</span>`,
    },
    {
      title: "Actions",
      actions: true,
      size: "m",
      cell: (row) =>
        html`${action("Replace", () => replace(kind, row), { role, quiet: true, of: row.Name, off: whyNoReplace(row) })}
        ${action("Remove", () => remove(kind, row), { role, quiet: true, of: row.Name, off: whyNoRemove(row) })}`,
    },
  ];
  return all.filter(
    ({ title, actions }) => (title !== "Size" || kind === "config") && (!actions || may(role)),
  );
}

const USES = [
  ["", "Used or not"],
  ["ok", "In use"],
  ["idle", "Unused"],
];

/** @param {Kind} kind @param {string} title @param {import("../router.js").Route} route */
function list(kind, title, route) {
  const source = view(`${kind}s`, listQuery(route, "state", "stack"));
  return html`${pageHead(
      title,
      action(`Create ${kind}`, () => create(kind), { role, icon: "plus", primary: true }),
    )}
    <div class="toolbar">
      ${filterBox(`Filter ${kind}s`)} ${choice("Use", "state", USES)}
      ${route.query.stack ? choice("Stack", "stack", [["", "Any stack"]]) : nothing}
      ${pager(source)}
    </div>
    ${table({
      label: title,
      source,
      columns: columns(kind),
      empty: {
        icon: kind === "secret" ? "key-round" : "file-text",
        title: `No ${kind}s yet`,
        text:
          kind === "secret"
            ? "A secret is a password or key that only its tasks can read."
            : "A config is a file that the swarm puts into a service's containers.",
        command: `docker ${kind} create NAME FILE`,
      },
    })}`;
}

/** Line breaks and tabs lay the text out; all other control characters are shown. @param {string} [base64] */
function content(base64) {
  const shown = decoded(base64)?.replace(/[^\n\t]+/g, visible);
  return shown === undefined
    ? notice("off", "This config is binary, so it has no text to show.")
    : html`<pre id="config-text" class="code">${shown}</pre>`;
}

/** @param {import("../router.js").Route} route */
function configPage({ id, query }) {
  const row = view("configs", { q: id, limit: "500" }).data?.Rows.find(({ Name }) => Name === id);
  const buttons =
    row &&
    html`<div class="row">
      ${action("Remove", () => remove("config", row), { role, icon: "trash-2", off: whyNoRemove(row) })}
      ${action("Replace", () => replace("config", row), { role, icon: "pencil", primary: true })}
    </div>`;
  // A config is immutable, so it is read once.
  const stored = () => read(`/configs/${encodeURIComponent(row?.ID ?? id)}`, {}, { everyMs: 0 });
  return html`${objectHead("configs", "Configs", id, buttons)}
  ${
    row &&
    figures({
      "Used by": serviceLinks(row.UsedBy, "No service"),
      Size: bytes(row.Bytes ?? 0),
      Created: ago(row.Created),
      Stack: row.Stack && text(row.Stack),
      Labels: labels(row).length && text(labels(row).join(", ")),
    })
  }
  ${
    query.at || !may(role)
      ? notice("off", "Only administrators see a config's text, and only the present one.")
      : loaded(stored(), ({ Spec }) => content(Spec.Data))
  }`;
}

/** @param {import("../router.js").Route} route */
export const secretsPage = (route) => list("secret", "Secrets", route);

/** @param {import("../router.js").Route} route */
export const configsPage = (route) =>
  route.id ? configPage(route) : list("config", "Configs", route);
