// The buffered log lines, sorted by time. Nodes send their lines independently, and a resumed
// stream repeats some.

/** @typedef {import("./parse.js").Line} Line */
/**
 * `plain` is the text without colour codes. Only a search knows `node` and `context`.
 * @typedef {Line & {name: string, hue: number, plain: string, node?: string, context?: boolean}} Kept
 */

export const MAX_LINES = 5000;

export class Lines {
  /** @type {Kept[]} */ all = [];
  trimmed = false;
  /** For each task and stream: the newest timestamp, and the number of lines that have it. @type {Map<string, {time: string, count: number}>} */
  #newest = new Map();
  /** A copy of `#newest` from the last resume. `count` decreases as duplicates arrive. @type {Map<string, {time: string, count: number}>} */
  #repeated = new Map();
  #floor = "";

  /** @param {number} capacity */
  constructor(capacity) {
    this.capacity = capacity;
  }

  /** Begins a new stream. Returns the time from which it must send, or "" if no line has come. */
  resume() {
    this.#repeated = structuredClone(this.#newest);
    // Resume from the oldest line: node clocks differ, so a later time could skip lines.
    return this.all.find((line) => !line.warning)?.time ?? "";
  }

  /** @param {Kept} line */
  add(line) {
    if (line.warning) {
      // Each new stream warns again of a node that is still missing.
      const last = this.all.findLast((other) => other.warning && other.text === line.text);
      if (last) this.all.splice(this.all.indexOf(last), 1);
    } else if (!this.#isNew(line) || line.time < this.#floor) {
      return;
    }
    let at = this.all.length;
    while (at > 0 && (this.all[at - 1]?.time ?? "") > line.time) at--;
    this.all.splice(at, 0, line);
  }

  /** Drops the oldest lines beyond the limit. A warning explains what is missing, so it stays. */
  trim() {
    if (this.all.length <= this.capacity) return;
    const dropped = this.all.splice(0, this.all.length - this.capacity);
    this.#floor = this.all[0]?.time ?? "";
    const warnings = this.capacity < MAX_LINES ? dropped.filter((line) => line.warning) : [];
    this.all.unshift(...warnings);
    this.trimmed = true;
    for (const [output, { time }] of this.#newest)
      if (time < this.#floor) this.#newest.delete(output);
  }

  /** @param {Line} line */
  #isNew({ task, stream, time }) {
    const output = `${task} ${stream}`;
    const had = this.#repeated.get(output);
    if (had && (time < had.time || (time === had.time && had.count-- > 0))) return false;
    const newest = this.#newest.get(output);
    if (!newest || time > newest.time) this.#newest.set(output, { time, count: 1 });
    else if (time === newest.time) newest.count++;
    return true;
  }
}
