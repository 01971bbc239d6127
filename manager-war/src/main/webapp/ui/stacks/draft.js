// The editor's state for a stack, and its conversion to a deploy request.
import { decoded, encoded } from "../parts/files.js";

/** @typedef {import("../types.js").Answer<"GET", "/waggle/v1/stacks/{stack}/revisions/{revision}">} Stored */
/** @typedef {Stored["Kept"][number]} Input */
/** @typedef {import("../types.js").StackPlan["Notes"][number]} Note */

/**
 * A file or a variable. A file is sent as its `bytes` until it is edited; a binary one has no `text`.
 * @typedef {Input & {text?: string, bytes?: string, kept?: boolean, missing?: boolean}} Entry
 */

/** @type {Record<string, string>} */
const BOMS = { "\xff\xfe": "utf-16le", "\xfe\xff": "utf-16be" };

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

  /** @param {Partial<Stored>} [stored] nothing for a new stack @param {string} [text] used if it has no files */
  constructor(stored = {}, text = "") {
    this.stored = stored;
    const files = Object.entries(stored.Files ?? {}).map(([name, bytes]) => file(name, bytes));
    /** The files that are merged, in this order; if none, those with Compose's default names. */
    this.compose = files.length ? [...(stored.Compose ?? [])] : ["compose.yaml"];
    /** @type {Entry[]} */
    this.entries = [
      ...(files.length ? files : [file("compose.yaml", encoded(text))]),
      ...(stored.Kept ?? []).map((input) => ({ ...input, kept: true })),
    ];
    if (!stored.EnvFiles?.length) this.entry("file", ".env");
    this.shown = this.find("file", this.compose[0]) ?? this.entries[0];
    this.options = {
      Name: "",
      Message: "",
      Profiles: stored.Profiles?.join(", ") ?? "",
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

  /** @param {Entry} entry not the last file */
  remove(entry) {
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

  /** Whether the stored value is reused. Not if an env file sets the variable: it would be masked. @param {Entry} entry */
  keeps(entry) {
    const envFiles = this.stored.EnvFiles?.length ? this.stored.EnvFiles : [".env"];
    const lines = envFiles.map((name) => this.find("file", name)?.text).join("\n");
    const names = [...lines.matchAll(/^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*[=:]/gm)];
    const set = entry.Kind === "variable" && names.some(([, name]) => name === entry.Name);
    return !!entry.kept && !isGiven(entry) && !set;
  }

  request() {
    const { Message, Profiles, Dialect, Prune } = this.options;
    /** @param {Input["Kind"]} kind @param {(entry: Entry) => string} value */
    const given = (kind, value) =>
      Object.fromEntries(
        this.all(kind)
          .filter(isGiven)
          .map((entry) => [entry.Name, value(entry)]),
      );
    return {
      Compose: this.compose,
      EnvFiles: this.stored.EnvFiles?.filter((name) => this.find("file", name)),
      Directory: this.stored.Directory,
      Files: given("file", ({ bytes, text }) => bytes ?? encoded(text)),
      Variables: given("variable", ({ text = "" }) => text),
      Keep: this.entries
        .filter((entry) => this.keeps(entry))
        .map(({ Kind, Name }) => ({ Kind, Name })),
      Profiles: Profiles.split(/[\s,]+/).filter(Boolean),
      // If unset, the manager chooses. It remembers the dialect even of a removed stack.
      Dialect: Dialect || undefined,
      Prune: !!Prune,
      Message,
    };
  }
}
