// The list of services, each with its status or problem.
import { html, nothing } from "../lit.js";
import { view } from "../live.js";
import { action, choice, filterBox, pageHead } from "../parts/controls.js";
import { mark } from "../parts/mark.js";
import { logsLink } from "../parts/names.js";
import { pager, table } from "../parts/table.js";
import { text, titled, visible } from "../parts/text.js";
import { ago, failingSince, until } from "../parts/time.js";
import { href, listQuery } from "../router.js";
import { usageLine } from "../usage/service.js";
import { usageOf } from "../usage/source.js";
import { restart, restartLabel, rollBack, scale } from "./service-changes.js";
import { createService } from "./service-create.js";
import { servicePage } from "./service.js";

/** @typedef {import("../types.js").Service} Service */

/** @param {Service} service */
function actions(service) {
  const { Name } = service;
  const look = /** @type {const} */ ({ role: "operator", quiet: true, of: Name });
  return html`${service.Replicas === undefined ? nothing : action("Scale", () => scale(service), look)}
    <span class="on-phone">
      ${action(restartLabel(service), () => restart(service), look)}
      ${service.RollBackTo ? action("Roll back", () => rollBack(service), look) : nothing}
    </span>
    ${logsLink(href(["services", Name, "logs"]), Name, "button quiet")}`;
}

/** @param {Service} service @param {import("../usage/source.js").Reading} used */
function status(service, used) {
  const { Why, Failing, Update, NextRun } = service;
  const news = Why ?? Update?.Text;
  if (news) return html`<span class="reason">${titled(failingSince(Failing) + news)}</span>`;
  return NextRun
    ? html`<span class="reason muted">Next run ${until(NextRun)}</span>`
    : usageLine(service, used);
}

/** @param {Service} service */
function ports({ Ports }) {
  const all = Ports.join(", ").replaceAll("/tcp", "");
  return all && html`<span class="reason">${titled(all)}</span>`;
}

/** @param {import("../usage/source.js").Reading} used @returns {import("../parts/table.js").Column<Service>[]} */
const columns = (used) => [
  {
    title: "Name",
    sort: "name",
    size: "l",
    cell: ({ Name, Health }) =>
      mark(Health, html`<a href=${href(["services", Name])}>${titled(Name)}</a>`),
  },
  {
    title: "Running",
    sort: "running",
    size: "s",
    cell: ({ Count }) => html`<span class="count">${Count}</span>`,
  },
  { title: "Status", sort: "state", cell: (service) => status(service, used) },
  { title: "Ports", size: "s", cell: ports },
  {
    title: "Image",
    sort: "image",
    size: "m",
    wide: true,
    cell: ({ Image }) =>
      html`<span class="mono muted" title=${visible(Image)}>${text(Image.split("/").pop())}</span>`,
  },
  {
    title: "Changed",
    sort: "changed",
    size: "s",
    wide: true,
    cell: ({ Changed }) => html`<span class="muted">${ago(Changed)}</span>`,
  },
  { title: "Actions", actions: true, size: "s", cell: actions },
];

const STATES = [
  ["", "Any state"],
  ["trouble", "Not as wanted"],
  ["ok", "Healthy"],
  ["idle", "Idle"],
];

/** @param {import("../router.js").Route} route */
export function servicesPage(route) {
  if (route.id) return servicePage(route);
  const source = view("services", listQuery(route, "state", "stack", "node"));
  const stacks = (source.data?.Stacks ?? []).map((name) => [name, name]);
  const { q, state, stack, node } = route.query;
  const allWell = state === "trouble" && !q && !stack && !node;
  return html`${pageHead("Services", createService())}
    <div class="toolbar">
      ${filterBox("Filter services")} ${choice("State", "state", STATES)}
      ${stacks.length || stack ? choice("Stack", "stack", [["", "Any stack"], ...stacks]) : nothing}
      ${node ? choice("Node", "node", [["", "Any node"]]) : nothing} ${pager(source)}
    </div>
    ${table({
      label: "Services",
      source,
      columns: columns(usageOf("service", source.data?.Rows)),
      empty: {
        icon: "boxes",
        title: "No services yet",
        text: "Create the first one, and it appears here.",
        command: "docker service create --name web --publish 8080:80 nginx",
      },
      noMatch: allWell
        ? { icon: "circle-check", title: "All is well", text: "Every service runs as wanted." }
        : undefined,
    })}`;
}
