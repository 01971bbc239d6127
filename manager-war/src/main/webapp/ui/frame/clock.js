// The time picker. The chosen time is in the URL, so that a past view can be shared.
import { asRefusal, readView } from "../api.js";
import { html, nothing } from "../lit.js";
import { read, view } from "../live.js";
import { button } from "../parts/controls.js";
import { icon } from "../parts/icons.js";
import { capital, text } from "../parts/text.js";
import { clockTime, dateTime, local } from "../parts/time.js";
import { redraw, redrawAndFocus } from "../redraw.js";
import { route, setQuery } from "../router.js";

const STEP_MS = 60_000;

/** The state of the open panel. `value` is only the input's initial value. @type {{value: string, error: string, busy?: boolean} | undefined} */
let panel;
let lastRequest = 0;

const typed = () =>
  Date.parse(/** @type {HTMLInputElement} */ (document.querySelector("#clock-at")).value);

/** @param {boolean} [focus] whether the clock's button gets the focus back */
function close(focus) {
  panel = undefined;
  lastRequest++;
  if (focus) redrawAndFocus("#clock");
  else redraw();
}

function toggle() {
  if (panel) return close();
  panel = { value: local(Date.parse(route().query.at ?? "") || Date.now()), error: "" };
  redrawAndFocus("#clock-at");
}

/** Shows the swarm at the given time. On failure, shows the error and returns false. @param {number} ms */
async function goToTime(ms) {
  const mine = ++lastRequest;
  let error = Number.isNaN(ms) ? "Enter a date and a time." : "";
  if (!error && panel) {
    Object.assign(panel, { error, busy: true });
    redraw();
    const at = new Date(ms).toISOString().replace(".000", "");
    error = await readView("frame", { at }).then(
      () => "",
      (thrown) => asRefusal(thrown).message,
    );
    if (mine === lastRequest && !error) setQuery({ at });
  }
  if (mine !== lastRequest || !panel) return false;
  panel.busy = false;
  // The manager's times are in UTC, and the field's are not.
  panel.error = error.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, dateTime);
  redraw();
  return !error;
}

/** @param {Event} event */
async function show(event) {
  event.preventDefault();
  if (await goToTime(typed())) close(true);
}

/** @param {number} byMs */
function step(byMs) {
  const ms = Math.min((typed() || Date.now()) + byMs, Date.now());
  /** @type {HTMLInputElement} */ (document.querySelector("#clock-at")).value = local(ms);
  goToTime(typed());
}

/** @param {NonNullable<typeof panel>} state */
function form({ value, error, busy }) {
  const since = read("/waggle/v1/past/reach", {}, { everyMs: 0 }).data?.Since;
  const reach = since ? `The history begins on ${dateTime(since)}.` : "In this browser's zone.";
  return html`<form id="clock-panel" novalidate aria-label="Time" @submit=${show}>
    <div class="field">
      <label for="clock-at">Show the swarm as it was at</label>
      <input
        id="clock-at"
        name="at"
        type="datetime-local"
        step="1"
        value=${value}
        aria-invalid=${!!error}
        aria-describedby="clock-about"
      />
      <div id="clock-about" aria-live="polite">
        ${error ? html`<p class="field-error">${text(capital(error))}</p>` : html`<p class="muted small">${busy ? "Reading the history…" : reach}</p>`}
      </div>
    </div>
    <div class="row">
      ${button("− 1 min", () => step(-STEP_MS), { name: "− 1 min, earlier" })}
      ${button("+ 1 min", () => step(STEP_MS), { name: "+ 1 min, later" })}
      <button class="button primary">Show</button>
    </div>
  </form>`;
}

// Not on focusout, which also fires when the browser's own date picker opens.
for (const type of ["pointerdown", "focusin"]) {
  addEventListener(type, ({ target }) => {
    if (panel && target instanceof Element && !target.closest(".clock")) close();
  });
}

export function clock() {
  const { at } = route().query;
  const shown = at ? clockTime(at) : "Now";
  return html`<div
    class="clock"
    @keydown=${(/** @type {KeyboardEvent} */ { key }) => key === "Escape" && panel && close(true)}
  >
    <button
      id="clock"
      type="button"
      class="button"
      aria-label="Time: ${shown}"
      aria-expanded=${!!panel}
      @click=${toggle}
    >
      ${icon("clock")}<span class="number">${shown}</span>${icon("chevron-down")}
    </button>
    ${panel ? form(panel) : nothing}
  </div>`;
}

export function notKnown() {
  const sentences = view("frame").data?.Past?.Unknown ?? [];
  if (!sentences.length) return nothing;
  return html`<details id="past-unknown" class="band past">
    <summary>Not everything is known</summary>
    <ul>
      ${sentences.map((sentence) => html`<li>${text(sentence)}</li>`)}
    </ul>
  </details>`;
}
