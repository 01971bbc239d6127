// Maps the task ids in log lines to task names and colours.
import { readView } from "../api.js";

const HUES = 6;
const PAGE = 500;
const MAX_PAGES = 40;
const SHORT_ID = 12;
const BY_NUMBER = new Intl.Collator("en", { numeric: true });

export class TaskNames {
  /** @type {Map<string, string>} */ #byId = new Map();
  /** A slot keeps its colour through all its tasks. @type {Map<string, number>} */ #hues =
    new Map();
  /** The names of a service's tasks, or of a stack's services, sorted. @type {string[]} */ all =
    [];
  /** The number of the service's tasks, including those that have ended. */
  total = 0;

  /** @param {string} service */
  constructor(service) {
    this.service = service;
  }

  /** @param {AbortSignal} signal @param {number} [pages] the newest tasks come first */
  async load(signal, pages = MAX_PAGES) {
    for (let page = 1; page <= pages; page++) {
      const query = { service: this.service, state: "all", sort: "since", limit: PAGE, page };
      const { Rows, Window } = await readView("tasks", query, { signal });
      for (const { ID, Name } of Rows) this.#byId.set(ID, Name);
      this.total = Window.Total;
      if (page >= Window.Pages) break;
    }
    const names = [...this.#byId]
      .filter(([id, name]) => !id.startsWith(name))
      .map(([, name]) => name);
    this.add(names);
  }

  /** @param {string[]} names */
  add(names) {
    this.all = [...new Set([...this.all, ...names])].sort(BY_NUMBER.compare);
    this.all.forEach((name) => this.hue(name));
  }

  /** Loads the names of unknown tasks. Falls back to the short id. @param {string[]} ids @param {AbortSignal} signal */
  async learn(ids, signal) {
    if (ids.every((id) => this.#byId.has(id))) return;
    await this.load(signal, 1);
    for (const id of ids) if (!this.#byId.has(id)) this.#byId.set(id, id.slice(0, SHORT_ID));
  }

  /** @param {string} id */
  of(id) {
    return this.#byId.get(id) ?? "";
  }

  /** @param {string} name */
  hue(name) {
    const hue = this.#hues.get(name) ?? this.#hues.size % HUES;
    this.#hues.set(name, hue);
    return hue;
  }
}
