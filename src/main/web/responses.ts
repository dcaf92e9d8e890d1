// The responses of the HTTP API, as the OpenAPI document defines them.

export interface StoreStatus {
  reachable: boolean;
  since: string;
  code: string | null;
}

export interface PublicLeadership {
  group: string;
  role: string;
  trustedForMillis: number;
  asOf: string;
  leader: {term: number} | null;
}

export interface Leadership extends PublicLeadership {
  instance: string;
  worstCaseFailoverMillis: number;
  leader: {instance: string; term: number} | null;
  stores: Record<"redis" | "postgresql", StoreStatus | null>;
}

export interface GroupStatus {
  asOf: string;
  state: string;
  title: string;
  reason: string;
  action: string | null;
  runbook: string | null;
  leader: {name: string; hostname: string; term: number; since: string} | null;
  pause: {since: string; reason: string | null} | null;
  outage: Outage | null;
  /** Null if the instance cannot query PostgreSQL. */
  instances: Instance[] | null;
  /** Missing if the response comes from a release that does not record runs. */
  runs?: JobRun[] | null;
  /** Missing if the response comes from a release that cannot pause delivery. */
  deliveries?: Deliveries | null;
  /** Missing if the response comes from a release that does not report the work. */
  work?: Work | null;
  /** Like `job`, missing if the response comes from a release that does not monitor jobs. */
  problems?: string[];
  job?: Job | null;
  /** Missing if the response comes from a release without `incumbent cron`. */
  jobs?: JobCounts | null;
  /** Missing if the response comes from a release that does not report it. */
  rideThrough?: {available: boolean; reason: string | null; warning?: string | null} | null;
}

export interface GroupList {
  asOf: string;
  /** Groups with problems come first. */
  groups: GroupEntry[];
}

export interface GroupEntry extends Pick<GroupStatus, "state" | "title" | "reason" | "leader" | "job" | "jobs"> {
  group: string;
  problems: string[];
  standbys: number;
  lastRun: JobRun | null;
}

export interface Job {
  expectEveryMillis: number | null;
  expectCron?: string | null;
  lastSuccessAt: string | null;
  overdueAt: string | null;
  failed: boolean;
  overdue: boolean;
}

export interface JobCounts {
  total: number;
  failed: number;
  overdue: number;
  suspended: number;
}

export interface CronJob {
  name: string;
  schedule: string;
  nextRunAt: string | null;
  suspension: {until: string | null; reason: string | null} | null;
  lastSuccessAt: string | null;
  failed: boolean;
  overdue: boolean;
  lastRun: Run | null;
}

export interface Run {
  /** Null for a run of `incumbent run --once`. */
  id: number | null;
  group: string;
  job: string;
  dueAt: string;
  manual: boolean;
  result: string;
  detail: string | null;
  hostname: string | null;
  term: number | null;
  startedAt: string | null;
  millis: number | null;
  exitCode: number | null;
  hasOutput: boolean;
}

export interface RunPage {
  runs: Run[];
  next: string | null;
}

export interface RunOutput {
  output: string | null;
  omittedBytes: number;
}

export interface Work {
  state: string | null;
  failing: boolean;
  failures: WorkFailure[];
}

export interface WorkFailure {
  term: number;
  instance: string;
  hostname: string;
  failedAt: string;
  cause: string;
  exitCode: number | null;
}

export interface Deliveries {
  pauses: DeliveryPause[];
  rejected?: RejectedWebhooks[];
  unauthenticated?: RejectedWebhooks[];
}

export interface DeliveryPause {
  /** Null if all sources are paused. */
  source: string | null;
  reason: string | null;
}

export interface JobRun {
  hostname: string;
  startedAt: string;
  endedAt: string | null;
  outcome: string;
  exitCode: number | null;
  leftoversKilled?: boolean;
}

export interface Outage {
  from: string;
  to: string | null;
  millis: number;
  ongoing: boolean;
  planned: boolean;
  description: string;
}

export interface Instance {
  instance: string;
  hostname: string;
  version: string;
  secondsSinceHeartbeat: number;
  /** Missing if the response comes from a release without priorities. */
  priority?: number;
  role: string;
  roleLabel: string;
  actions: string[];
}

export interface HistoryEntry {
  kind: string;
  term: number;
  instance: string;
  from: string;
  to: string | null;
  outage?: Outage;
  idle?: boolean;
  workOverran?: boolean;
}

export interface Signal {
  id: string;
  source: string;
  key: string;
  eventType?: string | null;
  status: string;
  receivedAt: string;
  dueAt: string | null;
  attempt: number;
  detail: string | null;
}

export interface SignalDetails extends Signal {
  contentType?: string;
  headers?: Record<string, string>;
  attempts: {attempt: number; from: string; outcome: string; detail: string | null}[];
}

export interface SignalPage {
  signals: Signal[];
  next: string | null;
}

export interface SignalCount {
  count: number;
  next: string | null;
}

/** One step of a bulk operation or of its dry run. */
export interface Batch {
  /** The number of signals that the operation has changed so far. */
  total: number;
  /** The number of selected signals that have not been handled yet, by status. */
  pending: Record<string, number>;
  left: {status: string; count: number; reason: string}[];
  next: string | null;
  continuedFrom: string | null;
  /** Like `sample`, present only in the last step of a dry run. */
  confirmation?: string;
  sample?: Signal[];
}

export interface Snapshot {
  queue: Queue | null;
}

export interface Queue {
  queued: number;
  failed: number;
  processing: number;
  held: number;
  dead: number;
  oldestDueSeconds: number;
  /** Missing in the leader's snapshot. */
  sources?: string[] | null;
}

export interface TrafficBucket {
  source: string;
  minute: string;
  received: number;
  completed: number;
  open: number;
  completedAt: string | null;
  failedAt: string | null;
}

export interface Access {
  role: string;
  maySee: boolean;
  mayRead: boolean;
  mayRetry: boolean;
  maySteer: boolean;
}

export interface RejectedWebhooks {
  source: string;
  reason: string;
  /** Missing if the response comes from a release that reports only the reason. */
  description?: string;
  count: number;
  firstAt: string;
  lastAt: string;
}
