// Links to related objects, and the header of an object's page.
import { html, nothing } from "../lit.js";
import { href } from "../router.js";
import { pageHead } from "./controls.js";
import { icon } from "./icons.js";
import { number, text, visible } from "./text.js";

/** The first names of a longer list. @typedef {import("../types.js").Row<"networks">["Services"]} Some */

/** @param {Some} some @param {string} none */
export const serviceLinks = (some, none) =>
  some.Total
    ? nameList(some, (name) => href(["services", name]))
    : html`<span class="muted">${none}</span>`;

/** @param {Some} some @param {(name: string) => string} [address] makes them links */
export function nameList({ Total, Names }, address) {
  const shown = Names.slice(0, 3);
  const more = Total - shown.length;
  return html`<span title=${visible(Names.join(", "))}>
    ${shown.map((name, i) => [i ? ", " : "", address ? html`<a href=${address(name)}>${text(name)}</a>` : text(name)])}
    ${more ? html`<span class="muted">and ${number(more)} more</span>` : nothing}
  </span>`;
}

/** The link includes the id, because a machine that rejoined shares its name with its old node. @param {{ID?: string, Name: string}} node */
export const nodeHref = ({ ID, Name }) => href(["nodes", Name], { id: ID?.slice(0, 12) });

/** @param {string} path @param {string} list @param {string} name @param {unknown} [actions] */
export const objectHead = (path, list, name, actions) =>
  html`<div class="service-head object-head">
    <nav aria-label="Breadcrumb">
      <a class="crumb" href=${href([path])}>${list}</a>${icon("chevron-right")}
    </nav>
    ${pageHead(text(name), actions)}
  </div>`;

/** The tabs of an object's page. @param {string} label @param {string[]} parts @param {{path: string, title: string}[]} all @param {string} shown */
export const tabs = (label, parts, all, shown) =>
  html`<nav class="tabs" aria-label=${label}>
    ${all.map(({ path, title }) => html`<a href=${href([...parts, path])} aria-current=${path === shown ? "page" : nothing}>${title}</a>`)}
  </nav>`;

/** @param {string} address @param {string} of for screen readers */
export const logsLink = (address, of, look = "link") =>
  html`<a class=${look} href=${address} aria-label="Logs of ${visible(of)}">Logs</a>`;

/** Named values side by side; one without a value is left out. @param {Record<string, unknown>} values */
export const figures = (values) =>
  html`<dl class="figures">
    ${Object.entries(values)
      .filter(([, value]) => value)
      .map(
        ([name, value]) =>
          html`<div>
            <dt>${name}</dt>
            <dd>${value}</dd>
          </div>`,
      )}
  </dl>`;
