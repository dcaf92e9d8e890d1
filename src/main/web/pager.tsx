export const PAGE_SIZE = 20;

type Step = [label: string, onClick: (() => void) | false];

/** Buttons that page through a list. An unavailable button stays focusable, so that the keyboard keeps its place. */
export function Pager({label, steps}: {label: string; steps: Step[]}) {
  return (
    <p class="row end">
      <span class="dim" aria-live="polite">
        {label}
      </span>
      {steps.map(([text, onClick]) => (
        <button type="button" aria-disabled={!onClick} onClick={onClick || undefined}>
          {text}
        </button>
      ))}
    </p>
  );
}
