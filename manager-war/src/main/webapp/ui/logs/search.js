// Reads a range of time, with the lines of removed tasks. The nodes search, and a response ends. So
// a range that is still open is followed by asking again.
import { open, url } from "../api.js";
import { MAX_LINES } from "./lines.js";
import { originOf } from "./parse.js";
import { iso, unix } from "./range.js";
import { batches, LogReader, plainText } from "./reader.js";

/** One more than the page holds shows whether there are more. */
const TAIL = MAX_LINES + 1;
const POLL_MS = 2000;
/** Polls overlap by this much, because a node's clock may be behind the manager's. */
const OVERLAP_MS = 10_000;

export class LogSearch extends LogReader {
  /** They stay, because a later response does not bring the lines that were missing. @type {Set<string>} */
  warnings = new Set();
  /** The manager's time of the last complete response. */
  #asked = 0;

  /** @param {AbortSignal} signal */
  async read(signal) {
    const { kind, name, since, until, grep, matchCase, around, task, chosen } = this.wanted;
    const from = Math.max(0, this.#asked - OVERLAP_MS);
    const address = url(`/waggle/v1/${kind}/${encodeURIComponent(name)}/logs`, {
      since: unix(from > (Date.parse(since) || 0) ? iso(from) : since),
      until: unix(until),
      grep,
      ignoreCase: grep && !matchCase ? 1 : "",
      before: around,
      after: around,
      tail: TAIL,
      task,
      service: kind === "stacks" ? chosen : [],
    });
    const began = Date.now();
    const response = await open("GET", address, undefined, { signal });
    // The browser's clock may be wrong. Headers may wait for the first line.
    const asked =
      (Date.parse(response.headers.get("Date") ?? "") || Date.now()) - (Date.now() - began);
    this.error = undefined;
    this.#keep(await this.#newest(response));
    // Slow nodes spend at most a fifth of their time on polls.
    const pause = Math.max(POLL_MS, this.#asked && 4 * (Date.now() - began));
    this.#asked = asked;
    this.state = Date.parse(until) < asked ? "complete" : "open";
    return pause;
  }

  /** `tail` applies to each task, so far more lines may come than the page holds. @param {Response} response */
  async #newest(response) {
    const { kind, chosen } = this.wanted;
    /** @type {Map<string, ReturnType<typeof originOf>>} */
    const origins = new Map();
    const found = [];
    this.received = 0;
    for await (const lines of batches(response)) {
      for (const line of lines) {
        if (line.warning) {
          this.warnings.add(line.text);
          continue;
        }
        const origin = origins.get(line.details) ?? originOf(line);
        origins.set(line.details, origin);
        if (kind === "stacks" || !chosen.length || chosen.includes(origin.name))
          found.push({ line, origin });
      }
      if (found.length > 2 * TAIL) found.splice(0, found.length - TAIL);
      this.received += lines.length;
      if (!this.#asked) this.draw();
    }
    this.names.add([...origins.values()].map((origin) => this.#group(origin)));
    return found.slice(-TAIL);
  }

  /** @param {{line: import("./parse.js").Line, origin: ReturnType<typeof originOf>}[]} found */
  #keep(found) {
    this.lines.resume();
    for (const { line, origin } of found) {
      const hue = this.names.hue(this.#group(origin));
      this.lines.add({ ...line, ...origin, hue, plain: plainText(line) });
    }
    this.lines.trim();
  }

  /** What has a chip and a colour. @param {{service: string, name: string}} origin */
  #group({ service, name }) {
    return this.wanted.kind === "stacks" ? service : name;
  }
}
