// The lines that a page keeps, in the order of their times. Nodes send theirs independently, and a
// stream that is resumed repeats some.

/** @typedef {import("./parse.js").Line} Line */
/** `plain` is what a person reads. @typedef {Line & {name: string, hue: number, plain: string}} Kept */

export const MOST_LINES = 5000;

export class Lines {
  /** @type {Kept[]} */ all = [];
  /** Whether lines were dropped to make room. */
  trimmed = false;
  /** The time of each output's newest line, and how many had it. @type {Map<string, {time: string, count: number}>} */
  #newest = new Map();
  /** The same when the stream was resumed; `count` runs down as they come again. @type {Map<string, {time: string, count: number}>} */
  #repeated = new Map();
  #floor = "";

  /** @param {number} most */
  constructor(most) {
    this.most = most;
  }

  /** Begins a new stream. Returns the time from which it must send, or "" if no line has come. */
  resume() {
    this.#repeated = structuredClone(this.#newest);
    // Each node has its own clock, so no later time is safe for all tasks.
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
    if (this.all.length <= this.most) return;
    const dropped = this.all.splice(0, this.all.length - this.most);
    this.#floor = this.all[0]?.time ?? "";
    const warnings = this.most < MOST_LINES ? dropped.filter((line) => line.warning) : [];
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
