// Converts parts of a spec to and from the text of form fields.
import { visible } from "../parts/text.js";

/**
 * `read` throws an error with advice for the user. `before` is the value that was shown.
 * @template T
 * @typedef {{show: (value?: T) => string, read: (typed: string, before?: T) => T | undefined}} Notation
 */
/** @typedef {{Name?: string, Protocol?: string, TargetPort?: number, PublishedPort?: number, PublishMode?: string}} Port */

/** @param {string} advice @returns {never} */
function refuse(advice) {
  throw new Error(advice);
}

/** Quotes a line as a JSON string if an input would alter or hide some of its characters. @param {string} line */
function escaped(line) {
  if (/^[^"]/.test(line) && line === visible(line).trim()) return line;
  const code = (/** @type {string} */ one) => one.charCodeAt(0).toString(16).padStart(4, "0");
  return JSON.stringify(line).replace(/[^ -~]/g, (one) =>
    visible(one) === one ? one : `\\u${code(one)}`,
  );
}

/** @param {string} line @returns {string} */
function unescaped(line) {
  try {
    return line.startsWith('"') ? JSON.parse(line) : line;
  } catch {
    return refuse('end it with ", and write \\" and \\\\ for " and \\ inside.');
  }
}

/**
 * The notation of a list, one entry per line. An unchanged line keeps its original entry.
 * @template T @param {(entry: T) => string} show @param {(line: string) => T} read
 * @param {(entry: T) => string} [nameOf] the key that must be unique for a new line
 * @returns {Notation<T[]>}
 */
const lines = (show, read, nameOf) => ({
  show: (entries = []) => entries.map((entry) => escaped(show(entry))).join("\n"),
  read(typed, before = []) {
    const shown = new Map(before.map((entry) => [escaped(show(entry)), entry]));
    const entries = typed.split(/\r?\n/).flatMap((indented, index) => {
      const line = indented.trimStart();
      try {
        return line ? [shown.get(line) ?? read(unescaped(line))] : [];
      } catch (/** @type {any} */ error) {
        return refuse(`Line ${index + 1}: ${error.message}`);
      }
    });
    const names = nameOf ? entries.map(nameOf) : [];
    const isNew = entries.map((entry) => !before.includes(entry));
    const twice = names.find(
      (name, i) => isNew[i] && names.indexOf(name) !== names.lastIndexOf(name),
    );
    return twice ? refuse(`${twice} is set twice. Remove one of the lines.`) : entries;
  },
});

/** @param {string} line @returns {[string, string]} */
function assignment(line) {
  const [, name = "", value = ""] =
    /^([^\s=]+)=(.*)$/s.exec(line) ?? refuse("write it as NAME=value.");
  return [name, value];
}

/** @type {Notation<string>} */
export const NAME = { show: (value = "") => value, read: (typed) => typed.trim() };

export const VARIABLES = lines(
  String,
  (line) => assignment(line).join("="),
  (entry) => entry.replace(/=.*/s, ""),
);

const PAIRS = lines(
  (/** @type {[string, string]} */ pair) => pair.join("="),
  assignment,
  ([name]) => name,
);

/** These labels tie a service to its stack, so they are kept and not shown. @param {[string, string]} label */
const isStackLabel = ([name]) => name.startsWith("com.docker.stack.");

/** @type {Notation<Record<string, string>>} */
export const LABELS = {
  show: (labels = {}) => PAIRS.show(Object.entries(labels).filter((label) => !isStackLabel(label))),
  read(typed, labels = {}) {
    const before = Object.entries(labels);
    return Object.fromEntries([
      ...before.filter(isStackLabel),
      ...(PAIRS.read(typed, before) ?? []),
    ]);
  },
};

export const CONSTRAINTS = lines(String, (line) =>
  /\S\s*[=!]=\s*\S/.test(line)
    ? line.trim()
    : refuse("write it as node.role==worker or node.labels.zone!=a."),
);

/** @param {Port} port */
const portLine = ({ Name, Protocol = "tcp", TargetPort = 0, PublishedPort, PublishMode }) =>
  (PublishedPort ? `${PublishedPort}:` : "") +
  TargetPort +
  (Protocol === "tcp" ? "" : `/${Protocol}`) +
  (PublishMode === "host" ? " host" : "") +
  (Name ? ` name=${Name}` : "");

/** @param {string} line @returns {Port} */
function portOf(line) {
  const [, published, target, Protocol = "tcp", PublishMode = "ingress", Name] =
    /^(?:(\d+):)?(\d+)(?:\/(tcp|udp|sctp))?(?:\s+(host))?(?:\s+name=(.+))?$/s.exec(line.trim()) ??
    [];
  if (![target, published ?? 1].map(Number).every((port) => port >= 1 && port <= 65535))
    refuse("write it as 8080:80 or 53:53/udp host name=dns, with ports from 1 to 65535.");
  return {
    ...(Name && { Name }),
    Protocol,
    TargetPort: Number(target),
    ...(published && { PublishedPort: Number(published) }),
    PublishMode,
  };
}

export const PORTS = lines(portLine, portOf);

/** Rounds and validates a resource amount. An empty field and 0 both mean "not set". @param {number} value @param {number} min @param {string} advice */
function amount(value, min, advice) {
  if (value === 0) return undefined;
  const whole = Math.round(value);
  return whole >= min && Number.isSafeInteger(whole) ? whole : refuse(advice);
}

/** @type {Notation<number>} */
export const CPUS = {
  show: (nanos) => (nanos ? String(Number(JSON.stringify(nanos)) / 1e9) : ""),
  read: (typed) =>
    amount(
      /^[\d.\s]*$/.test(typed) ? Number(typed) * 1e9 : NaN,
      1e6,
      "Write it as 0.5 or 2, at least 0.001.",
    ),
};

const UNITS = ["", "K", "M", "G", "T"];

/** @type {Notation<number>} */
export const MEMORY = {
  show(bytes) {
    if (!bytes) return "";
    const power = [4, 3, 2, 1].find((n) => Number.isSafeInteger(bytes) && bytes % 1024 ** n === 0);
    return power ? `${bytes / 1024 ** power}${UNITS[power]}` : JSON.stringify(bytes);
  },
  read(typed) {
    const [, count, unit = ""] =
      /^([\d.]+) ?(?:([KMGT])I?)?B?$/.exec(typed.trim().toUpperCase() || "0") ?? [];
    return amount(
      Number(count) * 1024 ** UNITS.indexOf(unit),
      4 << 20,
      "Write it as 512M or 1.5G, at least 4M.",
    );
  },
};

/** A spec has 64-bit integers, such as an unlimited ulimit. They must not be rounded. @param {string} json */
export function parseExactly(json) {
  const { rawJSON } = /** @type {{rawJSON?: (source: unknown) => unknown}} */ (JSON);
  return JSON.parse(json, (name, value, context = { source: "" }) =>
    Number.isInteger(value) && !Number.isSafeInteger(value)
      ? (rawJSON?.(context.source) ??
        refuse(`This browser would round ${name}. Use a newer one, or docker service update.`))
      : value,
  );
}
