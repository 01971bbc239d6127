// The changes and notes of a stack, as `waggle stack` prints them.
import { html, nothing } from "../lit.js";
import { notice } from "../parts/controls.js";
import { fromTo, more } from "../parts/forecast.js";
import { text } from "../parts/text.js";

/** @typedef {import("../types.js").StackPlan["Changes"][number]} Change */
/** @typedef {import("./draft.js").Note} Note */

const MAX_NOTES = 50;

/** For each action: its sign, its tone, and an optional remark. @type {Record<Change["Action"], string[]>} */
const ACTIONS = {
  create: ["+", "ok"],
  update: ["~", "busy"],
  remove: ["-", "bad"],
  run: ["~", "busy", "runs again"],
  retry: ["~", "busy", "is tried again"],
};

/** @param {Change["Action"]} action @param {unknown} content */
function row(action, content) {
  const [sign, tone] = ACTIONS[action];
  return html`<li>
    <span class="sign ${tone}" role="img" aria-label=${action}>${sign}</span>
    <div>${content}</div>
  </li>`;
}

/** @param {Change["Fields"][number]} field */
function fieldRow({ Name, Action, From, To }) {
  const values = From !== undefined && To !== undefined ? fromTo(From, To) : text(From ?? To);
  return row(Action, html`${text(Name)}${(From ?? To) === undefined ? "" : ":"} ${values}`);
}

/** @param {Change[]} changes */
export const changeRows = (changes) =>
  html`<ul class="changes">
    ${changes.map(({ Type, Name, Action, Fields }) =>
      row(
        Action,
        html`${Type} <strong>${text(Name)}</strong> ${ACTIONS[Action][2]}
          <ul class="mono">
            ${Fields.map(fieldRow)}
          </ul>`,
      ),
    )}
  </ul>`;

/** @param {import("../types.js").StackPlan["Data"][number]} line */
function dataRow({ Name, Text, Backup }) {
  const line = Backup ? `${Text}; ${Backup}` : Text;
  return html`<p class="note"><strong>${text(Name)}</strong>: ${text(line)}</p>`;
}

/** Renders where the stack's volumes are or will be. @param {import("../types.js").StackPlan["Data"]} [lines] */
export const dataRows = (lines) =>
  lines?.length
    ? html`<section id="plan-data" aria-label="Data">
        <h3>Data</h3>
        ${lines.map(dataRow)}
      </section>`
    : nothing;

/** @type {Partial<Record<Change["Action"], string>>} */
const VERBS = { create: "Added", remove: "Removed" };

/** One line for each kind of change, since a first deploy may bring a hundred. @param {import("../types.js").StackPlan["Values"]} [values] */
export function valueRows({ Changes, Unused, Kept } = { Changes: [], Unused: [], Kept: [] }) {
  /** @type {Map<string, string[]>} */
  const groups = new Map();
  for (const { Name, Action, Source } of Changes) {
    const what = `${VERBS[Action] ?? "Changed"} ${Source}`.trim();
    groups.set(what, [...(groups.get(what) ?? []), Name]);
  }
  groups.set("Not used by any service", Unused).set("Kept", Kept);
  const lines = [...groups].filter(([, names]) => names.length);
  return lines.length
    ? html`<section id="plan-values" aria-label="Values">
        <h3>Values</h3>
        ${lines.map(([what, names]) => html`<p class="note"><strong>${text(what)}</strong>: ${text(names.join(", "))}</p>`)}
      </section>`
    : nothing;
}

const LEVELS = /** @type {const} */ ([
  ["error", "bad"],
  ["warning", "warn"],
  ["info", "off"],
]);

/** @param {Note[]} notes @param {(note: Note) => void} [jump] shows the note's line */
export function noteList(notes, jump) {
  const line = (/** @type {Note} */ note) => {
    const place = text(note.Line ? `${note.File}:${note.Line}` : note.File);
    return html`<p class="note">
      <span class="sr-only">${note.Level}</span>
      ${note.File && jump ? html`<button type="button" @click=${() => jump(note)}>${place}</button>` : place}
      <code>${text(note.Key && `${note.Key}:`)}</code> ${text(note.Text)}
    </p>`;
  };
  return LEVELS.map(([level, tone]) => {
    const all = notes.filter(({ Level }) => Level === level);
    const shown = all.slice(0, MAX_NOTES);
    return all.length ? notice(tone, [shown.map(line), more(all.length, shown)]) : nothing;
  });
}
