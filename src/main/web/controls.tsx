import type {ComponentChildren} from "preact";
import {useEffect, useRef, useState} from "preact/hooks";
import {refresh, request} from "./api";

/** An action that the user must confirm in a dialog. The description explains its consequences. */
export interface Action {
  title: string;
  description: string;
  field?: {label: string; type: "text" | "password"; required?: boolean};
  /** A drop-down list, whose options map each label to its value. The first one is initially selected. */
  choice?: {label: string; options: Record<string, string>};
  /** The label of a checkbox, which is initially cleared. */
  option?: string;
  /** If the result has a `warning` or a `notice` field, the dialog stays open to show it. */
  run: (input: string, checked: boolean, choice: string) => Promise<unknown>;
}

export const REASON_LABEL = "Reason (optional, recorded with the command)";

export const operatorCommand = (title: string, description: string, path: string, body = {}): Action => ({
  title,
  description,
  field: {label: REASON_LABEL, type: "text"},
  run: reason => request(path, {...body, ...(reason && {reason})}),
});

export const handoverCommand = (title: string, description: string, path: string, body: object): Action => ({
  ...operatorCommand(title, description, path),
  option: "Force: Do not wait for a session that is slow to stop. Two replicas may then work at the same time.",
  run: (reason, force) => request(path, {...body, ...(reason && {reason}), ...(force && {force})}),
});

/** A button that opens the confirmation dialog for an action. */
export const ActionButton = ({
  action,
  primary,
  children,
}: {
  action: Action;
  primary?: boolean;
  children: ComponentChildren;
}) => (
  <button
    type="button"
    class={primary ? "primary" : ""}
    aria-haspopup="dialog"
    onClick={() => dispatchEvent(new CustomEvent("action", {detail: action}))}
  >
    {children}
  </button>
);

interface DialogState {
  action?: Action;
  busy?: boolean;
  error?: string;
  warning?: string;
}

/** The page has a single dialog, so that it stays open even if the button that opened it disappears. */
export function ConfirmDialog() {
  const dialog = useRef<HTMLDialogElement>(null);
  const [{action, busy, error, warning}, setState] = useState<DialogState>({});
  useEffect(() => addEventListener("action", event => setState({action: (event as CustomEvent).detail})), []);
  useEffect(() => dialog.current?.showModal(), [action]);
  const close = () => dialog.current?.close();
  const showResult = (result: unknown) => {
    const fields = (result ?? {}) as {warning?: unknown; notice?: unknown};
    const warning = [fields.warning, fields.notice].filter(text => typeof text === "string").join(" ");
    if (warning) setState({action, warning});
    else close();
  };
  return (
    action && (
      <dialog ref={dialog} onClose={() => setState({})} aria-labelledby="action">
        <form
          onSubmit={event => {
            event.preventDefault();
            setState({action, busy: true});
            const form = new FormData(event.currentTarget);
            action
              .run(String(form.get("input") ?? "").trim(), form.has("option"), String(form.get("choice") ?? ""))
              .then(showResult, failure => setState({action, error: failure.message}))
              .then(refresh);
          }}
        >
          <h2 id="action">{action.title}</h2>
          {warning ? (
            <p role="alert" class="note warn">
              {warning}
            </p>
          ) : (
            <p>{action.description}</p>
          )}
          {action.field && !warning && (
            <label>
              {action.field.label}
              <input
                name="input"
                type={action.field.type as "text"}
                required={action.field.required}
                autocomplete="off"
              />
            </label>
          )}
          {action.choice && !warning && (
            <label>
              {action.choice.label}
              <select name="choice">
                {Object.entries(action.choice.options).map(([label, value]) => (
                  <option value={value}>{label}</option>
                ))}
              </select>
            </label>
          )}
          {action.option && !warning && (
            <label class="option">
              <input name="option" type="checkbox" />
              {action.option}
            </label>
          )}
          {error && (
            <p role="alert" class="bad">
              {error}
            </p>
          )}
          <p class="row">
            {!warning && (
              <button type="submit" class="primary" disabled={busy}>
                {busy ? "Please wait…" : action.title}
              </button>
            )}
            <button type="button" onClick={close}>
              {warning ? "Close" : "Cancel"}
            </button>
          </p>
        </form>
      </dialog>
    )
  );
}

interface TabsProps {
  label: string;
  tabs: ComponentChildren[];
  selected: number;
  onSelect: (index: number) => void;
}

export const Tabs = ({label, tabs, selected, onSelect}: TabsProps) => (
  // biome-ignore lint/a11y/useSemanticElements: These buttons switch views; they are not the fields of a form.
  <div class="tabs" role="group" aria-label={label}>
    {tabs.map((tab, index) => (
      <button type="button" aria-pressed={index === selected} onClick={() => onSelect(index)}>
        {tab}
      </button>
    ))}
  </div>
);
