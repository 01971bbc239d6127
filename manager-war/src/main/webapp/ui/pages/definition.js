// A service's whole spec as the API has it. It holds passwords, so it is for administrators.
import { request } from "../api.js";
import { html } from "../lit.js";
import { read } from "../live.js";
import { action } from "../parts/controls.js";
import { Invalid } from "../parts/form.js";
import { planDialog } from "../parts/plan.js";
import { emptyState, loaded } from "../parts/states.js";
import { visible } from "../parts/text.js";
import { merge } from "./merge.js";

/** @typedef {import("../types.js").Service} Service */

/** @param {string} json */
function parsed(json) {
  try {
    return JSON.parse(json);
  } catch (error) {
    throw new Invalid("Spec", `This is not valid JSON: ${/** @type {Error} */ (error).message}`);
  }
}

/** @param {Service} service @param {object} base */
function edit({ ID, Name }, base) {
  const hint = "Only the fields that you change are changed.";
  planDialog({
    title: `Edit ${Name}`,
    confirm: "Update",
    wide: true,
    fields: [
      {
        name: "Spec",
        label: "Definition",
        type: "textarea",
        rows: 16,
        mono: true,
        required: true,
        value: JSON.stringify(base, null, 2),
        hint,
      },
    ],
    fieldOf: () => "Spec",
    requests: async ({ Spec = "" }) => {
      const edited = parsed(Spec);
      const newest = await request("GET", `/services/${ID}`);
      const Body = /** @type {Record<string, unknown>} */ (merge(base, edited, newest.Spec));
      return [
        { Method: "POST", Path: `/services/${ID}/update?version=${newest.Version.Index}`, Body },
      ];
    },
  });
}

/** @param {import("../router.js").Route} route @param {Service} service */
export function definitionTab(route, service) {
  if (route.query.at) {
    return emptyState({
      icon: "history",
      title: "The history keeps no definitions",
      text: "They may hold passwords. Go back to now to read this one.",
    });
  }
  return loaded(
    read(`/services/${service.ID}`),
    ({ Spec }) =>
      html`<div class="toolbar">
          <p class="muted grow">The whole spec, as <code>docker service inspect</code> shows it.</p>
          ${action("Edit", () => edit(service, Spec), { role: "administrator", icon: "pencil" })}
        </div>
        <pre id="definition" class="code">
${JSON.stringify(Spec, null, 2).split("\n").map(visible).join("\n")}</pre>`,
  );
}
