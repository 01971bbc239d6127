// The sign-in dialog. It overlays the page, so that unsaved input is kept.
import { storedKey } from "../api.js";
import { html, nothing } from "../lit.js";
import { command } from "../parts/command.js";
import { button } from "../parts/controls.js";
import { field, valuesOf } from "../parts/form.js";
import { redraw } from "../redraw.js";
import { onLoopback, openLink, resume, session, signIn } from "../session.js";

/** Whether the user opened the dialog before the session expired. */
let early = false;

export function askForLink() {
  early = true;
  redraw();
}

function dismiss() {
  early = false;
  redraw();
}

/** @param {Event & {target: HTMLFormElement}} event */
async function submit(event) {
  event.preventDefault();
  await openLink(valuesOf(event.target).Link ?? "");
  if (!signIn.refusal) dismiss();
}

export function signInBox() {
  if (!signIn.needed && !early) {
    // Close the dialog first, because removing it would not restore the focus.
    /** @type {HTMLDialogElement | null} */ (document.querySelector("#sign-in"))?.close();
    return nothing;
  }
  const over = session() && signIn.needed && !signIn.refusal;
  const refusal = signIn.refusal ? { field: "Link", message: signIn.refusal } : undefined;
  // On loopback, another local user may have left code in this origin, so offer no pasting.
  const pastes = !onLoopback || signIn.unused;
  const linkField = html`<div aria-live="polite">
      ${field({ name: "Link", label: "Link", value: signIn.unused, mono: true }, refusal)}
    </div>
    <button class="button primary">Sign in</button>`;
  const reason = refusal ? html`<p class="field-error">${refusal.message}</p>` : nothing;
  return html`<dialog
    id="sign-in"
    class=${session() ? "" : "alone"}
    aria-labelledby="sign-in-title"
    @close=${dismiss}
  >
    <form class="dialog-body" novalidate @submit=${submit}>
      <img src="logo.svg" alt="" width="36" height="36" />
      <div>
        <h1 id="sign-in-title">${over ? "Your session is over" : "Sign in to Waggle"}</h1>
        <p class="muted">
          Run this on a manager. Then open the link that it
          prints${pastes ? ", or paste it here" : ""}.
        </p>
      </div>
      ${command("waggle console")}
      <p class="muted">In a clone of the repository, the command is bin/waggle.</p>
      ${pastes ? linkField : html`<div aria-live="polite">${reason}</div>`}
      ${storedKey() && (early || signIn.refusal) ? button("Keep this session", keepSession) : nothing}
    </form>
  </dialog>`;
}

/** Resumes the stored session. If it has ended, the dialog reopens. */
function keepSession() {
  dismiss();
  resume();
}
