import { html, nothing } from "../lit.js";
import { redraw } from "../redraw.js";
import { mark } from "./mark.js";
import { text } from "./text.js";

/** @type {unknown} */
let shown = nothing;
let timer = 0;

/** @param {string} message @param {import("./mark.js").Tone} [tone] */
export function toast(message, tone = "ok") {
  shown = html`<p class="toast">${mark(tone, text(message))}</p>`;
  clearTimeout(timer);
  timer = setTimeout(() => {
    shown = nothing;
    redraw();
  }, 5000);
  redraw();
}

export const toasts = () => html`<div id="toast" role="status">${shown}</div>`;
