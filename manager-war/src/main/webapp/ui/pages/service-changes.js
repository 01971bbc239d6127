// The dialogs that change a service. Each shows a plan, and sends only the changed field.
import { Invalid } from "../parts/form.js";
import { planDialog } from "../parts/plan.js";
import { go } from "../router.js";
import { scaleNote } from "../usage/service.js";

/** @typedef {import("../types.js").Service} Service */

/** @param {Service} service @param {import("../types.js").Body<"/waggle/v1/services/{id}/update">} Body */
const adjust = ({ ID }, Body) => [
  { Method: "POST", Path: `/waggle/v1/services/${ID}/update`, Body },
];

/** @param {Service} service @param {string} [replicas] */
export function scale(service, replicas) {
  planDialog({
    title: `Scale ${service.Name}`,
    confirm: "Scale",
    fields: [
      {
        name: "Replicas",
        label: "Replicas",
        type: "number",
        min: 0,
        required: true,
        value: replicas ?? service.Replicas,
      },
    ],
    below: () => scaleNote(service),
    fieldOf: (message) => (/replica/i.test(message) ? "Replicas" : undefined),
    requests: ({ Replicas }) => {
      if (!Number.isSafeInteger(Number(Replicas)))
        throw new Invalid("Replicas", "Replicas must be a whole number.");
      return adjust(service, { Replicas: Number(Replicas) });
    },
  });
}

/** @param {Service} service */
export function update(service) {
  const hint = "Another tag or digest of the same repository.";
  planDialog({
    title: `Update ${service.Name}`,
    confirm: "Update",
    fields: [
      { name: "Image", label: "Image", value: service.Image, mono: true, required: true, hint },
    ],
    fieldOf: (message) => (/image|reference/i.test(message) ? "Image" : undefined),
    requests: ({ Image = "" }) => adjust(service, { Image: Image.trim() }),
  });
}

/** For a job, a forced update starts a new run instead of restarting tasks. @param {Service} service */
export const isJob = ({ Mode }) => Mode.endsWith("-job");

/** @param {Service} service */
export const restartLabel = (service) => (isJob(service) ? "Run now" : "Restart");

/** @param {Service} service */
export function restart(service) {
  planDialog({
    title: isJob(service) ? `Run ${service.Name} now` : `Restart ${service.Name}`,
    confirm: restartLabel(service),
    requests: () => adjust(service, { Force: true }),
  });
}

/** @param {Service} service */
export function rollBack(service) {
  planDialog({
    title: `Roll back ${service.Name}`,
    confirm: "Roll back",
    requests: () => adjust(service, { Rollback: true }),
  });
}

/** @param {Service} service */
export function remove(service) {
  planDialog({
    title: `Remove ${service.Name}`,
    confirm: "Remove",
    danger: true,
    intro: "A service that was removed cannot be rolled back.",
    requests: () => [{ Method: "DELETE", Path: `/services/${service.ID}` }],
    done: () => go(["services"]),
  });
}
