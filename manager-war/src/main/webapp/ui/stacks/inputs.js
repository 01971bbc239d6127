// The inputs for a draft's files and variables. Each keystroke is stored, so a render loses none.
import { html, keyed, live, nothing, repeat } from "../lit.js";
import { button } from "../parts/controls.js";
import { closeDialog, formDialog } from "../parts/dialog.js";
import { base64Of } from "../parts/files.js";
import { text, titled, visible } from "../parts/text.js";
import { toast } from "../parts/toast.js";
import { redraw, redrawAndFocus } from "../redraw.js";
import { file, isGiven, lineSpan } from "./draft.js";

/** @typedef {import("./draft.js").Draft} Draft */
/** @typedef {import("./draft.js").Entry} Entry */

/** The Compose loader's limit. */
const MAX_MB = 5;

/** @param {Draft} draft @param {Entry} entry */
function show(draft, entry) {
  if (entry.Kind === "file") draft.shown = entry;
  closeDialog();
  redrawAndFocus(entry.Kind === "file" ? "#source" : `#${CSS.escape(`variable-${entry.Name}`)}`);
}

/** @param {Draft} draft @param {import("./draft.js").Note} note */
export function jump(draft, { File, Line }) {
  show(draft, draft.entry("file", File));
  queueMicrotask(() => {
    const area = document.querySelector("#source");
    if (!(area instanceof HTMLTextAreaElement) || !Line) return;
    const { start, end } = lineSpan(area.value, Line);
    area.setSelectionRange(start, end);
    area.scrollTo(0, (Line - 5) * parseFloat(getComputedStyle(area).lineHeight));
    area.scrollIntoView({ block: "nearest" });
  });
}

/** @param {Draft} draft @param {Entry} entry @returns {(event: {target: HTMLInputElement}) => void} */
const typedInto =
  (draft, entry) =>
  ({ target }) => {
    draft.set(entry, { text: target.value });
    redraw();
  };

/** @param {Draft} draft @param {Entry} [into] the entry to fill from a single file, whatever its name */
function upload(draft, into) {
  const id = into ? "upload-one" : "upload";
  const chosen = async (/** @type {{target: HTMLInputElement}} */ { target }) => {
    const picked = [...(target.files ?? [])];
    target.value = "";
    if (picked.reduce((sum, { size }) => sum + size, 0) > MAX_MB << 20)
      return toast(`A stack's files may have ${MAX_MB} MB in all. Choose smaller ones.`, "bad");
    const read = async (/** @type {File} */ one) =>
      file(into?.Name ?? one.name, base64Of(new Uint8Array(await one.arrayBuffer())));
    await Promise.all(picked.map(read)).then(
      (files) => draft.upload(files),
      () => toast("The browser cannot read this file. Paste its text instead.", "bad"),
    );
    redraw();
  };
  const press = () => document.getElementById(id)?.click();
  return html`<input id=${id} type="file" hidden ?multiple=${!into} @change=${chosen} />
    ${button(into ? "Fill from a file" : "Upload", press, { icon: "upload", quiet: true })}`;
}

/** @param {Draft} draft @param {Entry["Kind"]} kind */
function add(draft, kind) {
  const hint = kind === "file" ? "Its path in the project, such as conf/app.env." : undefined;
  const press = () =>
    formDialog({
      title: `Add a ${kind}`,
      confirm: "Add",
      fields: [{ name: "Added", label: "Name", required: true, mono: true, hint }],
      submit: async ({ Added = "" }) => {
        const entry = draft.entry(kind, Added.trim().replace(/^\.\//, ""));
        if (!isGiven(entry)) draft.set(entry, { text: "" });
        show(draft, entry);
      },
    });
  return button("Add", press, { icon: "plus", quiet: true, of: `a ${kind}` });
}

/** @param {Draft} draft @param {Entry} entry */
function remove(draft, entry) {
  const submit = async () => {
    draft.remove(entry);
    redrawAndFocus("main");
  };
  const ask = () =>
    formDialog({
      title: `Remove ${entry.Name}`,
      confirm: "Remove",
      danger: true,
      intro: draft.valueName(entry)
        ? "The deploy deletes this value from the stack, for everybody."
        : "The deploy goes without it.",
      submit,
    });
  const last = entry.Kind === "file" && draft.all("file").length === 1;
  const inUse = draft.lines(entry).length
    ? "The stack keeps its lines. Remove them as variables, or with waggle stack env unset."
    : "";
  return button("Remove", entry.text || entry.kept ? ask : submit, {
    icon: "x",
    iconOnly: true,
    quiet: true,
    of: entry.Name,
    off: last ? "A stack needs a file." : inUse,
  });
}

/** @param {Entry} entry */
function state(entry) {
  if (isGiven(entry)) return entry.kept ? html`<span class="tag busy">changed</span>` : nothing;
  if (entry.missing) return html`<span class="tag bad">missing</span>`;
  return html`<span class="tag">${entry.kept ? "kept" : "optional"}</span>`;
}

/** @param {Entry} entry @param {string[]} lines */
function placeholder({ Name, text, bytes, kept }, lines) {
  if (lines.length) return "NAME=value, one a line. Type only those that change.";
  if (bytes && text === undefined) return "This file is no text. What you type replaces all of it.";
  if (kept) return "Stored, and never shown again. What you type replaces all of it.";
  return Name.endsWith(".env") ? "NAME=value, one a line" : `Paste ${visible(Name)} here`;
}

/** @param {Draft} draft */
export function shownFile(draft) {
  const entry = draft.shown;
  const { Name, text: content = "" } = entry;
  const numbers = content
    .split("\n")
    .map((_, index) => index + 1)
    .join("\n");
  const scrolled = (/** @type {{target: HTMLElement}} */ { target }) =>
    target.previousElementSibling?.scrollTo(0, target.scrollTop);
  const merge = (/** @type {{target: HTMLInputElement}} */ { target }) =>
    draft.merge(Name, target.checked);
  const lines = draft.lines(entry);
  const merged = draft.compose.includes(Name);
  const alone = merged && draft.compose.length === 1;
  return keyed(
    entry,
    html`<div class="field">
      <label for="source">${text(Name)}</label>
      ${lines.length ? html`<p id="kept-lines" class="muted small">The stack keeps these lines, unless you give another value: <code>${text(lines.join(", "))}</code></p>` : nothing}
      <div class="numbered mono">
        <pre aria-hidden="true">${numbers}</pre>
        <textarea
          id="source"
          name="Source"
          wrap="off"
          spellcheck="false"
          autocomplete="off"
          autocapitalize="off"
          placeholder=${placeholder(entry, lines)}
          .value=${live(content)}
          @input=${typedInto(draft, entry)}
          @scroll=${scrolled}
        ></textarea>
      </div>
      <div class="row">
        ${upload(draft, entry)}
        <label class="row" ?hidden=${alone || !/\.ya?ml$/.test(Name)}
          ><input type="checkbox" .checked=${live(merged)} @input=${merge} />Merge as a Compose
          file</label
        >
      </div>
    </div>`,
  );
}

/** @param {Draft} draft */
export function fileList(draft) {
  const row = (/** @type {Entry} */ entry) =>
    html`<li class="entry">
      <button
        type="button"
        class="chip"
        aria-pressed=${entry === draft.shown}
        @click=${() => show(draft, entry)}
      >
        <span class="clip">${titled(entry.Name)}</span>
      </button>
      ${draft.compose.includes(entry.Name) ? html`<span class="tag">Compose</span>` : nothing}
      ${state(entry)} ${remove(draft, entry)}
    </li>`;
  return html`<section id="files" class="card inputs">
    <div class="row">
      <h2 class="grow">Files</h2>
      <div>${upload(draft)}${add(draft, "file")}</div>
    </div>
    <ul>
      ${draft.all("file").map(row)}
    </ul>
  </section>`;
}

/** @param {Draft} draft */
export function variableList(draft) {
  const row = (/** @type {Entry} */ entry) => {
    const id = `variable-${entry.Name}`;
    return html`<div class="field">
      <div class="entry">
        <label class="mono clip" for=${id}>${titled(entry.Name)}</label>
        ${state(entry)} ${remove(draft, entry)}
      </div>
      <textarea
        id=${id}
        name=${id}
        class="mono"
        rows="1"
        autocomplete="off"
        autocapitalize="off"
        spellcheck="false"
        placeholder=${entry.kept ? "Stored. Type to replace it" : nothing}
        aria-invalid=${!!entry.missing && !isGiven(entry)}
        .value=${live(entry.text ?? "")}
        @input=${typedInto(draft, entry)}
      ></textarea>
    </div>`;
  };
  return html`<section id="variables" class="card inputs">
    <div class="row">
      <h2 class="grow">Variables</h2>
      <div>${add(draft, "variable")}</div>
    </div>
    <p class="muted small">For <code>\${NAME}</code>. What you type here wins over .env.</p>
    ${repeat(draft.all("variable"), ({ Name }) => Name, row)}
  </section>`;
}

/** @param {Draft} draft */
export function missingList(draft) {
  const asked = draft.entries.filter((entry) => entry.missing && !isGiven(entry));
  const chip = (/** @type {Entry} */ entry) =>
    html`<button type="button" class="chip" @click=${() => show(draft, entry)}>
      <span class="clip">${titled(entry.Name)}</span>
    </button>`;
  return asked.length
    ? html`<p class="row">Type or upload what is missing: ${asked.map(chip)}</p>`
    : nothing;
}
