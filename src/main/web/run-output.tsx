// biome-ignore-all lint/a11y/noNoninteractiveTabindex: Keyboard users must be able to focus a scrollable <pre>.
import {useLayoutEffect, useRef} from "preact/hooks";
import {type Run, type RunOutput, usePolled} from "./api";
import {Result} from "./results";
import {SignInHint} from "./sign-in";
import {formatTime, pluralize} from "./text";

function Text({output, omittedBytes}: RunOutput) {
  const text = useRef<HTMLPreElement>(null);
  // The cause of a failure is usually in the last lines.
  useLayoutEffect(() => text.current?.scrollTo(0, text.current.scrollHeight), [output]);
  if (output === null) return <p class="dim">The output of this run is no longer stored.</p>;
  if (output === "") return <p class="dim">The job printed nothing.</p>;
  return (
    <>
      {omittedBytes > 0 && <p class="dim">The start of the output is omitted ({pluralize(omittedBytes, "byte")}).</p>}
      <pre ref={text} tabIndex={0}>
        {output}
      </pre>
    </>
  );
}

/** Shows the output of a run in a dialog, which stays open when newer runs push its row off the page. */
export function OutputDialog({run, path, onClose}: {run: Run; path: string; onClose: () => void}) {
  const dialog = useRef<HTMLDialogElement>(null);
  const {value, error, failure} = usePolled<RunOutput>(path, 15_000);
  useLayoutEffect(() => dialog.current?.showModal(), []);

  function content() {
    if (failure === "unauthenticated")
      return <SignInHint>Reading the output requires a viewer or operator token.</SignInHint>;
    return value ? <Text {...value} /> : <p role="status">{error ?? "Loading…"}</p>;
  }

  return (
    <dialog ref={dialog} class="output" onClose={onClose} aria-labelledby="output">
      <div class="row spread">
        <h2 id="output">Output of {run.job}</h2>
        <button type="button" onClick={() => dialog.current?.close()}>
          Close
        </button>
      </div>
      <p>
        <Result run={run} />
      </p>
      <p class="dim">
        Due at {formatTime(run.dueAt)}, run on {run.hostname} in term {run.term}
      </p>
      {content()}
    </dialog>
  );
}
