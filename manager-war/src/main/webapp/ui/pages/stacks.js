// The list of stacks, which are identified by the label that `docker stack deploy` sets.
import { html } from "../lit.js";
import { view } from "../live.js";
import { action, filterBox, pageHead } from "../parts/controls.js";
import { mark } from "../parts/mark.js";
import { pager, table } from "../parts/table.js";
import { number, text, titled } from "../parts/text.js";
import { ago } from "../parts/time.js";
import { go, href, listQuery } from "../router.js";
import { remove } from "../stacks/changes.js";
import { editorPage, NEW } from "../stacks/editor.js";
import { resources, stackPage } from "./stack.js";

/** @typedef {import("../types.js").Row<"stacks">} Stack */

/** @type {import("../parts/table.js").Column<Stack>[]} */
const COLUMNS = [
  {
    title: "Name",
    sort: "name",
    size: "l",
    cell: ({ ID, Name, Health }) =>
      mark(Health, html`<a href=${href(["stacks", ID])}>${titled(Name)}</a>`),
  },
  {
    title: "Status",
    sort: "state",
    cell: ({ Text }) => html`<span class="reason">${titled(Text)}</span>`,
  },
  {
    title: "Tasks",
    size: "s",
    cell: ({ Running, Wanted }) =>
      html`<span class="count">${number(Running)} of ${number(Wanted)}</span>`,
  },
  {
    title: "Resources",
    wide: true,
    cell: (stack) => html`<span class="reason muted">${resources(stack)}</span>`,
  },
  {
    title: "Changed",
    size: "s",
    wide: true,
    cell: ({ Changed }) => html`<span class="muted">${ago(Changed)}</span>`,
  },
  {
    title: "Actions",
    actions: true,
    size: "s",
    cell: (stack) =>
      action("Remove", () => remove(stack), { role: "administrator", quiet: true, of: stack.Name }),
  },
];

/** Lists the objects that no service uses. They have probably left the Compose file. @param {Stack} stack */
function unused({ Unused: { Total, Names } }) {
  const more = Total > Names.length ? ` and ${number(Total - Names.length)} more` : "";
  return Total
    ? html`<p class="muted">No service uses ${text(Names.join(", "))}${more}.</p>`
    : undefined;
}

/** @param {import("../router.js").Route} route */
export function stacksPage(route) {
  if (route.id === NEW || route.tab === "edit") return editorPage(route.id);
  if (route.id) return stackPage(route);
  const create = action("New stack", () => go(["stacks", NEW]), {
    role: "administrator",
    icon: "plus",
    primary: true,
  });
  const source = view("stacks", listQuery(route));
  return html`${pageHead("Stacks", create)}
    <div class="toolbar">${filterBox("Filter stacks")} ${pager(source)}</div>
    ${table({
      label: "Stacks",
      source,
      columns: COLUMNS,
      detail: unused,
      empty: {
        icon: "layers",
        title: "No stacks yet",
        text: "A stack is the services, networks, secrets and configs of one compose file.",
        command: "waggle stack deploy NAME",
      },
    })}`;
}
