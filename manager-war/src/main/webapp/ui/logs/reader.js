// What the readers of a log share: each reads until it is closed, and retries after a failure.
import { asRefusal } from "../api.js";
import { visible } from "../parts/text.js";
import { signIn } from "../session.js";
import { pieces } from "./ansi.js";
import { Lines, MAX_LINES } from "./lines.js";
import { TaskNames } from "./names.js";
import { LogParser } from "./parse.js";

const DRAW_MS = 150;
const RETRY_MS = 1000;

/** @param {string} text */
export const readable = (text) => text.split("\t").map(visible).join("\t");

/** @param {{text: string}} line */
export const plainText = (line) =>
  readable(
    pieces(line.text)
      .map(({ text }) => text)
      .join(""),
  );

/** Yields the lines of a response as they arrive. @param {Response} response */
export async function* batches({ headers, body }) {
  const parser = new LogParser(!!headers.get("Content-Type")?.includes("multiplexed"));
  const reader = body?.getReader();
  for (let part; (part = await reader?.read()) && !part.done;) yield parser.take(part.value);
}

export class LogReader {
  /** @type {"opening" | "open" | "retrying" | "complete"} */ state = "opening";
  /** The manager's last error. The request is retried unless the status is 400, 403 or 404. @type {import("../api.js").Refusal | undefined} */
  error;
  lines = new Lines(MAX_LINES);
  /** How many lines a search has received in its present response. */
  received = 0;
  /** Set while the tab is hidden, or the manager does not answer. */
  #held = false;
  #closed = false;
  #stream = new AbortController();
  #drawing = 0;

  /** @param {import("./range.js").Wanted} wanted @param {() => void} changed @param {TaskNames} [names] from an earlier reader */
  constructor(wanted, changed, names = new TaskNames(wanted.id ?? "")) {
    this.wanted = wanted;
    this.changed = changed;
    this.names = names;
  }

  /** Suspends or resumes reading. The page decides, because a log stream has no heartbeat. @param {boolean} held */
  hold(held) {
    this.#held = held;
    if (held) this.#stream.abort();
  }

  close() {
    this.#closed = true;
    this.#stream.abort();
  }

  /**
   * Reads one response. Returns the milliseconds until the next is due, or 0 if it broke off.
   * @type {(signal: AbortSignal) => Promise<number>}
   */
  async read() {
    return 0;
  }

  async run() {
    while (!this.#closed && this.state !== "complete") {
      let pause = 0;
      try {
        if (!this.#held && !signIn.needed)
          pause = await this.read((this.#stream = new AbortController()).signal);
      } catch (thrown) {
        const refusal = asRefusal(thrown);
        this.error = refusal.status && refusal.status !== 401 ? refusal : undefined;
        if ([400, 403, 404].includes(refusal.status)) this.close();
      }
      this.#stream.abort();
      if (!pause) this.state = "retrying";
      this.draw();
      await new Promise((resolve) => setTimeout(resolve, pause || RETRY_MS));
    }
  }

  draw() {
    if (this.#drawing) return;
    this.#drawing = setTimeout(() => {
      this.#drawing = 0;
      this.changed();
    }, DRAW_MS);
  }
}
