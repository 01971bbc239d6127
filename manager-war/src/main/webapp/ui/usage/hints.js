// Hints on reservations and limits that do not fit the usage, with a command and an Apply button.
import { html, nothing } from "../lit.js";
import { inspect } from "../pages/service-edit.js";
import { command, quoted } from "../parts/command.js";
import { action, notice } from "../parts/controls.js";
import { planDialog } from "../parts/plan.js";
import { capital, sentence } from "../parts/text.js";

/** @typedef {import("./source.js").ServiceUsage["Hints"][number]} Hint */
/** @typedef {import("../types.js").Service} Service */

/** Converts a hint to spec fields. Undefined for an unknown option from a newer leader. @param {Pick<Hint, "Option" | "Value">} hint */
export function resourceOf({ Option, Value }) {
  const [, bound, kind] = /^--(reserve|limit)-(cpu|memory)$/.exec(Option) ?? [];
  const [, digits, unit] = /^(\d+(?:\.\d+)?)([KMGT]?)$/.exec(Value) ?? [];
  if (!kind || !digits) return undefined;
  const times = (/** @type {number} */ factor) => Math.round(Number(digits) * factor);
  return /** @type {const} */ ([
    bound === "limit" ? "Limits" : "Reservations",
    kind === "cpu"
      ? { NanoCPUs: times(1e9) }
      : { MemoryBytes: times(1024 ** " KMGT".indexOf(unit)) },
  ]);
}

/** @param {Service} service @param {NonNullable<ReturnType<typeof resourceOf>>} resource */
function apply({ ID, Name, Stack }, [bound, value]) {
  planDialog({
    title: `Update ${Name}`,
    confirm: "Update",
    intro: Stack && "Change the stack's Compose file too, or its next deploy undoes this.",
    requests: async () => {
      const { Spec, Version } = await inspect(ID);
      const before = Spec.TaskTemplate?.Resources;
      const Resources = { ...before, [bound]: { ...before?.[bound], ...value } };
      const Body = { ...Spec, TaskTemplate: { ...Spec.TaskTemplate, Resources } };
      return [{ Method: "POST", Path: `/services/${ID}/update?version=${Version.Index}`, Body }];
    },
  });
}

/** @param {Service} service @param {Hint} advice */
export function hint(service, advice) {
  const { Text, Option, Value, Urgent } = advice;
  const resource = resourceOf(advice);
  return notice(
    Urgent ? "warn" : "off",
    html`<div class="advice">
      <p>${sentence(`${capital(Text)}.`)}</p>
      ${command(`docker service update ${[Option, Value, service.Name].map(quoted).join(" ")}`)}
      ${resource ? action("Apply", () => apply(service, resource), { role: "administrator", of: `${Option} ${Value}` }) : nothing}
    </div>`,
  );
}
