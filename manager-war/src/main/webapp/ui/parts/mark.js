import { html } from "../lit.js";
import { drawing } from "./icons.js";

/** @typedef {import("../types.js").Health | "off"} Tone */

/** @type {Record<Tone, [import("./icons.js").IconName, string]>} */
const SHAPES = {
  ok: ["circle-check", "Healthy"],
  busy: ["circle-dashed", "In progress"],
  warn: ["triangle-alert", "Warning"],
  bad: ["circle-x", "Failing"],
  idle: ["circle-minus", "Idle"],
  off: ["circle-minus", "Off"],
};

/** Returns a tone's CSS class. Only known values pass, so no class can be injected. @param {Tone} tone */
export const toneClass = (tone) => (tone !== "idle" && tone in SHAPES ? tone : "off");

/** A state as a shape, a colour and a name, in front of `content`. @param {Tone} tone @param {unknown} [content] */
export function mark(tone, content) {
  const [shape, name] = SHAPES[tone] ?? SHAPES.off;
  return html`<span class="mark ${toneClass(tone)}"
    ><svg class="icon" viewBox="0 0 24 24" role="img" aria-label=${name}>${drawing(shape)}</svg
    >${content === undefined ? "" : html`<span>${content}</span>`}</span
  >`;
}
