// The card for a service's policy. The manager supplies the text, so this suits any policy.
import { html, nothing } from "../lit.js";
import { runHref } from "../logs/range.js";
import { mark } from "../parts/mark.js";
import { logsLink } from "../parts/names.js";
import { capital, text } from "../parts/text.js";
import { ago, until } from "../parts/time.js";

/** @typedef {import("../types.js").View<"services/{id}">["Detail"]["Policies"][number]} Report */

/** @type {Record<string, string>} */
const TITLES = {
  autoscale: "Autoscaling",
  cron: "Schedule",
  "cron.verify": "Verification",
  "depends-on": "Start order",
  rebalance: "Rebalancing",
  run: "Container options",
  volumes: "Pinned volumes",
};

/** @param {Report["Facts"][number]} fact @param {string} service @param {boolean} verification whose start is not recorded */
const line = ({ Text, At, Due, Trouble }, service, verification) =>
  html`<li>
    <span
      >${Trouble ? mark("warn") : nothing} ${text(Text)}
      ${At && (Due || (verification && Trouble)) ? logsLink(runHref(service, Due, At), Text) : nothing}</span
    >
    ${At ? html`<span class="muted whole">${ago(At)}</span>` : nothing}
  </li>`;

/** @param {Report} report @param {string} service */
export function policy({ Policy, Summary, NextRun, Facts }, service) {
  const name = Policy.replace("dev.waggle.", "");
  return html`<section class="card policy">
    <h2>${TITLES[name] ?? capital(name)} <code class="muted small">${Policy}</code></h2>
    <p>${text(capital(Summary))}${NextRun ? html`, ${until(NextRun)}` : nothing}</p>
    ${
      Facts.length
        ? html`<ul>
            ${Facts.map((fact) => line(fact, service, name === "cron.verify"))}
          </ul>`
        : nothing
    }
  </section>`;
}
