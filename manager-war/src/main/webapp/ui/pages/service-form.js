// The form of a service: its fields, the spec that they make, and the `docker` command for it.
import { quoted } from "../parts/command.js";
import { Invalid } from "../parts/form.js";
import { merge } from "./merge.js";
import { CONSTRAINTS, CPUS, LABELS, MEMORY, NAME, PORTS, VARIABLES } from "./spec-text.js";

/** @typedef {import("../parts/form.js").Values} Values */
/** @typedef {import("../parts/form.js").Field} Field */
/** @typedef {Record<string, any>} Spec */
/** A field, its place in the spec and docker's flag. @typedef {Field & {path: string, flag?: string, notation: import("./spec-text.js").Notation<any>}} Part */

/** @param {string} name @param {string} label @param {string} path @param {string} flag @returns {Part} */
const resource = (name, label, path, flag) => ({
  name,
  label,
  flag,
  path: `TaskTemplate.Resources.${path}`,
  notation: path.endsWith("CPUs") ? CPUS : MEMORY,
  placeholder: "none",
  width: "quarter",
});

/** @type {Part[]} */
const PARTS = [
  {
    name: "Image",
    label: "Image",
    path: "TaskTemplate.ContainerSpec.Image",
    notation: NAME,
    required: true,
    placeholder: "nginx:1.27",
  },
  {
    name: "Environment",
    label: "Environment",
    path: "TaskTemplate.ContainerSpec.Env",
    flag: "env",
    notation: VARIABLES,
    type: "textarea",
    width: "half",
    hint: 'One a line: NAME=value or "NAME=two\\nlines"',
  },
  {
    name: "Labels",
    label: "Labels",
    path: "Labels",
    flag: "label",
    notation: LABELS,
    type: "textarea",
    width: "half",
    hint: "One a line: name=value",
  },
  resource("CpuReservation", "CPUs reserved", "Reservations.NanoCPUs", "reserve-cpu"),
  resource("CpuLimit", "CPU limit", "Limits.NanoCPUs", "limit-cpu"),
  resource("MemoryReservation", "Memory reserved", "Reservations.MemoryBytes", "reserve-memory"),
  resource("MemoryLimit", "Memory limit", "Limits.MemoryBytes", "limit-memory"),
  {
    name: "Ports",
    label: "Published ports",
    path: "EndpointSpec.Ports",
    flag: "publish",
    notation: PORTS,
    type: "textarea",
    width: "half",
    hint: "One a line: 8080:80 or 53:53/udp host",
  },
  {
    name: "Constraints",
    label: "Constraints",
    path: "TaskTemplate.Placement.Constraints",
    flag: "constraint",
    notation: CONSTRAINTS,
    type: "textarea",
    width: "half",
    hint: "One a line: node.labels.zone==a",
  },
];

/** Maps Docker's errors to fields. The first match wins, since later words may be user input. @type {[RegExp, string][]} */
const MESSAGES = [
  [/^name /, "Name"],
  [/^(ContainerSpec: .*(image|repository)|invalid reference)/, "Image"],
  [/^expanding env/, "Environment"],
  [/^invalid label/, "Labels"],
  [/^memory swap/, "MemoryLimit"],
  [/^(constraint |key '|value ')/, "Constraints"],
  [/^number of replicas/i, "Replicas"],
  [/^(EndpointSpec|port )|ingress network/, "Ports"],
  [/\bnetwork\b/i, "Network"],
];

/** @param {string} message a manager's refusal */
export const fieldOf = (message) => MESSAGES.find(([about]) => about.test(message))?.[1];

/** @param {Spec} spec @param {string} path @returns {any} */
const at = (spec, path) =>
  path.split(".").reduce((parent, name) => parent?.[name] ?? undefined, spec);

/** @param {any} parent @param {string[]} path @param {unknown} value @returns {any} */
const withValue = (parent, [name, ...rest], value) =>
  name ? { ...parent, [name]: withValue(parent?.[name], rest, value) } : value;

/** The shared fields, filled in. The image is the first. @param {Spec} spec @returns {Field[]} */
export function fieldsOf(spec) {
  return PARTS.map((part) => {
    const value = part.notation.show(at(spec, part.path));
    const rows = Math.min(8, value.split("\n").length + 1);
    const pinned = part.name === "Image" && value.includes("@");
    const hint = pinned
      ? "The digest decides what runs. For another tag, remove it from @ on."
      : part.hint;
    return { ...part, value, rows, hint, mono: true };
  });
}

/**
 * Applies to `newest` only the fields that the user changed in the form built from `base`.
 * @param {Spec} base @param {Values} values @param {Spec} newest @returns {Spec}
 */
export function edited(base, values, newest = base) {
  const next = PARTS.reduce((spec, { name, label, path, notation }) => {
    const before = at(base, path);
    const shown = notation.show(before);
    const typed = values[name] ?? shown;
    if (typed === shown) return spec;
    try {
      const after = notation.read(typed, before);
      // An empty line must not add an empty object: that would replace the tasks.
      if (!before && !notation.show(after) && !Object.keys(after ?? {}).length) return spec;
      const steps = path.split(".");
      const called = Array.isArray(after) ? steps.at(-1) : `"${label}"`;
      return withValue(spec, steps, merge(before, after, at(newest, path), called));
    } catch (/** @type {any} */ error) {
      throw new Invalid(name, error.message);
    }
  }, newest);
  // `docker stack deploy` compares the file's image with this label, so update it too.
  const label = "com.docker.stack.image";
  const image = next.TaskTemplate?.ContainerSpec?.Image;
  return next.Labels?.[label] && image !== newest.TaskTemplate?.ContainerSpec?.Image
    ? withValue(next, ["Labels", label], image)
    : next;
}

/** A word as a shell reads it: quotes and backslashes count, nothing is expanded. */
const WORD = /(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^\s'"\\])+/g;
const QUOTING = /'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)/g;

/** @param {string} line */
export function words(line = "") {
  if (line.replace(WORD, "").trim())
    throw new Invalid("Command", "The command has a quote that is not closed, or ends with \\.");
  return (line.match(WORD) ?? []).map((word) =>
    word.replace(
      QUOTING,
      (_, single, double, escaped) => single ?? escaped ?? double.replace(/\\(["\\$`])/g, "$1"),
    ),
  );
}

/** @param {Values} values */
export function specOf(values) {
  const { Name = "", Command, Replicas, Network } = values;
  if (!/^\d{1,15}$/.test(Replicas ?? ""))
    throw new Invalid("Replicas", "Replicas must be a whole number, 0 or more.");
  const spec = {
    Name: Name.trim(),
    TaskTemplate: {
      ContainerSpec: { Args: words(Command) },
      Networks: Network ? [{ Target: Network }] : [],
    },
    Mode: { Replicated: { Replicas: Number(Replicas) } },
  };
  return edited(spec, values);
}

/** Formats a port for --publish, which has no syntax for a port's name. @param {import("./spec-text.js").Port} port */
function published(port) {
  if (port.PublishMode !== "host") return PORTS.show([{ ...port, Name: "" }]);
  const outside = port.PublishedPort ? `published=${port.PublishedPort},` : "";
  return `${outside}target=${port.TargetPort},protocol=${port.Protocol},mode=host`;
}

/** The values of a field's flag. Wrong input stays as it was typed. @param {Part} part @returns {string[]} */
function flagValues({ notation }, typed = "") {
  try {
    const value = notation.read(typed);
    if (notation === PORTS) return value.map(published);
    if (notation === LABELS) return Object.entries(value).map((label) => label.join("="));
    return Array.isArray(value) ? value : [notation.show(value)];
  } catch {
    return typed.split("\n");
  }
}

/** Returns the equivalent `docker service create` command, even for an incomplete form. @param {Values} values */
export function commandOf(values) {
  const { Name, Image, Command = "", Replicas, Network } = values;
  const flags = [
    ...Object.entries({ name: Name?.trim() || "NAME", replicas: Replicas, network: Network }),
    ...PARTS.flatMap((part) => flagValues(part, values[part.name]).map((one) => [part.flag, one])),
  ].flatMap(([flag, value]) => (flag && value ? [`--${flag}`, value] : []));
  let command;
  try {
    command = words(Command);
  } catch {
    command = [Command];
  }
  return ["docker", "service", "create", ...flags, Image?.trim() || "IMAGE", ...command]
    .map(quoted)
    .join(" ");
}
