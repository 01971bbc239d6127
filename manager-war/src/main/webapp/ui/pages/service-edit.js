// An administrator's changes to a service's spec: the usual ones in a form, any other as JSON.
import { asRefusal, open } from "../api.js";
import { html } from "../lit.js";
import { notice } from "../parts/controls.js";
import { Invalid } from "../parts/form.js";
import { planDialog } from "../parts/plan.js";
import { text } from "../parts/text.js";
import { toast } from "../parts/toast.js";
import { merge, withoutNulls } from "./merge.js";
import { edited, fieldOf, fieldsOf } from "./service-form.js";
import { parseExactly } from "./spec-text.js";

/** @typedef {import("../types.js").Service} Service */
/** @typedef {import("./service-form.js").Spec} Spec */

/** @param {string} id @returns {Promise<import("../types.js").Answer<"GET", "/services/{id}">>} */
export async function inspect(id) {
  const response = await open("GET", `/services/${id}`);
  return parseExactly(await response.text().catch((error) => Promise.reject(asRefusal(error))));
}

/** @param {string} stack */
const undoneBy = (stack) =>
  notice(
    "warn",
    html`The next deploy of the stack <strong>${text(stack)}</strong> undoes this change. To keep
      it, change the stack's file.`,
  );

/**
 * @param {Service} service
 * @param {{fieldsOf: (base: Spec) => import("../parts/form.js").Field[], fieldOf: typeof fieldOf,
 *   edited: typeof edited}} form
 */
async function change({ ID, Name }, form) {
  const base = await inspect(ID).catch((error) => void toast(error.message, "bad"));
  if (!base) return;
  const stack = base.Spec.Labels?.["com.docker.stack.namespace"];
  const fields = form.fieldsOf(base.Spec);
  planDialog({
    title: `Edit ${Name}`,
    confirm: "Update",
    wide: true,
    intro: stack && undoneBy(stack),
    fields,
    // An error for a field that this form lacks is shown at the top instead.
    fieldOf: (message) => fields.find(({ name }) => name === form.fieldOf(message))?.name,
    requests: async (values) => {
      const { Spec, Version } = await inspect(ID);
      const Body = form.edited(base.Spec, values, Spec);
      return [{ Method: "POST", Path: `/services/${ID}/update?version=${Version.Index}`, Body }];
    },
  });
}

/** @param {Service} service */
export const edit = (service) => change(service, { fieldsOf, fieldOf, edited });

/** @param {string} json */
function parsed(json) {
  try {
    return parseExactly(json);
  } catch (error) {
    throw new Invalid("Spec", `This is not valid JSON: ${/** @type {Error} */ (error).message}`);
  }
}

/** @param {Service} service */
export const editJson = (service) =>
  change(service, {
    fieldsOf: (base) => [
      {
        name: "Spec",
        label: "Definition",
        type: "textarea",
        rows: 16,
        mono: true,
        required: true,
        value: withoutNulls(base),
        hint: "Only the fields that you change are changed.",
      },
    ],
    fieldOf: () => "Spec",
    edited: (base, { Spec = "" }, newest) => merge(base, parsed(Spec), newest),
  });
