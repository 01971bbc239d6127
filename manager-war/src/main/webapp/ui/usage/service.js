// A service's usage: its tab, its card beside the tasks, and what autoscaling adds to other parts.
import { html, nothing } from "../lit.js";
import { notice } from "../parts/controls.js";
import { capital, count, sentence, text } from "../parts/text.js";
import { href } from "../router.js";
import { charts } from "./chart.js";
import { amount, cpus, gauge, gauges, partial, size } from "./figures.js";
import { hint } from "./hints.js";
import { absent, order, ranking } from "./ranking.js";
import { serviceIn, usage, usageOf } from "./source.js";

/** @typedef {import("../types.js").Service} Service */

/** @param {Service} service @param {import("./source.js").Reading} [reading] */
const rangeOf = (service, reading = usageOf("service", [service])) =>
  serviceIn(reading, service)?.Autoscale?.replace("-", "–");

/** @param {Service} service */
export function rangeTag(service) {
  const range = rangeOf(service);
  return range ? html`<span class="tag">Autoscales ${range}</span>` : nothing;
}

/** Renders the usage for a service's row, shown when it has no problem or update to report. @param {Service} service @param {import("./source.js").Reading} reading */
export function usageLine(service, reading) {
  const sum = serviceIn(reading, service);
  if (!sum?.Running) return nothing;
  const lacks = partial(sum);
  const range = rangeOf(service, reading);
  const used = html`${amount(cpus, sum.Cpu.Used, lacks)} CPU,
  ${amount(size, sum.Memory.Used, lacks)}`;
  const more = sum.Hints.some(({ Urgent }) => Urgent)
    ? html`<strong>Near its limit</strong>`
    : range && `Autoscales ${range}`;
  return html`<span class="reason muted count"
    >${sum.Measured ? used : "No figures"}<br />${more}</span
  >`;
}

/** @param {Service} service */
export function scaleNote(service) {
  const range = rangeOf(service);
  if (!range) return nothing;
  return notice(
    "off",
    html`<strong>The autoscaler keeps this service at ${range} replicas.</strong> Only 0 is obeyed:
      it stops the service until you scale it up again. For another range, change the label
      <code>dev.waggle.autoscale</code>.`,
  );
}

/** @param {Service} service */
export function usageCard(service) {
  const reading = usageOf("service", [service]);
  const sum = serviceIn(reading, service);
  const hints = sum?.Hints ?? [];
  const note = reading.why ?? (sum?.Running === 0 ? "No task runs." : partial(sum));
  return html`<section class="card stack" aria-label="Usage">
    <div class="row">
      <h2 class="grow">Usage</h2>
      <a class="small" href=${href(["services", service.Name, "usage"])}
        >Charts${hints.length ? ` and ${count(hints.length, "hint")}` : ""}</a
      >
    </div>
    ${sum?.Running ? gauges((kind) => gauge(kind, sum[kind.figure], partial(sum))) : note ? nothing : html`<div class="gauges"></div>`}
    ${note ? html`<p class="muted small">${text(note)}</p>` : nothing}
    ${hints.filter(({ Urgent }) => Urgent).map(({ Text }) => notice("warn", sentence(`${capital(Text)}.`)))}
  </section>`;
}

/** @param {import("../router.js").Route} _route @param {Service} service */
export function usageTab(_route, service) {
  const reading = usage({ service: service.ID, show: "services,tasks,charts", sort: order() });
  const sum = serviceIn(reading, service);
  if (!reading.data || !sum) return absent(reading);
  const lacks = partial(sum);
  return html`<div class="stack">
    ${charts(sum.Chart, reading.data.At, { figure: (kind) => sum[kind.figure], running: sum.Running, lacks })}
    ${sum.Hints.map((advice) => hint(service, advice))}
    ${ranking(
      reading,
      "Tasks",
      html`<h2>Running tasks</h2>
        ${lacks ? html`<p class="muted">${lacks}: the sums lack the others.</p>` : nothing}`,
    )}
  </div>`;
}
