// Safe display of user text. lit-html escapes markup; these helpers expose control characters.
import { html } from "../lit.js";

/** Control characters, and those that turn the writing direction or break a line. */
const UNSEEN = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;
const NUMBERS = new Intl.NumberFormat("en");

/** @param {unknown} value */
export function visible(value) {
  return String(value ?? "").replace(UNSEEN, (character) => {
    const code = character.charCodeAt(0);
    if (code < 0x20) return String.fromCharCode(0x2400 + code);
    return code === 0x7f ? "␡" : `‹U+${code.toString(16).toUpperCase().padStart(4, "0")}›`;
  });
}

/** A name or message, kept apart from the writing direction around it. @param {unknown} value */
export const text = (value) => html`<bdi>${visible(value)}</bdi>`;

/** Like `text`, with a tooltip in case the text is truncated. @param {unknown} value */
export const titled = (value) => html`<bdi title=${visible(value)}>${visible(value)}</bdi>`;

/** A text in which no line breaks between a number and its unit. @param {unknown} value */
export function sentence(value) {
  const parts = visible(value).split(/\b(\d+ (?:s|min|h|[KMGT]B))\b/);
  return html`<bdi
    >${parts.map((part, index) => (index % 2 ? html`<span class="whole">${part}</span>` : part))}</bdi
  >`;
}

/** @param {string} value */
export const capital = (value) => value.charAt(0).toUpperCase() + value.slice(1);

/** @param {number} value */
export const number = (value) => NUMBERS.format(value);

/** @param {number} value @param {string} noun */
export const count = (value, noun) => `${number(value)} ${noun}${value === 1 ? "" : "s"}`;

/** @param {number} value */
export function bytes(value) {
  const power = Math.min(4, Math.floor(Math.log2(value || 1) / 10));
  return `${number(Math.round((value / 1024 ** power) * 10) / 10)} ${["B", "KB", "MB", "GB", "TB"][power]}`;
}
