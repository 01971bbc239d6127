// Parses Docker's log stream into lines. Memory is bounded, however long a line is.
import { lastDrawn } from "./terminal.js";

const MAX_CHARS = 2000;
/** Time and details come before the text, and a character may take three bytes. */
const KEPT_BYTES = 4096 + 3 * MAX_CHARS;
const HEADER_BYTES = 8;
const NEWLINE = 10;
const PREFIX = /^(\d{4}-\d\d-\d\dT[\d:.]{18}Z) (\S+) /;
const TASK = /(?:^|,)com\.docker\.swarm\.task\.id=(\w+)/;
const SEARCH_WARNING = "dev.waggle.warning=true";
/** On Docker's routes warnings come as a task's lines, because the docker CLI accepts no others. */
const WARNING = /^warning: (incomplete logs: .*|.* no node yet(?=: docker service ps says why$))/;

/**
 * `time` has nanoseconds and a fixed width, so it sorts as text. `stream` is 1 for stdout and 2 for
 * stderr. `cut` counts the bytes that are left out.
 * @typedef {{time: string, details: string, task: string, stream: number, text: string, cut: number,
 *   warning: boolean}} Line
 */

/** Reads the details of a line that a search has found. `context` marks a line around a match. @param {Line} line */
export function originOf({ details, task }) {
  const all = new URLSearchParams(details.replaceAll(",", "&"));
  const own = (/** @type {string} */ key) => all.get(`dev.waggle.${key}`) ?? "";
  const service = all.get("com.docker.swarm.service.name") ?? "";
  const [node, replica] = [own("node"), own("replica")];
  // The console names a global service's task after its node.
  const global = !own("job") && replica.length === 4 && task.startsWith(replica);
  return {
    service,
    node,
    name: `${service}.${global ? node : replica}`,
    context: !!own("context"),
  };
}

export class LogParser {
  #head = new Uint8Array(KEPT_BYTES);
  #length = 0;
  /** @type {number[]} */ #header = [];
  #stream = 1;
  #remaining = 0;
  #decoder = new TextDecoder();

  /** @param {boolean} framed false for a service with a TTY, whose stream has no frame headers */
  constructor(framed) {
    this.framed = framed;
  }

  /** @param {Uint8Array} bytes */
  take(bytes) {
    /** @type {Line[]} */
    const lines = [];
    for (let at = 0; at < bytes.length;) {
      if (this.framed && !this.#remaining) {
        this.#takeHeader(bytes[at++] ?? 0);
        continue;
      }
      const end = this.framed ? at + this.#remaining : bytes.indexOf(NEWLINE, at) + 1 || Infinity;
      const part = bytes.subarray(at, end);
      const room = KEPT_BYTES - this.#length;
      if (room > 0) this.#head.set(part.subarray(0, room), this.#length);
      this.#length += part.length;
      this.#remaining = Math.max(0, this.#remaining - part.length);
      at += part.length;
      const line = at === end && this.#line();
      if (line) lines.push(line);
    }
    return lines;
  }

  /** @param {number} byte */
  #takeHeader(byte) {
    if (this.#header.push(byte) < HEADER_BYTES) return;
    this.#stream = this.#header[0] ?? 1;
    this.#remaining = this.#header.slice(4).reduce((sum, part) => sum * 256 + part, 0);
    this.#header = [];
  }

  /** @returns {Line | undefined} */
  #line() {
    const unread = Math.max(0, this.#length - KEPT_BYTES);
    const all = this.#decoder.decode(this.#head.subarray(0, this.#length));
    this.#length = 0;
    const [prefix, time, details] = PREFIX.exec(all) ?? [];
    if (!prefix || !time || !details) return undefined;
    const task = TASK.exec(details)?.[1] ?? "";
    if (!task && details !== SEARCH_WARNING) return undefined;
    const written = all.slice(prefix.length).replace(/\r?\n$/, "");
    const isFound = details.includes("dev.waggle.replica=");
    // A search frames a terminal's lines too. Their line end tells them.
    const isTerminal = !this.framed || (isFound && all.endsWith("\r\n"));
    const whole = isTerminal ? lastDrawn(written) : written;
    const mayWarn = (this.#stream === 2 || !this.framed) && !isFound;
    const warning = task ? mayWarn && WARNING.exec(whole)?.[1] : whole;
    const text = (warning || whole).slice(0, MAX_CHARS).replace(/\p{Surrogate}$/u, "");
    const rest = warning ? "" : whole.slice(text.length);
    const cut = unread + (rest ? new TextEncoder().encode(rest).length : 0);
    return { time, details, task, stream: this.#stream, text, cut, warning: !!warning };
  }
}
