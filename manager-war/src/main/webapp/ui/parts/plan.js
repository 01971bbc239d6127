// The dialog that previews a change. The plan updates as the user types. The button sends exactly
// the requests of the displayed plan, with the object versions that it was based on.
import { request } from "../api.js";
import { html, nothing } from "../lit.js";
import { refresh } from "../live.js";
import { redraw, redrawAndFocus } from "../redraw.js";
import { whyOff } from "../swarm.js";
import { notice } from "./controls.js";
import { closeDialog, confirmOrCancel, isOpen, openDialog } from "./dialog.js";
import { asCommand, forecast } from "./forecast.js";
import { errorSummary, field, refusalOf, requireFilled, valuesOf } from "./form.js";
import { skeleton } from "./states.js";
import { text } from "./text.js";
import { toast } from "./toast.js";

const TYPING_MS = 350;

/**
 * @typedef {{Method: string, Path: string, Body?: Record<string, unknown>}} Change
 * @typedef {import("./form.js").Values} Values
 * @typedef {{title: string, confirm: string, danger?: boolean, wide?: boolean, intro?: unknown,
 *   fields?: import("./form.js").Field[],
 *   fieldOf?: (message: string) => string | undefined, done?: (answer: unknown) => void,
 *   secret?: boolean, below?: (values: Values) => unknown}
 *   & ({requests: (values: Values) => Change[] | Promise<Change[]>}
 *     | {make: (signal: AbortSignal) => Promise<Made>})} Proposal
 */

/**
 * A plan, and the one request that carries it out. `plain` is its body for "Show as a command".
 * `consent` names the data at risk. The user must type it.
 * @typedef {{plan: import("../types.js").Plan, path: string, body: object, plain?: object,
 *   rows?: unknown, repeatable?: boolean, consent?: string}} Made
 */

/** Requests a plan. A single change uses its own route, because operators may not call `apply`. @param {Change[]} Requests @param {AbortSignal} signal @returns {Promise<Made>} */
async function planned(Requests, signal) {
  const plan = await request("POST", "/waggle/v1/plan", { Requests }, { signal });
  const { Versions } = plan;
  const [only] = Requests;
  const type = Requests.length === 1 && /^\/waggle\/v1\/(\w+)s\//.exec(only?.Path ?? "")?.[1];
  if (!only || !type)
    return { plan, path: "/waggle/v1/apply", plain: { Requests }, body: { Requests, Versions } };
  const Version = Versions.find(({ Type }) => Type === type)?.Version;
  return { plan, path: only.Path, plain: only.Body ?? {}, body: { ...only.Body, Version } };
}

class PlanDialog {
  /** @type {Made | undefined} */ made;
  /** @type {import("./form.js").Refused | undefined} */ refusal;
  /** Whether `made` matches the current input. */ current = false;
  /** Whether the user pressed Enter or the button. An error is then also shown at the top. */ submitted = false;
  changedMeanwhile = false;
  sending = false;
  planning = new AbortController();
  timer = 0;
  bare = true;

  /** @param {Proposal} proposal */
  constructor(proposal) {
    this.proposal = proposal;
    this.title = proposal.title;
    this.wide = proposal.wide;
    this.fields = proposal.fields ?? [];
    /** @type {Values} */
    this.values = Object.fromEntries(
      this.fields.map(({ name, value, options }) => [
        name,
        String(value ?? options?.[0]?.[0] ?? ""),
      ]),
    );
  }

  /** @param {boolean} submitted */
  async plan(submitted) {
    this.outdate();
    const { signal } = (this.planning = new AbortController());
    try {
      if (!submitted && this.fields.some(({ name, required }) => required && !this.values[name])) {
        return void Object.assign(this, { made: undefined, refusal: undefined });
      }
      requireFilled(this.fields, this.values);
      const { proposal } = this;
      const made = await ("make" in proposal
        ? proposal.make(signal)
        : planned(await proposal.requests(this.values), signal));
      if (signal.aborted) return;
      this.made = made;
      Object.assign(this, { current: true, refusal: undefined });
      if (submitted) redrawAndFocus(this.changedMeanwhile ? "#changed-meanwhile" : "#confirm");
    } catch (error) {
      if (!signal.aborted) this.refuse(error, submitted);
    } finally {
      if (!signal.aborted) this.planning.abort();
      redraw();
    }
  }

  closed() {
    this.outdate();
  }

  outdate() {
    clearTimeout(this.timer);
    this.planning.abort();
    this.current = false;
    redraw();
  }

  /** @param {any} error @param {boolean} submitted */
  refuse(error, submitted) {
    const refusal = refusalOf(error, this.fields, this.proposal.fieldOf);
    Object.assign(this, { refusal, submitted, changedMeanwhile: false });
    // If applying the change failed, keep its plan so that the user can retry.
    if (!this.current) this.made = undefined;
    if (submitted) redrawAndFocus("#error-summary");
    // A plan changes nothing, so it may be asked for again until a leader or a session is back.
    const retryable = [0, 401, 503].includes(error.status);
    if (retryable && !this.current)
      this.timer = setTimeout(() => isOpen(this) && this.plan(false), 2000);
  }

  /** @param {Event} event */
  typed(event) {
    this.values = valuesOf(/** @type {HTMLFormElement} */ (event.currentTarget));
    if (/** @type {HTMLInputElement} */ (event.target).name === "consent") return redraw();
    this.changedMeanwhile = false;
    this.outdate();
    this.timer = setTimeout(() => isOpen(this) && this.plan(false), TYPING_MS);
  }

  lacksConsent() {
    return !!this.made?.consent && this.values.consent?.trim() !== this.made.consent;
  }

  async confirm() {
    if (this.sending || whyOff()) return;
    if (!this.made || !this.current) return this.plan(true);
    const { plan, path, body, repeatable } = this.made;
    if (plan.Empty || this.lacksConsent()) return;
    this.sending = true;
    redraw();
    try {
      const answer = await request("POST", path, body);
      if (isOpen(this)) closeDialog();
      refresh();
      toast(`${this.title}: accepted`);
      this.proposal.done?.(answer);
    } catch (/** @type {any} */ error) {
      this.changedMeanwhile = error.status === 409 || error.message.includes("out of sequence");
      if (error.status === 0)
        error.message = repeatable
          ? "The manager did not answer. Try again: nothing is done twice."
          : "The manager did not answer. The change may have been made: check before you repeat it.";
      if (!isOpen(this)) toast(`${this.title}: ${error.message}`, "bad");
      else if (this.changedMeanwhile) await this.plan(true);
      else this.refuse(error, true);
    } finally {
      this.sending = false;
      redraw();
    }
  }

  /** Enter in a field shows the plan and goes to the button; it never confirms. @param {KeyboardEvent} event */
  entered(event) {
    if (event.key === "Enter" && event.repeat && !(event.target instanceof HTMLTextAreaElement))
      return event.preventDefault();
    if (event.key !== "Enter" || !(event.target instanceof HTMLInputElement)) return;
    event.preventDefault();
    if (this.current) redrawAndFocus("#confirm");
    else this.plan(true);
  }

  draw() {
    const { proposal, made, refusal, current } = this;
    const plan = made?.plan;
    const off = whyOff();
    const label =
      plan?.Action && plan.Action !== "Apply" && !plan.Empty ? plan.Action : proposal.confirm;
    const changed = html`<strong>Changed meanwhile.</strong> Somebody changed
      ${text(
        [...new Set(plan?.Versions.map(({ Name }) => Name))].slice(0, 3).join(" or ") || "this",
      )}
      after your plan was made. Nothing was overwritten. This is the new plan.`;
    return html`<form
      novalidate
      @input=${this.typed.bind(this)}
      @keydown=${this.entered.bind(this)}
      @submit=${(/** @type {Event} */ event) => event.preventDefault()}
    >
      <div class="dialog-body">
        ${errorSummary(this.submitted || !refusal?.field ? refusal : undefined)}
        ${off ? notice("warn", off) : nothing}
        ${this.changedMeanwhile && current ? html`<div id="changed-meanwhile" tabindex="-1" role="alert">${notice("warn", changed)}</div>` : nothing}
        ${proposal.intro ? html`<div class="muted">${proposal.intro}</div>` : nothing}
        ${this.fields.map((spec) => field(spec, refusal))}
        ${made?.consent ? field({ name: "consent", label: `This plan puts data at risk. To confirm, type ${made.consent}`, value: this.values.consent, mono: true }) : nothing}
        ${plan ? forecast(plan, current, made.rows) : this.planning.signal.aborted || refusal ? nothing : skeleton(3)}
        ${proposal.below?.(this.values)}
        ${made?.plain && !plan?.Empty ? asCommand(made.path, made.plain, proposal.secret) : nothing}
      </div>
      ${confirmOrCancel(label, {
        off: !!off || this.sending || !current || plan?.Empty || this.lacksConsent(),
        danger: proposal.danger || !!made?.consent || plan?.Destructive,
        // The second click of a double click could confirm a plan that came after the first.
        press: (event) => /** @type {MouseEvent} */ (event).detail < 2 && this.confirm(),
      })}
    </form>`;
  }
}

/** @param {Proposal} proposal */
export function planDialog(proposal) {
  const dialog = new PlanDialog(proposal);
  openDialog(dialog);
  dialog.plan(false);
}
