// The page on which a stack's files are pasted, uploaded and edited.
import { asRefusal, request, sessionEvents } from "../api.js";
import { html, keyed, nothing } from "../lit.js";
import { action, button } from "../parts/controls.js";
import { formDialog } from "../parts/dialog.js";
import { field } from "../parts/form.js";
import { objectHead } from "../parts/names.js";
import { emptyState, loaded } from "../parts/states.js";
import { redraw, redrawAndFocus } from "../redraw.js";
import { go, route } from "../router.js";
import { may } from "../session.js";
import { deploy, exported, stackPath } from "./changes.js";
import { Draft } from "./draft.js";
import { fileList, jump, missingList, shownFile, variableList } from "./inputs.js";
import { noteList } from "./rows.js";

/** The URL's placeholder for a new stack. It is not a valid stack name. */
export const NEW = "~new";

/**
 * The drafts by stack name. They may hold passwords, so they stay in this tab's memory.
 * @type {Map<string, import("../live.js").Source<Draft>>}
 */
const drafts = new Map();
/** @type {import("../parts/form.js").Refused | undefined} */
let badName;

addEventListener("popstate", () => {
  badName = undefined;
  for (const [id, { data }] of drafts) if (!data?.edited) drafts.delete(id);
});
addEventListener("beforeunload", (event) => {
  if ([...drafts.values()].some(({ data }) => data?.edited)) event.preventDefault();
});
sessionEvents.addEventListener("left", () => drafts.clear());

/** @param {string} id */
async function load(id) {
  if (id === NEW) return new Draft();
  const { Revision, Dialect } = await request("GET", stackPath(id, "status"));
  const stored = Revision
    ? await request("GET", stackPath(id, `revisions/${Revision}`))
    : { Number: 0, Dialect, Files: {} };
  const text = Object.keys(stored.Files).length ? "" : await exported(id);
  const { EnvFiles, Profiles } = await request("GET", stackPath(id, "kept"));
  const rows = await request("GET", stackPath(id, "values"));
  const Keys = rows.filter(({ PendingFrom }) => !PendingFrom).map(({ Key }) => Key);
  return new Draft(stored, text, { Keys, EnvFiles, Profiles });
}

/** Returns the stack's draft. It is loaded once, so that no later response overwrites edits. @param {string} id */
function draftOf(id) {
  const source = drafts.get(id) ?? {};
  const read = async () => {
    try {
      source.data = await load(id);
      redrawAndFocus(id === NEW ? "#field-Name" : "main");
    } catch (error) {
      source.error = asRefusal(error);
      setTimeout(() => drafts.get(id) === source && read(), 2000);
      redraw();
    }
  };
  if (!drafts.has(id)) read();
  drafts.set(id, source);
  return source;
}

/** @param {string} id @param {string} to the stack to show; "" for the list */
function leave(id, to) {
  const draft = drafts.get(id)?.data;
  if (draft) draft.edited = false;
  if (route().id === id) go(["stacks", to]);
}

/** @param {string} id @param {Draft} draft */
function plan(id, draft) {
  const name = id === NEW ? draft.name() : id;
  const message = "Name the stack with letters, digits, - and _.";
  badName = id !== NEW || /^[\w-]+$/.test(name) ? undefined : { field: "Name", message };
  if (badName) return redrawAndFocus("#field-Name");
  // The user may keep editing during the deploy, so leave only if the draft is unchanged.
  const sent = JSON.stringify(draft.request());
  const done = () => sent === JSON.stringify(draft.request()) && leave(id, name);
  deploy(name, draft, (note) => jump(draft, note), done);
}

/** @param {string} id @param {Draft} draft */
function cancel(id, draft) {
  const submit = async () => leave(id, id === NEW ? "" : id);
  if (!draft.edited) return submit();
  const intro = "What you have typed and uploaded is lost. The swarm stays as it is.";
  formDialog({ title: "Discard your changes", confirm: "Discard", danger: true, intro, submit });
}

/** @type {(import("../parts/form.js").Field & {name: keyof Draft["options"]})[]} */
const OPTIONS = [
  { name: "Message", label: "Message (optional)", placeholder: "Shown with the revision" },
  {
    name: "Prune",
    label: "Services that left the file",
    type: "select",
    options: [
      ["", "Remove them"],
      ["no", "Keep them (--no-prune)"],
      ["yes", "Also remove those that it never had (--prune)"],
    ],
  },
  { name: "Profiles", label: "Profiles (optional)" },
  {
    name: "Dialect",
    label: "Read the files like",
    type: "select",
    options: [
      ["", "before (new: docker compose)"],
      ["compose", "docker compose"],
      ["docker", "docker stack deploy"],
    ],
  },
];

/** @param {Draft} draft */
function origin({ stored: { Number, Files = {} } }) {
  return Object.keys(Files).length
    ? `You edit the text of revision ${Number}.`
    : "This stack has no stored text, so you edit an export of what runs.";
}

/** @param {string} id @param {Draft} draft */
function editor(id, draft) {
  const { options } = draft;
  const typed = (/** @type {{target: HTMLInputElement}} */ { target }) => {
    Object.assign(options, { [target.name]: target.value });
    draft.edited = true;
  };
  const name = { name: "Name", label: "Name", value: options.Name, placeholder: draft.name() };
  const offered = OPTIONS.filter(({ name }) => id !== NEW || name !== "Prune");
  return html`<div class="split">
    <div class="stack">
      ${id === NEW ? html`<div @input=${typed}>${field(name, badName)}</div>` : html`<p class="muted">${origin(draft)}</p>`}
      <section
        id="notes"
        class="stack"
        aria-label="Notes"
        tabindex="-1"
        ?hidden=${!draft.notes.length}
      >
        ${noteList(draft.notes, (note) => jump(draft, note))} ${missingList(draft)}
      </section>
      ${shownFile(draft)}
    </div>
    <div class="beside">
      ${fileList(draft)} ${variableList(draft)}
      <section class="card stack" aria-label="Options" @input=${typed}>
        ${offered.map((spec) => field({ ...spec, value: options[spec.name] }))}
      </section>
    </div>
  </div>`;
}

/** @param {string} id */
export function editorPage(id) {
  const role = "administrator";
  // A user who loses the role while editing can still copy the text.
  const source = may(role) || drafts.get(id)?.data?.edited ? draftOf(id) : undefined;
  const draft = source?.data;
  const actions = draft
    ? html`<div class="row">
        ${button("Cancel", () => cancel(id, draft))}
        ${action("Plan", () => plan(id, draft), { role, primary: true })}
      </div>`
    : nothing;
  return html`${objectHead("stacks", "Stacks", id === NEW ? "New stack" : `Edit ${id}`, actions)}
  ${source ? loaded(source, (data) => keyed(data, editor(id, data))) : emptyState({ title: `This page needs the role ${role}` })}`;
}
