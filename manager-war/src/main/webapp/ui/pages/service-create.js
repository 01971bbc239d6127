// The administrator's short form for a new service. For all else it shows the `docker` command.
import { readView } from "../api.js";
import { html } from "../lit.js";
import { command } from "../parts/command.js";
import { action } from "../parts/controls.js";
import { planDialog } from "../parts/plan.js";
import { go } from "../router.js";
import { commandOf, fieldOf, fieldsOf, specOf } from "./service-form.js";

/** @param {string[]} networks @returns {import("../parts/form.js").Field[]} */
function fields(networks) {
  const shared = fieldsOf({});
  const options = [["", "None"], ...networks.map((name) => [name, name])];
  return [
    { name: "Name", label: "Name", required: true, placeholder: "web", width: "half" },
    ...shared.slice(0, 1).map((image) => ({ ...image, width: /** @type {const} */ ("half") })),
    { name: "Command", label: "Command", mono: true, width: "half" },
    {
      name: "Replicas",
      label: "Replicas",
      type: "number",
      min: 0,
      required: true,
      value: 1,
      width: "quarter",
    },
    { name: "Network", label: "Network", type: "select", options, width: "quarter" },
    ...shared.slice(1),
  ];
}

async function create() {
  // The form works without the network list, and the plan will show the manager's error.
  const { Rows } = await readView("networks", { limit: 500 }).catch(() => ({
    Rows: [],
  }));
  let name = "";
  planDialog({
    title: "Create service",
    confirm: "Create",
    wide: true,
    intro: "A name and an image are enough.",
    fields: fields(Rows.filter(({ Ingress }) => !Ingress).map(({ Name }) => Name)),
    fieldOf,
    requests: (values) => {
      const Body = specOf(values);
      name = Body.Name;
      return [{ Method: "POST", Path: "/services/create", Body }];
    },
    below: (values) =>
      html`<div class="field">
        <p class="muted small">
          For mounts, secrets or a private registry, add flags to this command:
        </p>
        ${command(commandOf(values))}
      </div>`,
    done: () => go(["services", name]),
  });
}

export const createService = () =>
  action("Create service", create, { role: "administrator", icon: "plus", primary: true });
