// Stacks: whatever carries the label that `docker stack deploy` sets.
import { readView } from "../api.js";
import { html } from "../lit.js";
import { view } from "../live.js";
import { quoted } from "../parts/command.js";
import { action, filterBox, pageHead } from "../parts/controls.js";
import { mark } from "../parts/mark.js";
import { planDialog } from "../parts/plan.js";
import { pager, table } from "../parts/table.js";
import { count, number, text, titled } from "../parts/text.js";
import { ago } from "../parts/time.js";
import { href, listQuery } from "../router.js";

/** @typedef {import("../types.js").Row<"stacks">} Stack */

/** As many as `apply` takes. */
const MOST_REQUESTS = 100;

/** Services first: the rest cannot be removed while they use it. */
const KINDS = /** @type {const} */ (["services", "secrets", "configs", "networks"]);

/** @param {Stack} stack */
async function removals({ ID, Name }) {
  const lists = await Promise.all(
    KINDS.map(async (kind) => {
      const { Rows } = await readView(kind, { stack: ID, limit: 500 });
      return Rows.filter(({ Stack }) => Stack === Name).map((row) => `/${kind}/${row.ID}`);
    }),
  );
  const paths = lists.flat();
  if (!paths.length) throw new Error("This stack has been removed meanwhile.");
  if (paths.length > MOST_REQUESTS)
    throw new Error(
      `This stack has more than ${MOST_REQUESTS} objects. Remove it with: docker stack rm ${quoted(ID)}`,
    );
  return paths.map((Path) => ({ Method: "DELETE", Path }));
}

/** @param {Stack} stack */
function remove(stack) {
  planDialog({
    title: `Remove ${stack.Name}`,
    confirm: "Remove",
    danger: true,
    intro: "Its services, networks, secrets and configs are removed together. Volumes stay.",
    requests: () => removals(stack),
  });
}

/** @param {Stack} stack */
function parts({ ID, Networks, Secrets, Configs }) {
  const links = Object.entries({ network: Networks, secret: Secrets, config: Configs })
    .filter(([, { Total }]) => Total)
    .map(
      ([kind, { Total }], i) =>
        html`${i ? ", " : ""}<a href=${href([`${kind}s`], { stack: ID })}
            >${count(Total, kind)}</a
          >`,
    );
  return links.length ? html`<span class="muted">${links}</span>` : "";
}

/** @type {import("../parts/table.js").Column<Stack>[]} */
const COLUMNS = [
  {
    title: "Name",
    sort: "name",
    size: "m",
    cell: ({ ID, Name, Health }) =>
      mark(Health, html`<a href=${href(["services"], { stack: ID })}>${titled(Name)}</a>`),
  },
  { title: "Status", sort: "state", cell: ({ Text }) => titled(Text) },
  {
    title: "Tasks",
    size: "s",
    cell: ({ Running, Wanted }) =>
      html`<span class="count">${number(Running)} of ${number(Wanted)}</span>`,
  },
  { title: "Resources", wide: true, cell: parts },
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

/** What is most likely in no compose file any more. @param {Stack} stack */
function unused({ Unused: { Total, Names } }) {
  const more = Total > Names.length ? ` and ${number(Total - Names.length)} more` : "";
  return Total
    ? html`<p class="muted">No service uses ${text(Names.join(", "))}${more}.</p>`
    : undefined;
}

/** @param {import("../router.js").Route} route */
export function stacksPage(route) {
  const source = view("stacks", listQuery(route));
  return html`${pageHead("Stacks")}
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
        command: "docker stack deploy -c compose.yml NAME",
      },
    })}`;
}
