const STATUS_LABELS: Record<string, string> = {
  QUEUED: "Queued",
  PROCESSING: "In progress",
  COMPLETED: "Completed",
  FAILED: "Failed",
  DEAD: "Dead-lettered",
  DELETED: "Deleted",
};
const STATUS_TONES: Record<string, string> = {COMPLETED: "good", FAILED: "warn", DEAD: "bad"};

export const statusLabel = (status: string) => STATUS_LABELS[status] ?? status;

export const StatusPill = ({status}: {status: string}) => (
  <span class={`pill ${STATUS_TONES[status] ?? ""}`}>{statusLabel(status)}</span>
);
