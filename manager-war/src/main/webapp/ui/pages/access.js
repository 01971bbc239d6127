// Who can reach the swarm: the console's sessions, and clients with a certificate.
import { request } from "../api.js";
import { html, nothing } from "../lit.js";
import { read } from "../live.js";
import { command } from "../parts/command.js";
import { action } from "../parts/controls.js";
import { formDialog, openDialog } from "../parts/dialog.js";
import { mark } from "../parts/mark.js";
import { table } from "../parts/table.js";
import { capital, text, titled } from "../parts/text.js";
import { ago, clockTime, dateTime, duration } from "../parts/time.js";
import { toast } from "../parts/toast.js";
import { onLoopback, session } from "../session.js";

/** @typedef {import("../types.js").Answer<"GET", typeof SESSIONS>[0]} Session */
/** @typedef {import("../types.js").Answer<"GET", typeof CLIENTS>[0]} Client */

const SESSIONS = "/waggle/v1/console/sessions";
const CLIENTS = "/waggle/v1/clients";

/** @template R @param {import("../live.js").Source<R[]>} list */
const rows = ({ data, error }) => ({ data: data && { Rows: data }, error });

/** @param {string} iso */
function expiry(iso) {
  const left = Date.parse(iso) - Date.now();
  return html`<time datetime=${iso} title=${dateTime(iso)}
    >${left > 0 ? `in ${duration(left)}` : `${duration(-left)} ago`}</time
  >`;
}

/** @param {string} title @param {string} confirm @param {string} intro @param {string} path */
function confirmDelete(title, confirm, intro, path) {
  const submit = () => request("DELETE", path).then(() => toast(`${title}: done`));
  formDialog({ title, confirm, intro, danger: true, submit });
}

/** @param {Session} ended @param {Session[]} all */
function end({ ID, Name, Made = [] }, all) {
  const title = `End the session of ${Name}`;
  const own = ID === session()?.ID;
  const first = own ? "This is your session: you are signed out." : "They are signed out at once.";
  const made = all
    .filter((one) => Made.includes(one.ID))
    .map((one) => `${one.Name} (${one.ID === session()?.ID ? "you" : one.Role})`);
  /** @type {import("../parts/form.js").Field} */
  const choice = {
    name: "Made",
    label: "Links and sessions that it made",
    type: "select",
    options: [
      ["end", "End them, too"],
      ["keep", "Keep them"],
    ],
    hint: text(made.join(", ")),
  };
  formDialog({
    title,
    confirm: "End session",
    intro: `${first} It takes a new link to come back.`,
    fields: made.length ? [choice] : [],
    danger: true,
    submit: async (values) => {
      await request("DELETE", `${SESSIONS}/${ID}?keep-made=${values.Made === "keep"}`);
      toast(`${title}: done`);
    },
  });
}

export function endAll() {
  const intro =
    'Everybody is signed out, you too, and unused links expire. "waggle console" on a manager prints a new link.';
  confirmDelete("End all sessions", "End all sessions", intro, SESSIONS);
}

export function invite() {
  formDialog({
    title: "Invite somebody",
    confirm: "Create link",
    fields: [
      {
        name: "Name",
        label: "Name",
        required: true,
        hint: "The history shows it for each change.",
      },
      {
        name: "Role",
        label: "Role",
        type: "select",
        options: [
          ["viewer", "Viewer: sees the swarm and its logs"],
          ["operator", "Operator: also scales, updates and drains"],
          ["administrator", "Administrator: root on every node"],
        ],
      },
    ],
    submit: async (values) => {
      const { Code, Link, Name, OpenBy, Warning } = await request(
        "POST",
        "/waggle/v1/console/links",
        values,
      );
      // A tunnel or a proxy has another port than the manager.
      const link = new URL(`/ui/#${Code}`, location.origin);
      if (onLoopback) link.hostname = new URL(Link).hostname;
      const draw = () =>
        html`<p class="muted">
            It opens once, until ${clockTime(OpenBy)}. Its session ends if yours is ended, but not
            if you sign out. ${text(Warning)}
          </p>
          ${command(link.href)}`;
      openDialog({ title: `Link for ${Name}`, draw });
    },
  });
}

/** @param {Session} row */
function who({ ID, Name }) {
  const tag = ID === session()?.ID ? "you" : "";
  return html`<span class="object-name">${titled(Name)}</span>
    ${tag ? html`<span class="tag">${tag}</span>` : nothing}`;
}

/** @type {import("../parts/table.js").Column<Session>[]} */
const SESSION_COLUMNS = [
  { title: "Name", cell: who },
  { title: "Role", size: "s", cell: ({ Role }) => capital(Role) },
  {
    title: "Invited by",
    size: "m",
    wide: true,
    cell: ({ CreatedBy }) => html`<span class="muted">${titled(CreatedBy)}</span>`,
  },
  {
    title: "Created",
    size: "s",
    wide: true,
    cell: ({ CreatedAt, Opened }) =>
      html`<span class="muted">${Opened ? ago(CreatedAt) : "Not opened"}</span>`,
  },
  { title: "Expires", size: "s", cell: ({ ExpiresAt }) => expiry(ExpiresAt) },
  {
    title: "Actions",
    actions: true,
    size: "xs",
    cell: (row) => {
      const all = read(SESSIONS).data ?? [];
      const name = `End the session of ${row.Name}`;
      return action("End", () => end(row, all), { quiet: true, name });
    },
  },
];

export const sessions = () =>
  table({
    label: "Sessions",
    source: rows(read(SESSIONS)),
    columns: SESSION_COLUMNS,
    empty: { title: "No sessions", command: "waggle console" },
  });

/** @param {Client} client */
function revoke({ Name }) {
  const intro = "Its certificate stops working, and its connections close on all managers.";
  confirmDelete(`Revoke ${Name}`, "Revoke", intro, `${CLIENTS}/${encodeURIComponent(Name)}`);
}

/** @type {import("../parts/table.js").Column<Client>[]} */
const CLIENT_COLUMNS = [
  {
    title: "Name",
    cell: ({ Name, State }) =>
      mark(
        State === "valid" ? "ok" : "off",
        html`<span class="object-name">${titled(Name)}</span>`,
      ),
  },
  { title: "State", size: "s", cell: ({ State }) => capital(State) },
  {
    title: "Created",
    size: "s",
    wide: true,
    cell: ({ CreatedAt }) => html`<span class="muted">${ago(CreatedAt)}</span>`,
  },
  { title: "Expires", size: "s", cell: ({ ExpiresAt }) => expiry(ExpiresAt) },
  {
    title: "Actions",
    actions: true,
    size: "s",
    cell: (row) =>
      row.State === "revoked"
        ? nothing
        : action("Revoke", () => revoke(row), { quiet: true, of: row.Name }),
  },
];

/** Lists remote clients. The console cannot add one: its certificate would outlive the session. */
export function clients() {
  const source = rows(read(CLIENTS));
  const add = "waggle client add NAME";
  return html`${table({
    label: "Remote clients",
    source,
    columns: CLIENT_COLUMNS,
    key: ({ Name, CreatedAt }) => `${Name} ${CreatedAt}`,
    empty: {
      icon: "key-round",
      title: "No remote clients",
      text: "Add one on a manager:",
      command: add,
    },
  })}
  ${source.data?.Rows.length ? command(add) : nothing}`;
}
