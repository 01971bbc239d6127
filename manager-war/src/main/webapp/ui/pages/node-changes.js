// The dialogs for nodes: drain, activate, what-if and add.
import { asRefusal, request } from "../api.js";
import { html } from "../lit.js";
import { command } from "../parts/command.js";
import { openDialog } from "../parts/dialog.js";
import { asCommand, forecast } from "../parts/forecast.js";
import { errorSummary } from "../parts/form.js";
import { planDialog } from "../parts/plan.js";
import { skeleton } from "../parts/states.js";
import { redraw } from "../redraw.js";

/** @typedef {import("../types.js").Ref} Ref */

const WHAT_IF = "/waggle/v1/what-if";

/** @param {Ref} node @param {"drain" | "active"} Availability */
export function setAvailability({ ID, Name }, Availability) {
  const drain = Availability === "drain";
  const confirm = drain ? "Drain" : "Activate";
  planDialog({
    title: `${confirm} ${Name}`,
    confirm,
    intro: drain
      ? "A drained node stops its tasks and gets no new ones."
      : "An active node gets new tasks. Running tasks do not move to it.",
    requests: () => [
      { Method: "POST", Path: `/waggle/v1/nodes/${ID}/update`, Body: { Availability } },
    ],
  });
}

/** @param {string} title @param {import("../types.js").Body<typeof WHAT_IF>} question */
async function ask(title, question) {
  /** @type {unknown} */
  let answer = skeleton(4);
  const draw = () =>
    html`<p class="muted">The scheduler answers on a copy of the swarm. Nothing is changed.</p>
      ${answer} ${asCommand(WHAT_IF, question)}`;
  openDialog({ title, draw });
  answer = await request("POST", WHAT_IF, question).then(
    (plan) => forecast(plan, true),
    (error) => errorSummary(asRefusal(error)),
  );
  redraw();
}

/** @param {Ref} node */
export const whatIf = ({ ID, Name }) => ask(`What if ${Name} fails?`, { Lose: [ID] });

/** @param {Ref} node */
export const whatIfAnother = ({ ID, Name }) =>
  ask(`What if another node like ${Name} joins?`, { Add: [{ Like: ID, Count: 1 }] });

export function addNode() {
  openDialog({
    title: "Add a node",
    draw: () =>
      html`<ol class="steps">
        <li>
          <p>
            On a manager, print the join command. It holds the token, which the console never shows.
          </p>
          ${command("docker swarm join-token worker")}
          <p class="muted small">
            For another manager, write <code>manager</code> in place of <code>worker</code>.
          </p>
        </li>
        <li>
          <p>On the new machine, start Waggle.</p>
          ${command("waggle node")}
        </li>
        <li>
          <p>
            Run the join command there, with <code>DOCKER_HOST</code> set to Waggle's socket. The
            node then appears in this list.
          </p>
        </li>
      </ol>`,
  });
}
