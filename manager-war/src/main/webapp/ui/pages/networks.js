// The swarm's networks: how full each is, who is attached, and where published ports are open.
import { html, nothing } from "../lit.js";
import { view } from "../live.js";
import { choice, filterBox, notice, pageHead } from "../parts/controls.js";
import { mark } from "../parts/mark.js";
import { figures, objectHead, serviceLinks } from "../parts/names.js";
import { refused } from "../parts/states.js";
import { pager, table } from "../parts/table.js";
import { capital, number, text, titled } from "../parts/text.js";
import { ago } from "../parts/time.js";
import { href, listQuery } from "../router.js";

/** @typedef {import("../types.js").Row<"networks">} Network */
/** @typedef {import("../types.js").View<"networks">["Ports"][0]} Port */
/** @typedef {import("../types.js").Row<"networks/{id}">} Member */
/** @template R @typedef {import("../parts/table.js").Column<R>[]} Columns */

/** @param {string | undefined} value */
const mono = (value) => (value ? html`<span class="mono">${titled(value)}</span>` : "");

/** @param {Network} network */
function addresses({ Used, Size }) {
  if (!Size) return "";
  return html`<span class="load ${Used >= 0.9 * Size ? "warn" : ""}">
    <meter aria-label="Addresses used" max=${Size} value=${Used}></meter>
    <span>${number(Used)} of ${number(Size)}</span>
  </span>`;
}

/** @param {Network} network */
function kind({ Driver, Ingress, Attachable, Internal, Encrypted }) {
  const traits = Object.entries({ Ingress, Attachable, Internal, Encrypted })
    .filter(([, is]) => is)
    .map(([name]) => name.toLowerCase());
  return titled([Driver, ...traits].join(", "));
}

/** @type {Columns<Network>} */
const NETWORKS = [
  {
    title: "Name",
    sort: "name",
    size: "l",
    cell: ({ Name, Health }) =>
      mark(Health, html`<a href=${href(["networks", Name])}>${titled(Name)}</a>`),
  },
  { title: "Subnet", size: "m", wide: true, cell: ({ Subnets }) => mono(Subnets.join(", ")) },
  { title: "Addresses", sort: "used", size: "m", cell: addresses },
  { title: "Services", cell: ({ Services }) => serviceLinks(Services, "No service") },
  { title: "Kind", wide: true, cell: (row) => html`<span class="muted">${kind(row)}</span>` },
];

/** @type {Columns<Port>} */
const PORTS = [
  {
    title: "Port",
    size: "l",
    cell: ({ Published, Target, Protocol }) =>
      mono(`${Published || "any"} → ${Target}/${Protocol}`),
  },
  {
    title: "Service",
    size: "m",
    cell: ({ Service }) => html`<a href=${href(["services", Service])}>${titled(Service)}</a>`,
  },
  {
    title: "Mode",
    size: "m",
    wide: true,
    cell: ({ Mode }) => (Mode === "host" ? "Host" : "Routing mesh"),
  },
  { title: "Open", cell: ({ Text }) => html`<span class="reason">${titled(Text)}</span>` },
];

/** @type {Columns<Member>} */
const MEMBERS = [
  {
    title: "Name",
    cell: ({ Name, Service }) =>
      Service
        ? html`<a href=${href(["services", Service])}>${titled(Name)}</a>`
        : html`<span class="object-name">${titled(Name)}</span>`,
  },
  { title: "Kind", cell: ({ Kind }) => capital(Kind) },
  { title: "Node", cell: ({ Node }) => (Node ? titled(Node) : "") },
  { title: "Address", cell: ({ Address }) => mono(Address) },
];

/** @param {import("../router.js").Route} route */
function networkPage(route) {
  const source = view(`networks/${encodeURIComponent(route.id)}`, listQuery(route));
  const network = source.data?.Network;
  const head = objectHead("networks", "Networks", network?.Name ?? route.id);
  if (source.error && !network) return html`${head}${refused(source.error)}`;
  return html`${head}
    ${
      network &&
      figures({
        Subnet: mono(network.Subnets.join(", ")),
        "Addresses used": addresses(network),
        Kind: kind(network),
        Stack: network.Stack && text(network.Stack),
        Created: ago(network.Created),
      })
    }
    ${network?.Why ? notice("warn", text(network.Why)) : nothing}
    <section class="section">
      <div class="toolbar">
        <h2>Attached</h2>
        ${filterBox("Filter attached")} ${pager(source)}
      </div>
      ${table({
        label: "Attached",
        source,
        columns: MEMBERS,
        empty: {
          icon: "network",
          title: "Nothing is attached",
          text: "A service joins a network with --network.",
        },
      })}
    </section>`;
}

/** @param {import("../router.js").Route} route */
export function networksPage(route) {
  if (route.id) return networkPage(route);
  const source = view("networks", listQuery(route, "stack"));
  const { Ports, MorePorts } = source.data ?? {};
  return html`${pageHead("Networks")}
    <div class="toolbar">
      ${filterBox("Filter networks")}
      ${route.query.stack ? choice("Stack", "stack", [["", "Any stack"]]) : nothing}
      ${pager(source)}
    </div>
    ${table({
      label: "Networks",
      source,
      columns: NETWORKS,
      detail: ({ Why }) => Why && text(Why),
      empty: {
        icon: "network",
        title: "No networks yet",
        text: "Services on one network reach each other by name.",
        command: "docker network create --driver overlay --opt encrypted NAME",
      },
    })}
    ${
      Ports &&
      html`<section class="section">
        <h2>Published ports</h2>
        ${table({
          label: "Published ports",
          source: { data: { Rows: Ports } },
          columns: PORTS,
          key: (port) => [port.Service, port.Published, port.Target, port.Protocol].join(" "),
          empty: {
            icon: "unplug",
            title: "No port is published",
            command: "docker service update --publish-add 8080:80 SERVICE",
          },
        })}
        ${MorePorts ? html`<p class="muted more">And ${number(MorePorts)} more.</p>` : nothing}
      </section>`
    }`;
}
