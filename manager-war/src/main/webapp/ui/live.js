// What a drawing asks for is kept up to date; what the next drawing does not ask for is closed.
// A browser has six connections to a server for all its tabs, so a tab has one stream and polls
// the rest, and a hidden tab has none.
import { asRefusal, request, sessionEvents, url } from "./api.js";
import { redraw } from "./redraw.js";
import { route } from "./router.js";
import { signIn } from "./session.js";
import { follow } from "./stream.js";

const RETRY_MS = 1000;
/** So long a broken stream may take to come back before the page says so. */
const RECONNECT_MS = 2000;
const HIDDEN_MS = 10_000;

/**
 * The newest answer, or why there is none. While `earlier` is set, `data` is still the answer to
 * the previous filter or page, so that a list does not blink.
 * @template T
 * @typedef {{data?: T, error?: import("./api.js").Refusal, earlier?: boolean, takenAt?: number}} Source
 */
/** @typedef {import("./router.js").Query} Query */

/** `lostAt` is when the manager stopped answering; `frame` is what it last said of the swarm. */
export const connection = {
  paused: false,
  lostAt: "",
  /** When this tab last changed something. */
  changedAt: 0,
  /** @type {import("./types.js").Frame | undefined} */
  frame: undefined,
};

/** Every view has a frame, and no other answer has. @param {unknown} answer */
const frameOf = (answer) =>
  /** @type {import("./types.js").View<"frame"> | undefined} */ (answer)?.Frame;

class Feed {
  /** @type {unknown} */ data;
  /** @type {unknown} What came during a pause. */ held;
  /** @type {Source<unknown>["error"]} */ error;
  earlier = false;
  takenAt = 0;
  failures = 0;
  overdue = 0;
  running = new AbortController();
  wake = () => {};

  /** @param {string} address @param {string} family @param {number | "stream"} every */
  constructor(address, family, every) {
    this.address = address;
    this.family = family;
    this.every = every;
  }

  async run() {
    this.running.abort();
    const { signal } = (this.running = new AbortController());
    while (!signal.aborted && !signIn.needed) {
      let wait = Number(this.every);
      // Polling goes on when the tab is shown.
      if (wait && document.hidden) return this.running.abort();
      try {
        if (this.every === "stream")
          await follow(this.address, signal, (answer) => this.take(answer));
        const headers = connection.frame?.Leaderless && { "X-Waggle-Read": "stale" };
        const answer = await request("GET", this.address, undefined, { signal, headers });
        this.takenAt = Date.now();
        this.take(answer);
      } catch (error) {
        if (signal.aborted) return;
        const refusal = asRefusal(error);
        wait = this.fail(refusal);
        // A frozen manager accepts the next connection, too, and then says nothing.
        if (this.every === "stream" && !refusal.status && this.failures === 1)
          this.overdue = setTimeout(() => signal.aborted || this.fail(refusal), RECONNECT_MS);
      }
      await new Promise((resolve) => {
        this.wake = () => resolve(0);
        if (wait) setTimeout(resolve, wait);
      });
    }
  }

  /** @param {unknown} answer */
  take(answer) {
    this.failures = 0;
    clearTimeout(this.overdue);
    if (this.every === "stream") {
      Object.assign(connection, { lostAt: "", frame: frameOf(answer) });
      for (const feed of feeds.values()) if (feed.address.includes("/view/")) feed.wake();
    }
    if (connection.paused && this.data && !this.earlier) this.held = answer;
    else Object.assign(this, { data: answer, held: undefined, error: undefined, earlier: false });
    redraw();
  }

  /**
   * What is on the page stays there, unless the manager says that it is wrong.
   * @param {import("./api.js").Refusal} refusal
   * @returns {number} when to ask again; 0 for never
   */
  fail(refusal) {
    clearTimeout(this.overdue);
    const passing = refusal.status === 0 || refusal.status >= 500;
    // A stream is also cut when its session ends: only the second failure is an outage.
    if (refusal.status === 401 || (passing && ++this.failures === 1)) return RETRY_MS / 5;
    if (this.every === "stream")
      connection.lostAt = passing ? connection.lostAt || new Date().toISOString() : "";
    if (!passing || !this.data || this.earlier)
      Object.assign(this, { data: undefined, error: refusal });
    redraw();
    return passing || this.every ? RETRY_MS : 0;
  }
}

/** @type {Map<string, Feed>} */
let feeds = new Map();
/** @type {Map<string, Feed>} */
let asked = new Map();

const streaming = () => [...asked.values()].find((feed) => feed.every === "stream" && !feed.error);

/**
 * Calls with one address share a feed. A new address inherits the answer of the feed that had the
 * same page, path and position among the calls in the last drawing.
 * @template T @param {string} path @param {Query} query @param {number | "stream"} every
 */
function ask(path, query, every) {
  const address = url(path, query);
  const key = `${every} ${address}`;
  let feed = asked.get(key) ?? feeds.get(key);
  if (!feed) {
    const family = `${route().page}/${route().id} ${path} ${every} ${asked.size}`;
    const { data, takenAt = 0 } = [...feeds.values()].find((old) => old.family === family) ?? {};
    feed = Object.assign(new Feed(address, family, every), { data, takenAt, earlier: !!data });
    feed.run();
  }
  asked.set(key, feed);
  return /** @type {Source<T>} */ (feed);
}

/**
 * A view of the managers, now or at the time in the address.
 * @template {string} N @param {N} name @param {Query} [query]
 * @returns {Source<import("./types.js").View<N>>}
 */
export function view(name, query = {}) {
  const { at } = route().query;
  if (at) return ask(`/waggle/v1/past/${name}`, { ...query, at }, 0);
  const first = ![...asked.values()].some((feed) => feed.every === "stream");
  return ask(`/waggle/v1/view/${name}`, query, first ? "stream" : 2000);
}

/**
 * Any other GET, polled; with `everyMs` 0 it is read once.
 * @template {string} P @param {P} path @param {Query} [query]
 * @returns {Source<import("./types.js").Answer<"GET", P>>}
 */
export function read(path, query = {}, { everyMs = 2000 } = {}) {
  return ask(path, query, everyMs);
}

/** Ends the page's part of a drawing. Each view tells of the swarm; a page without one needs this. */
export function followSwarm() {
  if (!streaming()) ask("/waggle/v1/view/frame", {}, "stream");
}

/** The swarm as the page's own answer has it, which in the past or in a pause is not the newest. */
export function shownFrame() {
  return [...asked.values()].map((feed) => frameOf(feed.data)).find(Boolean) ?? connection.frame;
}

/** Ends a drawing. */
export function closeUnasked() {
  for (const [key, feed] of feeds) if (!asked.has(key)) feed.running.abort();
  feeds = asked;
  asked = new Map();
}

/** Polls now, for after a change. */
export function refresh() {
  connection.changedAt = Date.now();
  for (const feed of feeds.values()) feed.wake();
}

/** @param {boolean} paused */
export function pause(paused) {
  connection.paused = paused;
  for (const feed of feeds.values()) if (!paused && feed.held) feed.take(feed.held);
  redraw();
}

const restart = () => feeds.forEach((feed) => feed.run());
sessionEvents.addEventListener("begun", restart);

let hiding = 0;
document.addEventListener("visibilitychange", () => {
  clearTimeout(hiding);
  if (document.hidden)
    hiding = setTimeout(() => feeds.forEach((feed) => feed.running.abort()), HIDDEN_MS);
  else for (const feed of feeds.values()) if (feed.running.signal.aborted) feed.run();
});
// A page that the browser keeps for "back" is frozen: no timer would give its connections back.
addEventListener("pagehide", () => feeds.forEach((feed) => feed.running.abort()));
