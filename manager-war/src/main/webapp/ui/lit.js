// The one place that knows where the build puts lit-html, and which of its files are shipped.
export { html, svg, nothing, render } from "./lib/lit-html.js";
export { keyed } from "./lib/directives/keyed.js";
export { live } from "./lib/directives/live.js";
export { repeat } from "./lib/directives/repeat.js";
