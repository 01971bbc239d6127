// The page of one service: its status, actions and tabs.
import { html, keyed, nothing } from "../lit.js";
import { view } from "../live.js";
import { action, pageHead } from "../parts/controls.js";
import { icon } from "../parts/icons.js";
import { mark } from "../parts/mark.js";
import { tabs } from "../parts/names.js";
import { sites } from "../parts/sites.js";
import { refused, skeleton } from "../parts/states.js";
import { text, titled } from "../parts/text.js";
import { ago, failingSince } from "../parts/time.js";
import { href, listQuery } from "../router.js";
import { may } from "../session.js";
import { rangeTag, usageTab } from "../usage/service.js";
import { definitionTab } from "./definition.js";
import { historyTab } from "./history.js";
import { logsTab } from "./logs.js";
import {
  isJob,
  remove,
  restart,
  restartLabel,
  rollBack,
  scale,
  update,
} from "./service-changes.js";
import { tasksTab } from "./tasks.js";

/** @typedef {import("../types.js").Service} Service */

/**
 * The tabs that follow the Tasks tab.
 * @type {{path: string, title: string, role?: import("../session.js").Role,
 *   draw: (route: import("../router.js").Route, service: Service) => unknown}[]}
 */
const TABS = [
  { path: "usage", title: "Usage", draw: usageTab },
  {
    path: "logs",
    title: "Logs",
    draw: (route, { ID, Name }) => logsTab(route, { kind: "services", name: Name, id: ID }),
  },
  { path: "history", title: "History", draw: historyTab },
  { path: "definition", title: "Definition", role: "administrator", draw: definitionTab },
];

/** A button that does not apply is disabled, not hidden, so that the others do not move. @param {Service} service */
function actions(service) {
  const role = "operator";
  const fixed =
    service.Replicas === undefined ? `A ${service.Mode} service has no number of replicas.` : "";
  const first = service.RollBackTo ? "" : "This service has no previous definition.";
  return html`<div class="row">
    ${action("Scale", () => scale(service), { role, icon: "scaling", off: fixed })}
    ${action(restartLabel(service), () => restart(service), { role, icon: isJob(service) ? "play" : "rotate-cw" })}
    ${action("Roll back", () => rollBack(service), { role, icon: "undo-2", off: first })}
    ${action("Remove", () => remove(service), { role: "administrator", icon: "trash-2" })}
    ${action("Update", () => update(service), { role, icon: "upload", primary: true })}
  </div>`;
}

/** One line of fixed height, so that nothing below moves. @param {Service} service @param {string} summary */
function status(service, summary) {
  const { Health, Update, Why, Failing, LastSuccess, LastVerified } = service;
  return html`<p id="status" class="status">
    ${keyed(
      `${summary} ${Update?.Text}`,
      html`${mark(Health, html`<strong>${text(summary)}</strong>`)}
      ${LastSuccess ? html`<span class="whole">Last success ${ago(LastSuccess)}</span>` : nothing}
      ${LastVerified ? html`<span class="whole">Last verified ${ago(LastVerified)}</span>` : nothing}
      ${Update ? html`<span class="load busy"><meter aria-label="Update" max=${Update.Total} value=${Update.Done}></meter><span>${text(Update.Text)}</span></span>` : nothing}
      ${Why && !(Update && Why.endsWith(`${Update.Text}.`)) ? html`<span class="muted clip">${titled(failingSince(Failing) + Why)}</span>` : nothing}`,
    )}${rangeTag(service)}
  </p>`;
}

/** @param {import("../router.js").Route} route */
export function servicePage(route) {
  const allowed = TABS.filter(({ role }) => may(role));
  const tab = allowed.find(({ path }) => path === route.tab);
  const source = view(
    `services/${encodeURIComponent(route.id)}`,
    tab ? {} : listQuery(route, "state"),
  );
  const { data } = source;
  const service = data?.Service;
  const crumb = html`<a class="crumb" href=${href(["services"])}>Services</a
    >${icon("chevron-right")}`;
  const head = html`<div class="service-head">
    <nav aria-label="Breadcrumb">${crumb}</nav>
    ${pageHead(text(service?.Name ?? route.id), service ? actions(service) : nothing)}
  </div>`;
  if (source.error?.status === 404 && route.tab === "logs")
    return html`${head}
      <p class="log-notes muted">
        No service has this name. If one had, the nodes may keep its lines.
      </p>
      ${logsTab(route, { kind: "services", name: route.id })}`;
  if (source.error && !service) return html`${head}${refused(source.error)}`;
  return html`${head}
  ${data ? status(data.Service, data.Detail.Summary) : html`<p class="status"></p>`}
  ${tabs("Service", ["services", route.id], [{ path: "", title: "Tasks" }, ...allowed], tab?.path ?? "")}
  ${!data ? skeleton() : tab ? tab.draw(route, data.Service) : [sites(data.Sites), tasksTab(source, data)]}`;
}
