// Renders a manager's plan: a summary, then the changes to fields, nodes and services.
import { html, nothing } from "../lit.js";
import { command, quoted } from "./command.js";
import { notice } from "./controls.js";
import { icon } from "./icons.js";
import { bytes, capital, number, sentence, text } from "./text.js";
import { clockTime } from "./time.js";

/** @typedef {import("../types.js").Plan} Plan */

const to = html`${icon("arrow-right")}<span class="sr-only"> to </span>`;

/** @param {string} before @param {string} after */
export const fromTo = (before, after) =>
  html`<span class="muted">${text(before)}</span> ${to} <strong>${text(after)}</strong>`;

/** @param {number} total @param {unknown[]} shown */
export const more = (total, shown) =>
  total > shown.length
    ? html`<p class="muted small">and ${number(total - shown.length)} more</p>`
    : nothing;

/** @param {string} field @param {string} [value] */
function withUnit(field, value) {
  if (value === undefined) return "not set";
  if (field.endsWith(".MemoryBytes")) return bytes(Number(value));
  return field.endsWith(".NanoCPUs") ? number(Number(value) / 1e9) : value;
}

/** @param {Plan} plan */
function changes({ Changes, ChangesTotal }) {
  if (!Changes.length) return nothing;
  const several = new Set(Changes.map(({ Type, Name }) => `${Type} ${Name}`)).size > 1;
  const line = (/** @type {Plan["Changes"][0]} */ { Type, Name, Action, Field, From, To }) => {
    if (!Field)
      return html`<dt>${capital(Action)} ${Type}</dt>
        <dd>${text(Name)}</dd>`;
    if (Field === "Restart")
      return html`<dt>${text(Name)}</dt>
        <dd>gets new tasks</dd>`;
    const values =
      From === undefined && To === undefined
        ? "changes"
        : fromTo(withUnit(Field, From), withUnit(Field, To));
    const short = Field.replace(
      /^TaskTemplate\.(ContainerSpec\.)?|Nano(?=CPUs$)|(?<=Memory)Bytes$/g,
      "",
    );
    return html`<dt>${text(several ? `${Name}: ${short}` : short)}</dt>
      <dd>${values}</dd>`;
  };
  return html`<div>
    <dl class="facts">${Changes.map(line)}</dl>
    ${more(ChangesTotal, Changes)}
  </div>`;
}

/** @param {string} title @param {Plan["Nodes"] | (Plan["Services"][0] & {Fate?: undefined})[]} rows @param {number} total */
function shifts(title, rows, total) {
  if (!rows.length) return nothing;
  const signed = (/** @type {string} */ sign, /** @type {number} */ value) =>
    value ? sign + number(value) : html`<span class="muted">–</span>`;
  return html`<div>
    <table class="shifts" aria-label=${title}>
      <thead>
        <tr>
          <th scope="col">${title}</th>
          <th scope="col" class="number">Start</th>
          <th scope="col" class="number">Stop</th>
          <th scope="col" class="number">Running</th>
        </tr>
      </thead>
      <tbody>
        ${rows.map(
          (row) =>
            html`<tr>
              <td>
                ${text(row.Name)}
                ${row.Fate && row.Fate !== "stays" ? html`<span class="tag">${row.Fate}</span>` : nothing}
              </td>
              <td class="number">${signed("+", row.Start)}</td>
              <td class="number">${signed("−", row.Stop)}</td>
              <td class="number">
                <span class="muted">${number(row.Before)}</span> ${to} ${number(row.After)}
              </td>
            </tr>`,
        )}
      </tbody>
    </table>
    ${more(total, rows)}
  </div>`;
}

/** What the loss of nodes does to sites and services. @param {Plan} plan */
function outage({ Outage }) {
  if (!Outage) return nothing;
  const { Affected, Total, Notes } = Outage;
  const group = (/** @type {string} */ fate, /** @type {"bad" | "warn" | "off"} */ tone) => {
    const rows = Affected.filter(({ Fate }) => Fate === fate);
    const lines = rows.map(({ Text }) => html`<p>${text(Text)}</p>`);
    return rows.length ? notice(tone, lines) : nothing;
  };
  return html`${Total ? nothing : html`<p>No site or service stops.</p>`} ${group("stops", "bad")}
  ${group("pauses", "warn")} ${group("continues", "off")} ${more(Total, Affected)}
  ${Notes.map((note) => html`<p class="muted small">${text(note)}</p>`)}`;
}

/**
 * @param {Plan} plan @param {boolean} current whether the plan matches the current input
 * @param {unknown} [rows] shown in place of its changes
 */
export function forecast(plan, current, rows) {
  const { Managers } = plan;
  const warnings = [...plan.Waiting.map(({ Text }) => Text), ...plan.Warnings];
  return html`<section
    id=${current ? "plan" : nothing}
    class="plan"
    aria-label="Plan"
    aria-busy=${!current}
  >
    <div class="stack">
      <p class="plan-head small muted">
        <span>What would happen</span
        ><span>${current ? `as of ${clockTime(plan.At)}` : "planning…"}</span>
      </p>
      <p>
        <strong>${sentence(plan.Summary[0])}</strong> ${sentence(
          plan.Summary.slice(1)
            .filter((line) => line !== Managers?.Text)
            .join(" "),
        )}
      </p>
      ${outage(plan)}
      ${Managers ? notice(Managers.Quorum ? "off" : "bad", text(Managers.Text)) : nothing}
      ${
        warnings.length
          ? notice(
              "warn",
              warnings.map((warning) => html`<p>${sentence(warning)}</p>`),
            )
          : nothing
      }
    </div>
    ${rows ?? changes(plan)}
    ${shifts(plan.NodesExact ? "Node" : "Node (estimate)", plan.Nodes, plan.NodesTotal)}
    ${plan.Services.length > 1 ? shifts("Service", plan.Services, plan.ServicesTotal) : nothing}
  </section>`;
}

/** @param {string} path @param {unknown} body @param {boolean} [secret] */
export function asCommand(path, body, secret) {
  const json = JSON.stringify(body, (name, value) =>
    secret && name === "Data" ? "BASE64" : value,
  );
  return html`<details>
    <summary>Show as a command</summary>
    ${command(`curl --unix-socket "\${DOCKER_HOST#unix://}" \\\n  ${quoted(`http://waggle${path}`)} \\\n  -H 'Content-Type: application/json' \\\n  -d ${quoted(json)}`)}
  </details>`;
}
