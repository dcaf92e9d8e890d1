// The operator commands for the job at a path.
import {request} from "./api";
import {type Action, operatorCommand} from "./controls";

const SUSPENSION_SECONDS = {
  "Until resumed": "",
  "1 hour": "3600",
  "4 hours": "14400",
  "12 hours": "43200",
  "1 day": "86400",
  "3 days": "259200",
  "7 days": "604800",
};

export const runJob = (name: string, path: string) =>
  operatorCommand(`Run ${name} now`, "The leader starts the job once, in addition to its schedule.", `${path}/run`);

export const suspendJob = (name: string, path: string): Action => ({
  title: `Suspend ${name}`,
  description: "The job's scheduled runs are skipped, and it raises no alerts. A run in progress continues.",
  field: {label: "Reason", type: "text", required: true},
  choice: {label: "Duration", options: SUSPENSION_SECONDS},
  run: (reason, _, seconds) => request(`${path}/suspend`, {reason, ...(seconds && {forSeconds: Number(seconds)})}),
});

export const resumeJob = (name: string, path: string) =>
  operatorCommand(
    `Resume ${name}`,
    "The job runs at its next scheduled time. The runs that were skipped are not made up.",
    `${path}/resume`,
  );
