// The editor's state for a stack, and its conversion to a deploy request.
import { decoded, encoded } from "../parts/files.js";

/** @typedef {import("../types.js").Answer<"GET", "/waggle/v1/stacks/{stack}/revisions/{revision}">} Stored */
/** @typedef {Stored["Kept"][number]} Input */
/** @typedef {import("../types.js").Answer<"GET", "/waggle/v1/stacks/{stack}/values">[number]["Key"]} Key */
/** @typedef {{Name: string, Verb: "set" | "unset", Value?: string}} Order */
/** @typedef {{Keys: Key[], EnvFiles: string[], Profiles: string[]}} Values the names of the stack's values, and its choices */
/** @typedef {import("../types.js").StackPlan["Notes"][number]} Note */

/**
 * A file or a variable. A file is sent as its `bytes` until it is edited; a binary one has no `text`.
 * @typedef {Input & {text?: string, bytes?: string, kept?: boolean, missing?: boolean}} Entry
 */

/** @type {Record<string, string>} */
const BOMS = { "\xff\xfe": "utf-16le", "\xfe\xff": "utf-16be" };

/** The editor has controls of its own for these variables. */
const CHOICES = ["COMPOSE_FILE", "COMPOSE_PROFILES"];

/** The file that `--only` adds. It is no choice. */
const ONLY = "<only>";

const DEFAULT_NAME = /^(docker-)?compose(\.override)?\.ya?ml$/;
const DEFAULT_PAIR = /^(docker-)?compose\.ya?ml(:(docker-)?compose\.override\.ya?ml)?$/;

/** Creates a file entry. Its text has no BOM and LF line ends, as in a textarea. @param {string} Name @param {string} bytes @returns {Entry} */
export function file(Name, bytes) {
  const text = decoded(bytes, BOMS[atob(bytes.slice(0, 4)).slice(0, 2)]);
  return { Kind: "file", Name, bytes, text: text?.replace(/^\ufeff/, "").replace(/\r\n?/g, "\n") };
}

/** Whether the entry's value is sent. An empty field of a `kept` entry means the stored value. @param {Entry} entry */
export const isGiven = ({ text, bytes, kept }) =>
  bytes !== undefined || (kept ? !!text : text !== undefined);

/** Where a line begins and ends; the last line if there are fewer. @param {string} text @param {number} line from 1 */
export function lineSpan(text, line) {
  const upTo = text.split("\n", Math.max(1, line)).join("\n");
  return { start: upTo.lastIndexOf("\n") + 1, end: upTo.length };
}

export class Draft {
  /** Whether there are unsaved changes. */ edited = false;
  /** @type {Note[]} */ notes = [];

  /** The kept entries that were removed. @type {Entry[]} */ removed = [];

  /**
   * @param {Partial<Stored>} [stored] nothing for a new stack
   * @param {string} [text] used if it has no files @param {Values} [values]
   */
  constructor(stored = {}, text = "", values = { Keys: [], EnvFiles: [], Profiles: [] }) {
    this.stored = stored;
    this.values = values;
    const files = Object.entries(stored.Files ?? {}).map(([name, bytes]) => file(name, bytes));
    /** The files that are merged, in this order; if none, those with Compose's default names. */
    this.compose = files.length ? [...(stored.Compose ?? [])] : ["compose.yaml"];
    /** @type {Entry[]} */
    this.entries = [
      ...(files.length ? files : [file("compose.yaml", encoded(text))]),
      ...(stored.Kept ?? [])
        .filter(({ Name }) => !CHOICES.includes(Name))
        .map((input) => ({ ...input, kept: true })),
    ];
    if (!values.EnvFiles.length) this.entry("file", ".env");
    this.shown = this.find("file", this.compose[0]) ?? this.entries[0];
    this.options = {
      Name: "",
      Message: "",
      Profiles: values.Profiles.join(", "),
      Dialect: stored.Dialect,
      Prune: "",
    };
  }

  /** @param {Input["Kind"]} kind @param {string} name */
  find(kind, name) {
    return this.entries.find(({ Kind, Name }) => Kind === kind && Name === name);
  }

  /** Returns the entry, adding it if it is absent. @param {Input["Kind"]} Kind @param {string} Name */
  entry(Kind, Name) {
    return this.find(Kind, Name) ?? this.entries[this.entries.push({ Kind, Name }) - 1];
  }

  /** @param {Entry} entry @param {Pick<Entry, "text" | "bytes">} value */
  set(entry, { text, bytes }) {
    Object.assign(entry, { text, bytes });
    this.edited = true;
  }

  /** The names that the stack has stored of an env file. @param {Entry} entry */
  lines(entry) {
    return this.values.Keys.filter(
      ({ File, Name }) => entry.Kind === "file" && File === entry.Name && Name,
    ).map(({ Name }) => Name);
  }

  /** @param {Entry} entry not the last file, and none with stored lines */
  remove(entry) {
    if (this.valueName(entry)) this.removed.push(entry);
    this.entries = this.entries.filter((other) => other !== entry);
    if (entry.Kind === "file") this.merge(entry.Name, false);
    if (this.shown === entry) this.shown = this.all("file")[0];
    this.edited = true;
  }

  /** @param {Input["Kind"]} kind */
  all(kind) {
    return this.entries.filter(({ Kind }) => Kind === kind);
  }

  /** @param {string} name @param {boolean} merged */
  merge(name, merged) {
    this.compose = [...this.compose.filter((other) => other !== name), ...(merged ? [name] : [])];
  }

  /** Adds uploaded files. Browsers omit the directory, so a name also matches a unique path's end. @param {Entry[]} files */
  upload(files) {
    const entries = files.map((one) => {
      const below = this.all("file").filter(({ Name }) => Name.endsWith(`/${one.Name}`));
      const known = this.find("file", one.Name) ?? (below.length === 1 ? below[0] : undefined);
      const entry = known ?? this.entry("file", one.Name);
      this.set(entry, one);
      if (!known && /compose\.override\.ya?ml$/.test(one.Name)) this.merge(one.Name, true);
      return entry;
    });
    const first = this.find("file", this.compose[0]);
    const projects = entries.filter(
      ({ Name, text = "" }) => !this.compose.includes(Name) && /^(services|include):/m.test(text),
    );
    const main = projects.find(({ Name }) => /compose\.ya?ml$/.test(Name)) ?? projects[0];
    if (main && first?.text === "") {
      this.remove(first);
      this.compose.unshift(main.Name);
    }
    this.shown = entries.find(({ Name }) => Name === this.compose[0]) ?? entries[0] ?? this.shown;
  }

  /** Records the manager's notes on the files, and the inputs that it reports as missing. @param {Note[]} notes @param {Input[]} [missing] */
  answered(notes, missing = []) {
    this.notes = notes;
    // Drop the unfilled entries of the last response. Those still missing are added again.
    this.entries = this.entries.filter(
      (entry) => !entry.missing || isGiven(entry) || entry === this.shown,
    );
    for (const entry of this.entries) entry.missing = false;
    for (const { Kind, Name } of missing)
      Object.assign(this.entry(Kind, Name), { missing: true, kept: false });
  }

  /** The name of a new stack: as typed, or else the file's own, unless that needs a variable. */
  name() {
    const text = this.find("file", this.compose[0])?.text ?? "";
    const own = /^name:[ \t]+(["']?)([\w.-]+)\1[ \t]*(#.*)?$/m.exec(text)?.[2];
    return this.options.Name.trim() || (own ?? "");
  }

  /** What an order calls a variable or a secret's file, if the stack has stored it. @param {Input} entry */
  valueName({ Kind, Name }) {
    const { Keys, EnvFiles } = this.values;
    if (Kind === "file")
      return Keys.some((key) => key.File === Name && !key.Name) ? `./${Name}` : undefined;
    // The plain name would also mean the lines of services' env files.
    const files = Keys.filter((key) => key.Name === Name).map(({ File }) => File);
    const own = (EnvFiles.length ? EnvFiles : [".env"]).findLast((one) => files.includes(one));
    return own ? `${own}:${Name}` : files.length ? Name : undefined;
  }

  /** What is typed or removed is meant, so it is never refused as an old copy, as an upload may be. @returns {Order[]} */
  orders() {
    /** @type {(Name: string, text?: string) => Order} */
    const set = (Name, text) => ({ Name, Verb: "set", Value: encoded(text) });
    const given = this.entries.filter(isGiven);
    const unset = this.removed
      .filter((old) => !given.some(({ Kind, Name }) => Kind === old.Kind && Name === old.Name))
      .map((old) => this.valueName(old) ?? old.Name);
    const profiles = this.options.Profiles.match(/[^\s,]+/g)?.join() ?? "";
    return [
      ...[...new Set(unset)].map((Name) => /** @type {Order} */ ({ Name, Verb: "unset" })),
      ...given
        .filter((one) => one.Kind === "variable" || (this.valueName(one) && !one.bytes))
        .map((one) => set(this.valueName(one) ?? one.Name, one.text)),
      ...(profiles === this.values.Profiles.join() ? [] : [set("COMPOSE_PROFILES", profiles)]),
    ];
  }

  /** Names the files only if the manager would take others: they become the stack's choice. @param {string[]} chosen */
  choice(chosen) {
    const merged = this.compose.filter((name) => name !== ONLY);
    const isImplied = chosen.length
      ? merged.join(":") === chosen.join(":")
      : DEFAULT_PAIR.test(merged.join(":")) &&
        this.all("file").every(({ Name }) => merged.includes(Name) || !DEFAULT_NAME.test(Name));
    return this.compose.filter((name) => !isImplied || name === ONLY);
  }

  /** @param {string[]} [chosen] the Compose files that the stack has chosen */
  request(chosen = []) {
    const { Message, Dialect, Prune } = this.options;
    const files = this.all("file");
    const orders = this.orders();
    return {
      Compose: this.choice(chosen),
      Directory: this.stored.Directory,
      Files: Object.fromEntries(
        files.filter(isGiven).map(({ Name, bytes, text }) => [Name, bytes ?? encoded(text)]),
      ),
      Keep: files
        .filter((entry) => entry.kept && !isGiven(entry))
        .map(({ Kind, Name }) => ({ Kind, Name })),
      Set: orders.length ? orders : undefined,
      // If unset, the manager chooses. It remembers the dialect even of a removed stack.
      Dialect: Dialect || undefined,
      Prune: Prune === "yes",
      NoPrune: Prune === "no" || undefined,
      Message,
    };
  }
}
