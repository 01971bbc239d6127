import { html } from "../lit.js";

/** What is reserved of a node's CPU or memory: the scheduler counts that, not what is used. @param {string} name @param {import("../types.js").SwarmNode["Cpu"]} amount */
export function load(name, { Reserved, Total, Text }) {
  if (!Total) return html`<span class="muted">–</span>`;
  return html`<span class="load ${Reserved >= 0.9 * Total ? "warn" : ""}">
    <meter aria-label="${name} reserved" max=${Total} value=${Reserved}></meter><span>${Text}</span>
  </span>`;
}
