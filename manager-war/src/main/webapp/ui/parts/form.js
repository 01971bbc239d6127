// Form fields. They are uncontrolled: a render never overwrites the user's input.
import { html, nothing } from "../lit.js";
import { notice } from "./controls.js";
import { text, visible } from "./text.js";

/**
 * @typedef {{name: string, label: string, value?: string | number, hint?: unknown,
 *   type?: "text" | "number" | "password" | "textarea" | "select" | "datetime-local",
 *   options?: string[][],
 *   required?: boolean, mono?: boolean, rows?: number, min?: number, placeholder?: string,
 *   width?: "half" | "quarter"}} Field
 * @typedef {{message: string, field?: string}} Refused
 * @typedef {Record<string, string>} Values
 */

export class Invalid extends Error {
  /** @param {string} field @param {string} message */
  constructor(field, message) {
    super(message);
    this.field = field;
  }
}

/** @param {HTMLFormElement} form @returns {Values} */
export function valuesOf(form) {
  return Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, String(value)]));
}

/** @param {Field[]} fields @param {Values} values */
export function requireFilled(fields, values) {
  const missing = fields.find(({ name, required }) => required && !values[name]);
  if (missing) throw new Invalid(missing.name, `${missing.label} is required.`);
}

/**
 * Finds the field that an error is about. The managers' messages begin with "invalid FIELD".
 * @param {any} error @param {Field[]} fields @param {(message: string) => string | undefined} [fieldOf]
 * @returns {Refused}
 */
export function refusalOf({ message, field }, fields, fieldOf) {
  const named = fields.find(({ name }) =>
    message.toLowerCase().startsWith(`invalid ${name.toLowerCase()}`),
  );
  return { message, field: field ?? fieldOf?.(message) ?? named?.name };
}

/** @param {Field} spec @param {Refused} [refusal] shown if it is about this field */
export function field(spec, refusal) {
  const { name, type = "text", value = "", required = false } = spec;
  const id = `field-${name}`;
  const error = refusal?.field === name ? refusal.message : "";
  const about =
    [spec.hint && `${id}-hint`, error && `${id}-error`].filter(Boolean).join(" ") || nothing;
  const look = spec.mono ? "mono" : "";
  const example = spec.placeholder ?? nothing;
  let input;
  if (type === "select") {
    input = html`<select id=${id} name=${name} aria-describedby=${about} aria-invalid=${!!error}>
      ${spec.options?.map(([key, label]) => html`<option value=${key ?? ""} ?selected=${key === value}>${visible(label)}</option>`)}
    </select>`;
  } else if (type === "textarea") {
    input = html`<textarea
      id=${id}
      name=${name}
      class=${look}
      rows=${spec.rows ?? 4}
      placeholder=${example}
      spellcheck="false"
      ?required=${required}
      aria-describedby=${about}
      aria-invalid=${!!error}
      .defaultValue=${String(value)}
    ></textarea>`;
  } else {
    input = html`<input
      id=${id}
      name=${name}
      class=${look}
      type=${type}
      value=${value}
      min=${spec.min ?? nothing}
      step=${type === "datetime-local" ? 1 : nothing}
      placeholder=${example}
      autocomplete="off"
      autocapitalize="off"
      spellcheck="false"
      ?required=${required}
      aria-describedby=${about}
      aria-invalid=${!!error}
    />`;
  }
  return html`<div class="field ${spec.width ?? ""}">
    <label for=${id}>${spec.label}</label>
    ${input} ${error ? html`<p class="field-error" id="${id}-error">${text(error)}</p>` : nothing}
    ${spec.hint ? html`<p class="muted small" id="${id}-hint">${spec.hint}</p>` : nothing}
  </div>`;
}

/** Renders the error above a form. It takes the focus, and links to the field. @param {Refused} [refusal] */
export function errorSummary(refusal) {
  if (!refusal) return nothing;
  const toField = (/** @type {Event} */ event) => {
    event.preventDefault();
    document.getElementById(`field-${refusal.field}`)?.focus();
  };
  const message = text(refusal.message);
  return html`<div id="error-summary" tabindex="-1" role="alert">
    ${notice(
      "bad",
      html`<strong>There is a problem</strong>
        <p>
          ${refusal.field ? html`<a href=${location.hash || "#/"} @click=${toField}>${message}</a>` : message}
        </p>`,
    )}
  </div>`;
}
