// Fetches resource usage. Only the leader has it, so every page must also work without it.
import { connection, read } from "../live.js";
import { route } from "../router.js";

/** @typedef {import("../types.js").Answer<"GET", "/waggle/v1/usage">} Usage */
/** @typedef {Usage["Services"][number]} ServiceUsage */
/** @typedef {Usage["Nodes"][number]} NodeUsage */
/** @typedef {ServiceUsage["Cpu"]} Figure */
/** @typedef {{data?: Usage, earlier?: boolean, why?: string}} Reading */

const EVERY_MS = 5000;
const STALE_MS = 20_000;

/** The time against which staleness is measured. It does not advance while paused. */
let now = 0;

/** Polls the usage. Unlike other data it is hidden when stale, because it would look current. @param {import("../router.js").Query} query @returns {Reading} */
export function usage(query) {
  if (route().query.at) return { why: "The history keeps no usage." };
  if (connection.frame?.Leaderless)
    return { why: "Usage is missing until the swarm has a leader." };
  const {
    data,
    error,
    earlier,
    takenAt = 0,
  } = read("/waggle/v1/usage", query, { everyMs: EVERY_MS });
  if (error) return { why: `Usage is missing: ${error.message}` };
  if (!connection.paused) now = Date.now();
  const stale = data && now - takenAt > STALE_MS;
  return stale ? { why: "Waiting for new figures from the leader." } : { data, earlier };
}

/** Polls the usage of a list's rows. The ids are sorted, so reordering keeps the same request. @param {"service" | "node"} kind @param {{ID: string}[]} [rows] @returns {Reading} */
export function usageOf(kind, rows = []) {
  const ids = rows.map(({ ID }) => ID).sort();
  return ids.length ? usage({ [kind]: ids.join(","), show: `${kind}s` }) : {};
}

/** @param {Reading} reading @param {{ID: string}} node */
export const nodeIn = ({ data }, node) => data?.Nodes.find(({ ID }) => ID === node.ID);

/** @param {Reading} reading @param {{ID: string}} service */
export const serviceIn = ({ data }, service) => data?.Services.find(({ ID }) => ID === service.ID);
