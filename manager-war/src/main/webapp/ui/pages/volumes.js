// The volumes on the nodes' own disks, and the pinned paths: where each is, and who uses it.
import { html, nothing } from "../lit.js";
import { read } from "../live.js";
import { command } from "../parts/command.js";
import { filterBox, notice, pageHead } from "../parts/controls.js";
import { mark } from "../parts/mark.js";
import { nameList, nodeHref, serviceLinks } from "../parts/names.js";
import { emptyState } from "../parts/states.js";
import { table } from "../parts/table.js";
import { bytes, capital, count, number, text, titled } from "../parts/text.js";
import { dateTime } from "../parts/time.js";

/** @typedef {import("../types.js").Answer<"GET", "/waggle/v1/local-volumes">["Rows"][number]} Copy */

/** Each request calls all nodes. */
const EVERY_MS = 10_000;
const MAX_SILENT = 10;

/** @param {Copy} copy @returns {import("../parts/mark.js").Tone} */
function tone({ State, Old, Pinned, Advice, Services, Containers }) {
  if (State === "gone") return "bad";
  if (Old && !Pinned && !Services.Total) return "idle";
  if (Advice || State === "unknown") return "warn";
  return State !== "unwritten" && Services.Total + Containers.Total ? "ok" : "idle";
}

/** The engine names an anonymous volume with 64 digits. @param {Copy} copy */
const shortName = ({ Name }) =>
  /^[0-9a-f]{64}$/.test(Name)
    ? html`<span title=${Name}>${Name.slice(0, 12)}…</span>`
    : titled(Name);

/** @param {Copy} copy */
function users({ Services, Containers }) {
  const services = serviceLinks(Services, "Nothing");
  if (!Containers.Total) return services;
  return html`<div class="users">
    ${Services.Total ? html`<p>${services}</p>` : nothing}
    <p>
      <span class="muted">${Containers.Total > 1 ? "containers" : "container"}</span>
      ${nameList(Containers)}
    </p>
  </div>`;
}

/** The cell's text, and its tooltip. @param {Pick<Copy, "State" | "Size">} copy @returns {[string, string]} */
export function sizeOf({ State, Size }) {
  const { Bytes, MeasuredAt = "", Measuring, CutShort } = Size ?? {};
  if (State === "gone" || State === "unwritten") return ["–", "The node has no such data."];
  const when = `Measured ${dateTime(MeasuredAt)}.`;
  if (Bytes !== undefined) return [bytes(Bytes), Measuring ? `${when} Measuring again.` : when];
  if (CutShort) return ["Timed out", "Counting its files took over a minute."];
  return Measuring
    ? ["Measuring…", "Its node counts the files."]
    : ["Unknown", "Only a node that answers, is current and runs as root measures its own disks."];
}

/** @param {Copy} copy */
function size(copy) {
  const [words, why] = sizeOf(copy);
  return html`<span class=${copy.Size?.Bytes === undefined ? "muted" : ""} title=${why}
    >${words}</span
  >`;
}

/** @type {import("../parts/table.js").Column<Copy>[]} */
const COLUMNS = [
  {
    title: "Name",
    cell: (row) => mark(tone(row), html`<span class="object-name">${shortName(row)}</span>`),
  },
  { title: "Node", size: "s", cell: ({ Nodes }) => nameList(Nodes, (Name) => nodeHref({ Name })) },
  {
    title: "Pinned",
    size: "xxs",
    cell: ({ Pinned }) => (Pinned ? "Yes" : html`<span class="muted">No</span>`),
  },
  {
    title: "State",
    size: "s",
    cell: ({ State, Old, Copies }) =>
      Old ? "Old copy" : capital(State) + (Copies > 1 ? `, ${number(Copies)} copies` : ""),
  },
  { title: "Size", size: "s", number: true, cell: size },
  {
    title: "Disk free",
    size: "s",
    number: true,
    wide: true,
    cell: ({ Size }) => (Size?.FreeBytes === undefined ? nothing : bytes(Size.FreeBytes)),
  },
  { title: "Used by", cell: users },
];

/** @param {Copy} copy @param {string} sought */
const matches = ({ Name, Nodes, Services, Containers }, sought) =>
  [Name, ...Nodes.Names, ...Services.Names, ...Containers.Names].some((name) =>
    name.toLowerCase().includes(sought),
  );

/** @param {string[]} silent */
function silence(silent) {
  const more = silent.length - MAX_SILENT;
  return notice(
    "warn",
    html`${silent.slice(0, MAX_SILENT).map((why) => html`<p>${text(why)}: only its pins are listed.</p>`)}
    ${more > 0 ? `And ${count(more, "more node")}.` : nothing}`,
  );
}

/** @param {import("../router.js").Route} route */
export function volumesPage({ query }) {
  const head = pageHead("Volumes");
  if (query.at)
    return html`${head}${emptyState({ icon: "clock", title: "The history keeps no volumes" })}`;
  const { data, error } = read(
    "/waggle/v1/local-volumes",
    { sizes: "true" },
    { everyMs: EVERY_MS },
  );
  const sought = (query.q ?? "").trim().toLowerCase();
  return html`${head}
    <div class="toolbar">${filterBox("Filter volumes")}</div>
    <div class="stack">
      ${data?.Silent.length ? silence(data.Silent) : nothing}
      ${table({
        label: "Volumes",
        source: { error, data: data && { Rows: data.Rows.filter((row) => matches(row, sought)) } },
        columns: COLUMNS,
        key: (row) => [row.Name, row.Pinned, ...row.Nodes.Names].join(" "),
        detail: ({ Advice, Command }) =>
          Advice &&
          html`<div class="stack">
            <p>${text(Advice)}${Command ? ":" : "."}</p>
            ${Command ? command(Command) : nothing}
          </div>`,
        empty: sought
          ? { icon: "search", title: "Nothing matches" }
          : {
              icon: "database",
              title: "No local volumes to list",
              text: "A node creates a volume when a task first mounts it.",
            },
      })}
    </div>
    ${data?.MoreRows ? html`<p class="muted more">And ${number(data.MoreRows)} more, which the filter does not search.</p>` : nothing}
    ${data?.UnusedAnonymous ? html`<p class="muted more">Not listed: ${count(data.UnusedAnonymous, "unused anonymous volume")}.</p>` : nothing}`;
}
