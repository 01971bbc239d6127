// Times are shown in the browser's zone. In a past view, ages are relative to the chosen time.
import { html } from "../lit.js";
import { route } from "../router.js";

const CLOCK = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" });
const DAY = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short" });
const DATE = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium", timeStyle: "medium" });

/** @param {Intl.DateTimeFormat} format @param {string} iso */
const formatted = (format, iso) =>
  Number.isNaN(Date.parse(iso)) ? "–" : format.format(new Date(iso));

/** "14:07:31" @param {string} iso */
export const clockTime = (iso) => formatted(CLOCK, iso);

/** "26 Dec" @param {string} iso */
export const day = (iso) => formatted(DAY, iso);

/** Formats a time for a datetime-local input. @param {number} ms */
export const local = (ms) =>
  new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, 19);

/** "26 Dec 2026, 14:07:31" @param {string} iso */
export const dateTime = (iso) => formatted(DATE, iso);

/** "40 s", "3 min", "5 h", "2 d" @param {number} ms */
export function duration(ms) {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min`;
  return seconds < 172_800
    ? `${Math.floor(seconds / 3600)} h`
    : `${Math.floor(seconds / 86_400)} d`;
}

/** @param {string | undefined} iso @param {(ms: number) => string} words */
function age(iso, words) {
  if (!iso) return html`<span class="muted">–</span>`;
  const now = Date.parse(route().query.at ?? "") || Date.now();
  return html`<time datetime=${iso} title=${dateTime(iso)}>${words(now - Date.parse(iso))}</time>`;
}

/** "3 min ago" @param {string | undefined} iso */
export const ago = (iso) => age(iso, (ms) => `${duration(ms)} ago`);

/** "3 min" @param {string | undefined} iso */
export const since = (iso) => age(iso, duration);

/** "in 3 min" @param {string} iso */
export const until = (iso) => age(iso, (ms) => `in ${duration(-ms)}`);

/** "Since 14:07:31: ", before a service's line. @param {{Since: string}} [failing] */
export function failingSince(failing) {
  if (!failing) return "";
  const today = new Date(failing.Since).toDateString() === new Date().toDateString();
  return `Since ${(today ? clockTime : dateTime)(failing.Since)}: `;
}
