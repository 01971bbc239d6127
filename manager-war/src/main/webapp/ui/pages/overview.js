// The overview page: the swarm's health, its sites and current problems, and the services on each node.
import { html, nothing, repeat } from "../lit.js";
import { view } from "../live.js";
import { choice } from "../parts/controls.js";
import { icon } from "../parts/icons.js";
import { mark, toneClass } from "../parts/mark.js";
import { nodeHref } from "../parts/names.js";
import { sites } from "../parts/sites.js";
import { emptyState, loaded } from "../parts/states.js";
import { pager } from "../parts/table.js";
import { count, number, sentence, text, visible } from "../parts/text.js";
import { since } from "../parts/time.js";
import { href, listQuery, route, setQuery } from "../router.js";
import { gaugeLegend, nodeGauges } from "../usage/node.js";
import { usageOf } from "../usage/source.js";
import { scheduledJobs } from "./jobs.js";

/** @typedef {import("../types.js").View<"overview">} Overview */
/** @typedef {Overview["Problems"][0]} Problem */
/** @typedef {Overview["Rows"][0]["Chips"][0]} Chip */

/** @param {import("../types.js").Frame} frame */
function headline({ Health, Headline }) {
  const [, first = Headline, rest] = /^(.*?\.) (.*)$/.exec(Headline) ?? [];
  return html`<div class="headline ${toneClass(Health)}">
    ${mark(Health)}
    <p id="headline"><strong>${text(first)}</strong> <span class="muted">${text(rest)}</span></p>
  </div>`;
}

/** @param {Problem} problem */
function problem({ Kind, Name, Health, Text, Since }) {
  const to =
    Kind === "service"
      ? href(["services", Name])
      : Kind === "swarm"
        ? href(["nodes"])
        : href([`${Kind}s`], { q: Name });
  return html`<li>
    <a href=${to}>
      <strong>${mark(Health, text(Name))}</strong>
      <span>${sentence(Text)}</span>
      <span class="muted small">${Since ? since(Since) : nothing}</span>
      ${icon("chevron-right")}
    </a>
  </li>`;
}

/** Three or more nodes with the same trouble are one problem. @param {Problem[]} all @returns {Problem[]} */
function folded(all) {
  return all.flatMap((one) => {
    const alike = all.filter(({ Kind, Text }) => Kind === "node" && Text === one.Text);
    if (alike.length < 3) return [one];
    const Text = `${alike.map(({ Name }) => Name).join(", ")}: ${one.Text}`;
    return one === alike[0]
      ? [{ ...one, Kind: "swarm", Name: count(alike.length, "node"), Text }]
      : [];
  });
}

/** @param {Overview} overview */
function problems({ Frame, Problems, MoreProblems }) {
  if (Problems.length) {
    return html`<section class="section">
      <h2>${Frame.Counts.Problems ? "Needs attention" : "In progress"}</h2>
      <ul id="problems" class="list">
        ${repeat(folded(Problems), ({ ID }) => ID, problem)}
      </ul>
      ${MoreProblems ? html`<p class="more"><a href=${href(["services"], { state: "trouble" })}>${number(MoreProblems)} more</a></p>` : nothing}
    </section>`;
  }
  if (Frame.Counts.Services) return nothing;
  return html`<div class="section list">
    ${emptyState({ icon: "boxes", title: "No services yet", text: "Create the first one, and it appears here.", command: "docker service create --name web --publish 8080:80 nginx" })}
  </div>`;
}

/** @param {Chip} chip */
function chip({ Name, Count, Health, Chosen = false }) {
  const plain = Health === "ok" || Health === "idle";
  return html`<button
    type="button"
    class="chip"
    aria-pressed=${Chosen}
    title=${visible(Name)}
    @click=${() => setQuery({ service: Chosen ? undefined : Name, page: route().query.page })}
  >
    ${plain ? nothing : mark(Health)}<span class="clip">${text(Name)}</span
    >${Count > 1 ? html`<span class="count">×${number(Count)}</span>` : nothing}
  </button>`;
}

/** The tasks of a recipe that is well. @param {Chip} chip */
const recipe = ({ Name, Count }) =>
  html`<a
    class="chip recipe"
    href=${href(["stacks", Name])}
    title="${count(Count, "task")} of the stack ${Name}"
    >${icon("layers")}${Name}<span class="count">×${number(Count)}</span></a
  >`;

/** @param {Overview["Rows"][0]} node @param {import("../usage/source.js").Reading} used */
function box(node, used) {
  const { Name, Health, Role, State, Tasks, Chips, MoreChips, Recipes } = node;
  // Sort by name: the manager lists the selected service first, so a click would move its chip.
  const byName = Chips.toSorted((a, b) => a.Name.localeCompare(b.Name));
  return html`<li class="node card">
    <div class="node-head">
      <h3>${mark(Health, html`<a class="name" href=${nodeHref(node)}>${text(Name)}</a>`)}</h3>
      <span class="tag">${Role}</span>
      ${State === "Ready" ? nothing : html`<span class="tag ${toneClass(Health)}">${State}</span>`}
      <span class="muted small">${count(Tasks, "task")}</span>
    </div>
    ${nodeGauges(node, used)}
    <div class="chips">
      ${Tasks ? repeat(byName, (service) => service.Name, chip) : html`<span class="muted small">No tasks</span>`}
      ${MoreChips ? html`<a class="chip" href=${href(["services"], { node: Name })}>${number(MoreChips)} more</a>` : nothing}
      ${Recipes.map(recipe)}
    </div>
  </li>`;
}

/** @param {import("../router.js").Route} now */
export function overviewPage(now) {
  const source = view("overview", listQuery(now, "service"));
  const used = usageOf("node", source.data?.Rows);
  const content = (/** @type {Overview} */ overview) =>
    html`${headline(overview.Frame)} ${sites(overview.Sites)} ${problems(overview)}
      ${scheduledJobs()}
      <section id="map" class="section">
        <div class="toolbar">
          <h2>Where it runs</h2>
          ${pager(source)}
          ${choice("Highlight a service", "service", [["", "All services"], ...overview.Services.map((name) => [name, name])])}
          ${now.query.service ? html`<a class="button" href=${href(["services", now.query.service])}>Open service</a>` : nothing}
        </div>
        <ul class="nodes">
          ${repeat(
            overview.Rows,
            (node) => node.ID,
            (node) => box(node, used),
          )}
        </ul>
        <p class="more muted small">${gaugeLegend(used)}</p>
      </section>`;
  return html`<h1 class="sr-only">Overview</h1>
    ${loaded(source, content)}`;
}
