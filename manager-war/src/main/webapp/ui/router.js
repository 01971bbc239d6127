// Hash routing. The URL holds page, filter, order and time, so that it can be shared.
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

/** Returns the URL's hash without its query, so filtering and sorting do not change it. */
export function place() {
  return location.hash.split("?")[0] ?? "";
}

/** Returns a page's URL, keeping the chosen time. @param {string[]} parts @param {Query} [query] */
export function href(parts, query = {}) {
  const path = parts.filter(Boolean).map(encodeURIComponent).join("/");
  return url(`#/${path}`, { at: route().query.at, ...query });
}

/** @param {string[]} parts @param {Query} [query] */
export function go(parts, query) {
  location.hash = href(parts, query);
}

/** Returns this page's URL with changed parameters, and resets the paging. @param {Query} changes */
export function hrefWith(changes) {
  const { page, id, tab, query } = route();
  return href([page, id, tab], { ...query, page: undefined, ...changes });
}

/** @param {Query} changes @param {boolean} [replace] whether "back" skips this step, as for typing */
export function setQuery(changes, replace = false) {
  history[replace ? "replaceState" : "pushState"](null, "", hrefWith(changes));
  redraw();
}

/** @param {Route} from @param {string[]} more */
export function listQuery(from, ...more) {
  return Object.fromEntries(["q", "sort", "page", ...more].map((key) => [key, from.query[key]]));
}
