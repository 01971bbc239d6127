// Placeholders for content: the loading, error and empty states.
import { html, nothing } from "../lit.js";
import { command } from "./command.js";
import { icon } from "./icons.js";
import { text } from "./text.js";

/** @typedef {{title: unknown, text?: unknown, command?: string, action?: unknown, icon?: import("./icons.js").IconName}} Empty */

/** @param {Empty} empty */
export function emptyState(empty) {
  return html`<div class="empty">
    ${icon(empty.icon ?? "info")}
    <strong>${empty.title}</strong>
    ${empty.text ? html`<p class="muted">${empty.text}</p>` : nothing}
    ${empty.command ? command(empty.command) : nothing} ${empty.action}
  </div>`;
}

export const skeleton = (lines = 5) =>
  html`<div class="skeleton" role="img" aria-label="Loading">
    ${Array.from({ length: lines }, () => html`<i></i>`)}
  </div>`;

/** @param {import("../api.js").Refusal} error */
export function refused({ status, message }) {
  const title =
    status === 404 ? "Not found" : status ? "The manager cannot show this" : "No answer";
  return emptyState({ icon: status ? "triangle-alert" : "unplug", title, text: text(message) });
}

/** @template T @param {import("../live.js").Source<T>} source @param {(data: T) => unknown} draw */
export function loaded({ data, error }, draw) {
  if (data !== undefined) return draw(data);
  return error ? refused(error) : skeleton();
}
