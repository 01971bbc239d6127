// Buttons, filters and notices, the same on every page.
import { html, nothing } from "../lit.js";
import { route, setQuery } from "../router.js";
import { may } from "../session.js";
import { whyOff } from "../swarm.js";
import { icon } from "./icons.js";
import { visible } from "./text.js";
import { toast } from "./toast.js";

/**
 * For screen readers, `of` is appended to the label and `name` replaces it. With `iconOnly` the
 * label is not displayed. `off` disables the button and gives the reason.
 * @typedef {{role?: import("../session.js").Role, icon?: import("./icons.js").IconName,
 *   primary?: boolean, danger?: boolean, quiet?: boolean, iconOnly?: boolean, of?: string,
 *   name?: string, off?: string}} Look
 */

/** Renders a button. A disabled one stays focusable, and shows its reason when pressed. @param {string} label @param {() => unknown} press @param {Look} [look] */
export function button(label, press, look = {}) {
  if (!may(look.role) && look.role) return nothing;
  const kinds = /** @type {const} */ (["primary", "danger", "quiet"]).filter((kind) => look[kind]);
  const name = look.name ?? (look.of ? `${label} ${look.of}` : look.iconOnly && label);
  return html`<button
    type="button"
    class="button ${kinds.join(" ")}"
    aria-label=${name ? visible(name) : nothing}
    aria-disabled=${look.off ? "true" : nothing}
    title=${look.off || (look.iconOnly ? label : nothing)}
    @click=${() => (look.off ? toast(look.off, "off") : press())}
  >
    ${look.icon ? icon(look.icon) : nothing}${look.iconOnly ? nothing : visible(label)}
  </button>`;
}

/** Renders a button that is disabled without a leader or a connection, and in a past view. @param {string} label @param {() => unknown} press @param {Look} [look] */
export const action = (label, press, look = {}) =>
  button(label, press, { ...look, off: whyOff() || look.off });

/** @param {unknown} title @param {unknown} [actions] */
export const pageHead = (title, actions) =>
  html`<div class="page-head">
    <h1>${title}</h1>
    ${actions}
  </div>`;

let typing = 0;

/** @param {string} label */
export function filterBox(label, key = "q", pauseMs = 120) {
  const { page } = route();
  const typed = (/** @type {{target: HTMLInputElement}} */ { target }) => {
    clearTimeout(typing);
    typing = setTimeout(
      () => route().page === page && setQuery({ [key]: target.value }, true),
      pauseMs,
    );
  };
  return html`<div class="filter">
    ${icon("search")}
    <input
      type="search"
      name=${key}
      aria-label=${label}
      placeholder=${label}
      autocomplete="off"
      spellcheck="false"
      .value=${route().query[key] ?? ""}
      @input=${typed}
    />
  </div>`;
}

/**
 * @param {string} label @param {string} key @param {string[][]} options each a value and its text
 * @param {Record<string, undefined>} [resets] the parameters that a choice removes
 */
export function choice(label, key, options, chosen = route().query[key] ?? "", resets) {
  const all =
    !chosen || options.some(([value]) => value === chosen)
      ? options
      : [...options, [chosen, chosen]];
  const choose = (/** @type {{target: HTMLSelectElement}} */ { target }) =>
    setQuery({ ...resets, [key]: target.value });
  return html`<select name=${key} aria-label=${label} @change=${choose}>
    ${all.map(([value, name]) => html`<option value=${value ?? ""} .selected=${value === chosen}>${visible(name)}</option>`)}
  </select>`;
}

/** @type {Record<string, import("./icons.js").IconName>} */
const NOTICE_ICONS = { ok: "circle-check", warn: "triangle-alert", bad: "circle-x", past: "clock" };

/** @param {"ok" | "busy" | "warn" | "bad" | "off" | "past"} tone @param {unknown} content */
export const notice = (tone, content) =>
  html`<div class="notice ${tone}">
    ${icon(NOTICE_ICONS[tone] ?? "info")}
    <div>${content}</div>
  </div>`;
