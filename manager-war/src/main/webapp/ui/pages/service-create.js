// The administrator's short form for a new service. For all else it shows the `docker` command.
import { readView } from "../api.js";
import { html } from "../lit.js";
import { command } from "../parts/command.js";
import { action } from "../parts/controls.js";
import { planDialog } from "../parts/plan.js";
import { go } from "../router.js";
import { commandOf, specOf } from "./service-form.js";

/** Docker's messages begin with no field. The first that fits counts: later words may be a user's. @type {[RegExp, string][]} */
const FIELDS = [
  [/^name /, "Name"],
  [/^(ContainerSpec: .*(image|repository)|invalid reference)/, "Image"],
  [/^expanding env/, "Environment"],
  [/^number of replicas/i, "Replicas"],
  [/\bport\b/i, "Port"],
  [/\bnetwork\b/i, "Network"],
];

/** @param {string[]} networks @returns {import("../parts/form.js").Field[]} */
const fields = (networks) => [
  { name: "Name", label: "Name", required: true, placeholder: "web" },
  { name: "Image", label: "Image", required: true, mono: true, placeholder: "nginx:1.27" },
  { name: "Command", label: "Command (optional)", mono: true },
  { name: "Replicas", label: "Replicas", type: "number", min: 0, required: true, value: 1 },
  { name: "Port", label: "Published port (optional)", mono: true, placeholder: "8080:80" },
  {
    name: "Network",
    label: "Network",
    type: "select",
    options: [["", "None"], ...networks.map((name) => [name, name])],
  },
  {
    name: "Environment",
    label: "Environment (optional)",
    type: "textarea",
    rows: 2,
    mono: true,
    placeholder: "NAME=value, one a line",
  },
];

async function create() {
  // Without the list the form is still of use, and the plan says why the manager is silent.
  const { Rows } = await readView("networks", { limit: 500 }).catch(() => ({
    Rows: [],
  }));
  let name = "";
  planDialog({
    title: "Create service",
    confirm: "Create",
    wide: true,
    fields: fields(Rows.filter(({ Ingress }) => !Ingress).map(({ Name }) => Name)),
    fieldOf: (message) => FIELDS.find(([about]) => about.test(message))?.[1],
    requests: (values) => {
      const Body = specOf(values);
      name = Body.Name;
      return [{ Method: "POST", Path: "/services/create", Body }];
    },
    below: (values) =>
      html`<div class="field">
        <p class="muted small">
          For mounts, secrets, limits or a private registry, add flags to this command:
        </p>
        ${command(commandOf(values))}
      </div>`,
    done: () => go(["services", name]),
  });
}

export const createService = () =>
  action("Create service", create, { role: "administrator", icon: "plus", primary: true });
