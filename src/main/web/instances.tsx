import {type Instance, UNAVAILABLE} from "./api";
import {ActionButton, handoverCommand, operatorCommand} from "./controls";
import {displayName, formatSeconds, pluralize} from "./text";

const ROLE_TONES: Record<string, string> = {
  leader: "good",
  standby: "",
  store_error: "bad",
  program_missing: "bad",
  no_heartbeat: "bad",
};
const COLLAPSE_AFTER_SECONDS = 600;

function InstanceActions({member}: {member: Instance}) {
  const name = displayName(member.instance);
  return (
    <span class="row end">
      {member.actions.includes("transfer") && (
        <ActionButton
          action={handoverCommand(
            `Make ${name} the leader`,
            `The current leader finishes its work in progress, and ${name} then takes over immediately.`,
            "leadership/transfer",
            {to: member.instance},
          )}
        >
          Make leader
        </ActionButton>
      )}
      {member.actions.includes("uncordon") && (
        <ActionButton
          action={operatorCommand(
            `Uncordon ${name}`,
            "The instance becomes eligible for election again.",
            `instances/${member.instance}/uncordon`,
          )}
        >
          Uncordon
        </ActionButton>
      )}
      {member.actions.includes("cordon") && (
        <ActionButton
          action={operatorCommand(
            `Cordon ${name}`,
            "The instance becomes ineligible for election. If it is the current leader, it remains the leader.",
            `instances/${member.instance}/cordon`,
          )}
        >
          Cordon
        </ActionButton>
      )}
    </span>
  );
}

export function Instances({
  members,
  error,
  canManage,
}: {
  members?: Instance[] | null;
  error?: string;
  canManage: boolean;
}) {
  const sorted = (members ?? [])
    .filter(member => member.role !== "stopped")
    .toSorted((a, b) => a.instance.localeCompare(b.instance));
  const collapsed = sorted.filter(
    member => member.role === "no_heartbeat" && member.secondsSinceHeartbeat > COLLAPSE_AFTER_SECONDS,
  );
  const showPriority = sorted.some(member => member.priority);

  const renderList = (rows: Instance[]) => (
    <ul class="instances">
      {rows.map(member => (
        <li key={member.instance}>
          <span class="truncate" title={`Host: ${member.hostname}`}>
            <strong>{displayName(member.instance)}</strong> <code class="dim">{member.instance.slice(-8)}</code>
          </span>
          <span>
            <span class={`pill ${ROLE_TONES[member.role] ?? "warn"}`}>{member.roleLabel}</span>
          </span>
          <span class="dim">
            Last seen {formatSeconds(member.secondsSinceHeartbeat * 1000)} ago
            {showPriority && `, priority ${member.priority ?? 0}`}
            <span class="wide">, version {member.version}</span>
          </span>
          {canManage && <InstanceActions member={member} />}
        </li>
      ))}
    </ul>
  );

  return (
    <section aria-label="Instances">
      <h2>Instances</h2>
      {members ? (
        renderList(sorted.filter(member => !collapsed.includes(member)))
      ) : (
        <p class="dim">{error ?? UNAVAILABLE}</p>
      )}
      {members && sorted.length === 0 && <p class="dim">No instance is running.</p>}
      {collapsed.length > 0 && (
        <details>
          <summary>{pluralize(collapsed.length, "instance")} with no heartbeat for more than 10 minutes</summary>
          {renderList(collapsed)}
        </details>
      )}
    </section>
  );
}
