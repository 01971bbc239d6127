// What the URL of a log asks for. `since` is a preset or a time, `until` a time, `q` a search with
// its options `case` and `around`, `id` one task's id, and `task` or `service` a list of names.
import { href } from "../router.js";

/** @typedef {import("../router.js").Query} Query */
/** `id` is absent for a service that has been removed. @typedef {{kind: "services" | "stacks", name: string, id?: string}} Subject */
/**
 * Times are in RFC 3339, or "" for no limit. `range` is a preset's key, "own", or "" for the newest
 * lines of the present tasks. `chosen` has names of a service's tasks, or of a stack's services.
 * @typedef {Subject & {range: string, since: string, until: string, grep: string,
 *   matchCase: boolean, around: string, task: string, chosen: string[]}} Wanted
 */

/** @type {Map<string, {ms: number, now: string, past: string}>} */
export const PRESETS = new Map([
  ["5m", { ms: 300_000, now: "Last 5 minutes", past: "5 minutes before" }],
  ["1h", { ms: 3_600_000, now: "Last hour", past: "1 hour before" }],
  ["24h", { ms: 86_400_000, now: "Last 24 hours", past: "24 hours before" }],
  ["7d", { ms: 604_800_000, now: "Last 7 days", past: "7 days before" }],
  ["all", { ms: 0, now: "All kept lines", past: "All kept lines" }],
]);
/** A run's times are the leader's, and those of its lines are the node's. */
const CLOCKS_MS = 2000;

/** @param {number} ms */
export const iso = (ms) => new Date(ms).toISOString();

/** Anybody can edit a URL. A line's timestamp keeps its nanoseconds. */
function time(text = "") {
  if (!/^\d{4}-/.test(text) || !(Date.parse(text) > 0)) return "";
  return /T[\d:.]{18}Z$/.test(text) ? text : iso(Date.parse(text));
}

/** Converts a time in UTC to the Unix seconds with a fraction that the API takes. @param {string} time */
export const unix = (time) =>
  time && `${Date.parse(`${time.slice(0, 19)}Z`) / 1000}${time.slice(19, -1)}`;

/** The parameter that holds the chosen names. @param {Subject} subject */
export const chooser = ({ kind }) => (kind === "stacks" ? "service" : "task");

/** @param {Query} query @param {Subject} subject */
function defaultRange({ q, id: task, until, at }, { kind, id }) {
  if (q || task || time(until) || (kind === "services" && !id)) return "all";
  return at ? "5m" : kind === "stacks" ? "1h" : "";
}

/** @param {Query} query @param {Subject} subject @returns {Wanted} */
export function wantedBy(query, subject, now = Date.now()) {
  const { since = "", q = "", around = "", id = "" } = query;
  const range = PRESETS.has(since) ? since : defaultRange(query, subject);
  const until = time(query.until) || time(query.at);
  const ms = PRESETS.get(range)?.ms;
  return {
    ...subject,
    range: time(since) || time(query.until) ? "own" : range,
    since: time(since) || (ms ? iso((Date.parse(until) || now) - ms) : ""),
    until,
    grep: q,
    matchCase: !!query.case,
    around: q && around,
    task: id,
    chosen: (query[chooser(subject)] ?? "").split(",").filter(Boolean),
  };
}

/** The address of a run's lines. Without its start, the hour before its end. @param {string} job @param {string | undefined} due @param {string} ended */
export const runHref = (job, due, ended) =>
  href(["services", job, "logs"], {
    since: due ? iso(Date.parse(due) - CLOCKS_MS) : "1h",
    until: iso(Date.parse(ended) + CLOCKS_MS),
  });

/** @param {string} service @param {string} id */
export const taskHref = (service, id) => href(["services", service, "logs"], { id });

/**
 * The address of a revision's lines. What was found running had run before it was stored.
 * @template {{Number: number, Origin: string, CreatedAt: string}} R
 * @param {string} stack @param {R} revision @param {R[]} all the newest first
 */
export function revisionHref(stack, revision, all) {
  const index = all.findIndex(({ Number }) => Number === revision.Number);
  const since = (revision.Origin === "found" ? all[index + 1] : revision)?.CreatedAt ?? "all";
  return href(["stacks", stack, "logs"], { since, until: all[index - 1]?.CreatedAt });
}
