// Actions on a stack: deploy, roll back, export and remove.
import { asRefusal, open, readView, request } from "../api.js";
import { html, nothing } from "../lit.js";
import { quoted } from "../parts/command.js";
import { notice } from "../parts/controls.js";
import { closeDialog } from "../parts/dialog.js";
import { save } from "../parts/files.js";
import { planDialog } from "../parts/plan.js";
import { count } from "../parts/text.js";
import { toast } from "../parts/toast.js";
import { redrawAndFocus } from "../redraw.js";
import { go, route } from "../router.js";
import { changeRows, dataRows, noteList, valueRows } from "./rows.js";

/** @typedef {import("../types.js").Row<"stacks">} Stack */

/** @template {string} P @param {string} name @param {P} rest @returns {`/waggle/v1/stacks/${string}/${P}`} */
export const stackPath = (name, rest) => `/waggle/v1/stacks/${encodeURIComponent(name)}/${rest}`;

/** Returns the stack's newest revision number; undefined if there is no such stack. @param {string} name */
const newestRevision = (name) =>
  request("GET", stackPath(name, "status")).then(
    ({ Revision }) => Revision,
    (error) => (error.status === 404 ? undefined : Promise.reject(error)),
  );

/**
 * @param {import("../types.js").Answer<"POST", "/waggle/v1/stacks/{stack}/plan">} answer
 * @param {number | undefined} newest @param {string} verb @param {object} body @param {unknown} notes
 * @returns {import("../parts/plan.js").Made}
 */
function made({ Stack: plan, Forecast }, newest, verb, body, notes) {
  const { Stack, Changes, Unchanged, Revision, Target, Check, UseData, Values } = plan;
  const consent = UseData?.join(",");
  // A deploy without changes may still store a revision, or values.
  const isStored = Changes.length > 0 || Revision !== newest;
  const Empty = !isStored && !Values?.Changes.length;
  return {
    plan: { ...Forecast, Empty, Action: Target ? `Roll back to revision ${Target}` : "" },
    path: stackPath(Stack, verb),
    body: { ...body, Check, UseData: consent ? UseData : undefined },
    consent,
    repeatable: true,
    rows: html`<div class="stack">
      ${notes} ${Changes.length ? [changeRows(Changes), dataRows(plan.Data)] : nothing}
      ${valueRows(Values)}
      <p class="muted small">
        ${Unchanged ? `${count(Unchanged, "service")} unchanged.` : ""}
        ${isStored ? `This becomes revision ${Revision}.` : "No revision is stored."}
      </p>
    </div>`,
  };
}

/** Warns if the deploy would overwrite a stack or revision that the draft is not based on. @param {number} [newest] @param {number} [seen] */
function overwritten(newest, seen) {
  if (newest === undefined || newest === seen) return nothing;
  const what =
    seen === undefined
      ? "A stack of this name exists."
      : `Revision ${newest} was deployed while you edited.`;
  return notice("warn", html`<strong>${what}</strong> Your text replaces it.`);
}

/**
 * @param {string} name @param {import("./draft.js").Draft} draft
 * @param {(note: import("./draft.js").Note) => void} jump @param {() => void} done
 */
export function deploy(name, draft, jump, done) {
  planDialog({
    title: `Deploy ${name}`,
    confirm: "Deploy",
    wide: true,
    done,
    make: async (signal) => {
      try {
        // A new stack may have the choice of a removed one.
        const { Compose } = await request("GET", stackPath(name, "kept"));
        const body = { ...draft.request(Compose), StartStopped: true };
        const answer = await request("POST", stackPath(name, "plan"), body, { signal });
        draft.answered(answer.Stack.Notes);
        const newest = await newestRevision(name);
        const notes = [overwritten(newest, draft.stored.Number), noteList(draft.notes, jump)];
        return made(answer, newest, "deploy", body, notes);
      } catch (error) {
        const { Notes, Missing } = asRefusal(error).answer ?? {};
        // Show errors in the files in the editor, where the user can fix them.
        if (Notes?.length && !signal.aborted) {
          draft.answered(Notes, Missing);
          closeDialog();
          redrawAndFocus("#notes");
        }
        throw error;
      }
    },
  });
}

/** @param {string} name @param {number} [Revision] by default the newest earlier one that converged */
export function rollBack(name, Revision) {
  planDialog({
    title: `Roll back ${name}`,
    confirm: "Roll back",
    wide: true,
    make: async (signal) => {
      const body = { Revision, StartStopped: true };
      const answer = await request("POST", stackPath(name, "rollback/plan"), body, { signal });
      return made(
        answer,
        await newestRevision(name),
        "rollback",
        body,
        noteList(answer.Stack.Notes),
      );
    },
  });
}

/** @param {string} name */
export const exported = async (name) => (await open("GET", stackPath(name, "export"))).text();

/** @param {string} name */
export const saveExport = (name) =>
  exported(name).then(
    (yaml) => save(`${name}.yaml`, yaml),
    (error) => toast(asRefusal(error).message, "bad"),
  );

/** The limit of the `apply` route. */
const MAX_REQUESTS = 100;

/** Services first: the rest cannot be removed while they use it. */
const KINDS = /** @type {const} */ (["services", "secrets", "configs", "networks"]);

/** @param {Stack} stack */
async function removals({ ID, Name }) {
  const lists = await Promise.all(
    KINDS.map(async (kind) => {
      const { Rows } = await readView(kind, { stack: ID, limit: 500 });
      return Rows.filter(({ Stack }) => Stack === Name).map((row) => `/${kind}/${row.ID}`);
    }),
  );
  const paths = lists.flat();
  if (!paths.length) throw new Error("This stack has been removed meanwhile.");
  if (paths.length > MAX_REQUESTS)
    throw new Error(
      `This stack has more than ${MAX_REQUESTS} objects. Remove it with: docker stack rm ${quoted(ID)}`,
    );
  return paths.map((Path) => ({ Method: "DELETE", Path }));
}

/** @param {Stack} stack */
export function remove(stack) {
  planDialog({
    title: `Remove ${stack.Name}`,
    confirm: "Remove",
    danger: true,
    intro:
      "Its services, networks, secrets and configs are removed together. Volumes stay until you delete them with waggle volume rm.",
    requests: () => removals(stack),
    done: () => route().id === stack.ID && go(["stacks"]),
  });
}
