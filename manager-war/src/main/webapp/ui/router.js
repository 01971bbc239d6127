// The address holds page, filter, order and time, so that it can be sent to somebody else.
import { url } from "./api.js";
import { redraw } from "./redraw.js";

/** @typedef {Record<string, string | undefined>} Query */
/** @typedef {{page: string, id: string, tab: string, query: Query}} Route */

/** @param {string} part */
function decoded(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

/** @returns {Route} */
export function route() {
  const [, path = "", search = ""] = /^#\/([^?]*)\??(.*)$/.exec(location.hash) ?? [];
  const [page = "", id = "", tab = ""] = path.split("/").map(decoded);
  return { page, id, tab, query: Object.fromEntries(new URLSearchParams(search)) };
}

/** The page without its query: what stays the same while one filters and sorts. */
export function place() {
  return location.hash.split("?")[0] ?? "";
}

/** The address of a page, at the time that is shown now. @param {string[]} parts @param {Query} [query] */
export function href(parts, query = {}) {
  const path = parts.filter(Boolean).map(encodeURIComponent).join("/");
  return url(`#/${path}`, { at: route().query.at, ...query });
}

/** @param {string[]} parts @param {Query} [query] */
export function go(parts, query) {
  location.hash = href(parts, query);
}

/** This page with other parameters, from its first row. @param {Query} changes */
export function hrefWith(changes) {
  const { page, id, tab, query } = route();
  return href([page, id, tab], { ...query, page: undefined, ...changes });
}

/** @param {Query} changes @param {boolean} [replace] whether "back" skips this step, as for typing */
export function setQuery(changes, replace = false) {
  history[replace ? "replaceState" : "pushState"](null, "", hrefWith(changes));
  redraw();
}

/** The parameters of the address that a list sends on. @param {Route} from @param {string[]} more */
export function listQuery(from, ...more) {
  return Object.fromEntries(["q", "sort", "page", ...more].map((key) => [key, from.query[key]]));
}
