import { html } from "../lit.js";
import { redraw } from "../redraw.js";
import { button } from "./controls.js";
import { visible } from "./text.js";
import { toast } from "./toast.js";

let copied = "";

/** @param {string} line */
async function copy(line) {
  try {
    await navigator.clipboard.writeText(line);
  } catch {
    return toast("The browser does not allow copying. Select the text and copy it.", "warn");
  }
  copied = line;
  redraw();
  setTimeout(() => {
    copied = "";
    redraw();
  }, 2000);
}

/** @param {string} word */
export const quoted = (word) =>
  /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;

/** @param {string} line */
export function command(line) {
  const done = copied === line;
  return html`<div class="command">
    <code>${line.split("\n").map(visible).join("\n")}</code>
    ${button(done ? "Copied" : "Copy", () => copy(line), { icon: done ? "check" : "copy", iconOnly: true, quiet: true })}
  </div>`;
}
