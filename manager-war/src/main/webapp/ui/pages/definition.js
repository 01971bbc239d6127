// A service's whole spec, as Compose or as JSON. It holds passwords, so it is for administrators.
import { html } from "../lit.js";
import { read } from "../live.js";
import { action, choice, notice } from "../parts/controls.js";
import { emptyState, loaded } from "../parts/states.js";
import { text, visible } from "../parts/text.js";
import { withoutNulls } from "./merge.js";
import { edit, editJson } from "./service-edit.js";

const FORMATS = [
  ["", "Compose"],
  ["json", "JSON"],
];

/** Renders the text with comments and keys dimmed, so that the values stand out. @param {string} content */
function listing(content) {
  const lines = content
    .trimEnd()
    .split("\n")
    .map(visible)
    .map((line) => {
      const [key = ""] = /^#.*|^[ -]*(?:[\w./-]+|"[^"\\]*"):(?= |$)/.exec(line) ?? [];
      return html`<span class="muted">${key}</span>${`${line.slice(key.length)}\n`}`;
    });
  return html`<pre id="definition" class="code">${lines}</pre>`;
}

/** @param {import("../types.js").Answer<"GET", "/services/{id}">} service */
function asCompose({ ID, Version, Spec }) {
  // The manager ignores `version`. It changes the URL, so that each new spec is read once.
  const source = read(
    `/waggle/v1/services/${ID}/compose`,
    { version: String(Version.Index) },
    { everyMs: 0 },
  );
  if (!source.error) return loaded(source, ({ Yaml }) => listing(Yaml));
  return html`<div class="stack">
    ${notice("warn", text(`Shown as JSON: ${source.error.message}`))} ${listing(withoutNulls(Spec))}
  </div>`;
}

/** @param {import("../router.js").Route} route @param {import("../types.js").Service} service */
export function definitionTab({ query }, service) {
  if (query.at) {
    return emptyState({
      icon: "history",
      title: "The history keeps no definitions",
      text: "They may hold passwords. Go back to now to read this one.",
    });
  }
  const role = "administrator";
  return html`<div class="toolbar">
      <div class="grow">${choice("Format", "format", FORMATS)}</div>
      ${action("Edit JSON", () => editJson(service), { role })}
      ${action("Edit", () => edit(service), { role, icon: "pencil" })}
    </div>
    ${loaded(read(`/services/${service.ID}`), (stored) => (query.format === "json" ? listing(withoutNulls(stored.Spec)) : asCompose(stored)))}`;
}
