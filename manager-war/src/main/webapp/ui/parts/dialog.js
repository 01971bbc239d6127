// One native modal dialog at a time. The browser traps and restores the focus.
import { html, keyed, nothing } from "../lit.js";
import { refresh } from "../live.js";
import { redraw, redrawAndFocus } from "../redraw.js";
import { button } from "./controls.js";
import { errorSummary, field, refusalOf, requireFilled, valuesOf } from "./form.js";
import { text, titled } from "./text.js";

/** A `bare` dialog renders its own body and footer. @typedef {{title: string, draw: () => unknown, wide?: boolean, bare?: boolean, closed?: () => void}} Dialog */

/** @type {Dialog | undefined} */
let current;

/** @param {Dialog} opened */
export function openDialog(opened) {
  closeDialog();
  current = opened;
  redraw();
}

/** @param {Dialog} opened */
export const isOpen = (opened) => current === opened;

export function closeDialog() {
  current?.closed?.();
  current = undefined;
  /** @type {HTMLDialogElement | null} */ (document.querySelector("#dialog"))?.close();
  redraw();
}

export function dialog() {
  const shown = current;
  if (!shown) return nothing;
  // A file field that is cancelled fires "cancel", too.
  const dismissed = (/** @type {Event} */ { target }) =>
    target instanceof HTMLDialogElement && isOpen(shown) && closeDialog();
  return keyed(
    shown,
    html`<dialog
      id="dialog"
      class=${shown.wide ? "wide" : ""}
      aria-labelledby="dialog-title"
      @cancel=${dismissed}
      @close=${dismissed}
    >
      <div class="dialog-head">
        <h2 id="dialog-title" tabindex="-1">${text(shown.title)}</h2>
        ${button("Close", closeDialog, { icon: "x", iconOnly: true, quiet: true })}
      </div>
      ${shown.bare ? shown.draw() : html`<div class="dialog-body">${shown.draw()}</div>`}
    </dialog>`,
  );
}

/** Opens new dialogs. Focuses the first field or the title, so a second Enter cannot confirm. */
export function showDialogs() {
  for (const element of document.querySelectorAll("dialog")) {
    if (element.open) continue;
    element.showModal();
    const first =
      element.querySelector(".field :is(input, select, textarea)") ?? element.querySelector("h2");
    if (first instanceof HTMLElement) first.focus();
    if (first instanceof HTMLInputElement) first.select();
  }
}

/** @param {string} label @param {{off?: boolean, danger?: boolean, press?: (event: Event) => void}} look */
export function confirmOrCancel(label, { off, danger, press }) {
  return html`<div class="dialog-foot">
    ${button("Cancel", closeDialog)}
    <button
      id="confirm"
      type=${press ? "button" : "submit"}
      class="button primary ${danger ? "danger" : ""}"
      aria-disabled=${off ? "true" : nothing}
      @click=${press ?? nothing}
    >
      <span class="clip">${titled(label)}</span>
    </button>
  </div>`;
}

/**
 * A form for a change that starts and stops no task, and so needs no plan.
 * @param {{title: string, confirm: string, fields?: import("./form.js").Field[], intro?: unknown,
 *   danger?: boolean, wide?: boolean, submit: (values: import("./form.js").Values) => Promise<unknown>,
 *   fieldOf?: (message: string) => string | undefined}} form
 */
export function formDialog({ title, confirm, fields = [], intro, danger, wide, submit, fieldOf }) {
  /** @type {import("./form.js").Refused | undefined} */
  let refusal;
  let sending = false;

  const send = async (/** @type {Event & {target: HTMLFormElement}} */ event) => {
    event.preventDefault();
    if (sending) return;
    sending = true;
    redraw();
    try {
      const values = valuesOf(event.target);
      requireFilled(fields, values);
      await submit(values);
      if (isOpen(opened)) closeDialog();
      refresh();
    } catch (error) {
      refusal = refusalOf(error, fields, fieldOf);
      redrawAndFocus("#error-summary");
    } finally {
      sending = false;
    }
  };
  const draw = () =>
    html`<form novalidate @submit=${send}>
      <div class="dialog-body">
        ${errorSummary(refusal)} ${intro ? html`<div class="muted">${intro}</div>` : nothing}
        ${fields.map((spec) => field(spec, refusal))}
      </div>
      ${confirmOrCancel(confirm, { off: sending, danger })}
    </form>`;
  const opened = { title, draw, wide, bare: true };
  openDialog(opened);
}
