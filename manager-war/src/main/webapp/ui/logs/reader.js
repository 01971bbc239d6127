// Reads one service's log until it is closed, and resumes where a stream broke off.
import { asRefusal, open, url } from "../api.js";
import { visible } from "../parts/text.js";
import { signIn } from "../session.js";
import { pieces } from "./ansi.js";
import { Lines, MOST_LINES } from "./lines.js";
import { TaskNames } from "./names.js";
import { LogParser } from "./parse.js";

const FIRST_LINES = 500;
/** Docker's `tail` counts for each task. Many tasks share so many lines. */
const SHARED_LINES = 50_000;
/** So long the lines from before are expected, of which only the newest are kept. */
const BACKLOG_MS = 1000;
const DRAW_MS = 150;
const RETRY_MS = 1000;

/** A tab stays a tab. @param {string} text */
export const readable = (text) => text.split("\t").map(visible).join("\t");

/** As Docker takes a time. @param {string} time as a line has it */
const unix = (time) => `${Date.parse(`${time.slice(0, 19)}Z`) / 1000}${time.slice(19, -1)}`;

/**
 * `tasks` are names, and none means all. `since` and `until` are in milliseconds since 1970, or 0.
 * @typedef {{service: string, tasks: string[], since: number, until: number}} Wanted
 */

export class LogReader {
  /** @type {"opening" | "open" | "retrying" | "complete" | "incomplete"} */ state = "opening";
  /** Why the manager refuses; it is asked again unless the request is wrong. @type {import("../api.js").Refusal | undefined} */
  error;
  /** Set while nobody looks, or the manager does not answer. */
  #held = false;
  #closed = false;
  #stream = new AbortController();
  #drawing = 0;

  /** @param {Wanted} wanted @param {() => void} changed @param {TaskNames} [names] from an earlier reader */
  constructor(wanted, changed, names = new TaskNames(wanted.service)) {
    this.wanted = wanted;
    this.changed = changed;
    this.names = names;
    this.lines = new Lines(wanted.since ? MOST_LINES : FIRST_LINES);
    this.#run();
  }

  /** A log has no heartbeat, so the page says when its connection is useless. @param {boolean} held */
  hold(held) {
    this.#held = held;
    if (held) this.#stream.abort();
  }

  close() {
    this.#closed = true;
    this.#stream.abort();
  }

  async #run() {
    while (!this.#closed) {
      try {
        if (!this.#held && !signIn.needed)
          await this.#read((this.#stream = new AbortController()).signal);
        if (this.state.endsWith("complete")) return this.#draw();
      } catch (thrown) {
        const refusal = asRefusal(thrown);
        this.error = refusal.status && refusal.status !== 401 ? refusal : undefined;
        if ([400, 403, 404].includes(refusal.status)) this.close();
      }
      this.#stream.abort();
      this.state = "retrying";
      this.#draw();
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }

  /** @param {AbortSignal} signal */
  async #read(signal) {
    if (!this.names.total) await this.names.load(signal);
    // The manager that serves the page answers from its own state: logs need no leader.
    const headers = { "X-Waggle-Read": "stale" };
    const response = await open("GET", this.#address(), undefined, { signal, headers });
    const parser = new LogParser(!!response.headers.get("Content-Type")?.includes("multiplexed"));
    const body = response.body?.getReader();
    this.error = undefined;
    setTimeout(() => {
      this.lines.most = MOST_LINES;
      if (!signal.aborted && !this.state.endsWith("complete")) this.state = "open";
      this.#draw();
    }, BACKLOG_MS);
    for (let read = 0, part; (part = await body?.read()) && !part.done;) {
      const lines = parser.take(part.value);
      await this.names.learn(
        lines.map(({ task }) => task),
        signal,
      );
      lines.forEach((line) => this.#take(line));
      this.lines.trim();
      this.#draw();
      // The API has no end for a service's log, so all that came later is read, too.
      if (this.wanted.until && (read += lines.length) > SHARED_LINES) {
        this.state = "incomplete";
        return this.close();
      }
    }
    if (this.wanted.until) this.state = "complete";
  }

  #address() {
    const { service, since, until } = this.wanted;
    const resumed = this.lines.resume();
    const share = Math.ceil(SHARED_LINES / Math.max(1, this.names.total));
    return url(`/services/${service}/logs`, {
      stdout: true,
      stderr: true,
      timestamps: true,
      details: true,
      follow: !until,
      since: resumed ? unix(resumed) : Math.floor(since / 1000) || undefined,
      tail: until ? "all" : resumed ? MOST_LINES : Math.min(this.lines.most, share),
    });
  }

  /** @param {import("./parse.js").Line} line */
  #take(line) {
    const { tasks, until } = this.wanted;
    const name = this.names.of(line.task);
    const unwanted =
      (tasks.length && !tasks.includes(name)) || (until && Date.parse(line.time) > until);
    if (unwanted && !line.warning) return;
    const plain = readable(
      pieces(line.text)
        .map(({ text }) => text)
        .join(""),
    );
    this.lines.add({ ...line, name, hue: this.names.hue(name), plain });
  }

  #draw() {
    if (this.#drawing) return;
    this.#drawing = setTimeout(() => {
      this.#drawing = 0;
      this.changed();
    }, DRAW_MS);
  }
}
