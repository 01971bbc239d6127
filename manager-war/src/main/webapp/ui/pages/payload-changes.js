// The dialogs that create, replace and remove secrets and configs.
import { asRefusal, request } from "../api.js";
import { html } from "../lit.js";
import { command } from "../parts/command.js";
import { formDialog } from "../parts/dialog.js";
import { decoded, encoded } from "../parts/files.js";
import { planDialog } from "../parts/plan.js";
import { toast } from "../parts/toast.js";
import { go, route } from "../router.js";

/** @typedef {"secret" | "config"} Kind */
/** @typedef {import("../types.js").Ref} Ref */

/** @param {Kind} kind @param {string} label @param {string} [value] @returns {import("../parts/form.js").Field} */
const content = (kind, label, value) => ({
  name: "Data",
  label,
  value,
  type: "textarea",
  mono: true,
  required: true,
  rows: kind === "secret" ? 3 : 10,
  hint:
    kind === "secret"
      ? "Stored exactly as typed, with any line break at its end. It is never shown again."
      : undefined,
});

/** @param {Kind} kind */
export function create(kind) {
  formDialog({
    title: `Create ${kind}`,
    confirm: "Create",
    wide: kind === "config",
    intro: html`<div class="stack">
      <p>For a file, labels or a template, use the command:</p>
      ${command(`docker ${kind} create NAME FILE`)}
    </div>`,
    fields: [
      { name: "Name", label: "Name", required: true },
      content(kind, kind === "secret" ? "Value" : "Text"),
    ],
    fieldOf: (message) =>
      / data must /.test(message) ? "Data" : /name|exists/.test(message) ? "Name" : undefined,
    submit: async ({ Name = "", Data }) => {
      await request("POST", `/${kind}s/create`, { Name: Name.trim(), Data: encoded(Data) });
      toast(`Created ${Name}`);
    },
  });
}

/** @param {Kind} kind @param {Ref} object */
export async function replace(kind, { ID, Name }) {
  const secret = kind === "secret";
  let stored;
  try {
    if (!secret) stored = decoded((await request("GET", `/configs/${ID}`)).Spec.Data);
  } catch (error) {
    return toast(asRefusal(error).message, "bad");
  }
  // A text area would change every carriage return, also in the lines that nobody touched.
  const editable = stored !== undefined && !stored.includes("\r");
  // A config is addressed by id, so that an edit cannot overwrite a newer replacement.
  const Path = `/waggle/v1/${kind}s/${secret ? encodeURIComponent(Name) : ID}/replace`;
  planDialog({
    title: `Replace ${Name}`,
    confirm: "Replace",
    wide: !secret,
    secret,
    intro:
      secret || editable
        ? `Every service that uses this ${kind} gets the new one, or none does.`
        : "This config is binary or has Windows line breaks, so it cannot be edited here. What you type replaces all of it.",
    fields: [content(kind, secret ? "New value" : "Text", editable ? stored : "")],
    requests: ({ Data }) => [{ Method: "POST", Path, Body: { Data: encoded(Data) } }],
  });
}

/** @param {Kind} kind @param {Ref} object */
export function remove(kind, { ID, Name }) {
  planDialog({
    title: `Remove ${Name}`,
    confirm: "Remove",
    danger: true,
    intro: `Its content cannot be restored, and no service can roll back to it.`,
    requests: () => [{ Method: "DELETE", Path: `/${kind}s/${ID}` }],
    done: () => route().id && go([`${kind}s`]),
  });
}
