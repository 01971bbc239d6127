// The short form of a service, as a spec and as the `docker` command that does the same.
import { quoted } from "../parts/command.js";
import { Invalid } from "../parts/form.js";

/** @typedef {import("../parts/form.js").Values} Values */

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

/** @param {string} typed */
function ports(typed = "") {
  if (!typed.trim()) return [];
  const [, published, target, Protocol = "tcp"] =
    /^(?:(\d+):)?(\d+)(?:\/(tcp|udp|sctp))?$/.exec(typed.trim()) ?? [];
  const inRange = (/** @type {string | undefined} */ port) =>
    Number(port) >= 1 && Number(port) <= 65535;
  if (!inRange(target) || (published && !inRange(published)))
    throw new Invalid("Port", "Write it as 8080:80 or 53:53/udp, with ports from 1 to 65535.");
  return [{ Protocol, TargetPort: Number(target), PublishedPort: Number(published ?? 0) }];
}

/** @param {string} typed */
function environment(typed = "") {
  const lines = typed.split("\n").map((line) => line.trimStart());
  const wrong = lines.findIndex((line) => line && !/^[^\s=]+=/.test(line));
  if (wrong >= 0) throw new Invalid("Environment", `Write line ${wrong + 1} as NAME=value.`);
  return lines.filter(Boolean);
}

/** @param {Values} values */
export function specOf({ Name = "", Image = "", Command, Replicas, Port, Network, Environment }) {
  if (!/^\d{1,15}$/.test(Replicas ?? ""))
    throw new Invalid("Replicas", "Replicas must be a whole number, 0 or more.");
  return {
    Name: Name.trim(),
    TaskTemplate: {
      ContainerSpec: { Image: Image.trim(), Args: words(Command), Env: environment(Environment) },
      Networks: Network ? [{ Target: Network }] : [],
    },
    Mode: { Replicated: { Replicas: Number(Replicas) } },
    EndpointSpec: { Ports: ports(Port) },
  };
}

/** Also of a form that is half filled in. @param {Values} values */
export function commandOf({
  Name,
  Image,
  Command = "",
  Replicas,
  Port,
  Network,
  Environment = "",
}) {
  const flags = Object.entries({
    name: Name || "NAME",
    replicas: Replicas,
    publish: Port,
    network: Network,
  })
    .map(([flag, value = ""]) => [flag, value.trim()])
    .concat(Environment.split("\n").map((line) => ["env", line.trimStart()]))
    .flatMap(([flag, value]) => (value ? [`--${flag}`, value] : []));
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
