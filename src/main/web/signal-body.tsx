// biome-ignore-all lint/a11y/noNoninteractiveTabindex: Keyboard users must be able to focus a scrollable <pre>.
import {useEffect, useState} from "preact/hooks";
import {requestBytes, type SignalDetails} from "./api";
import {formatNumber, pluralize} from "./text";

const MAX_DISPLAYED_BYTES = 200_000;
/** Every sequence of bytes is valid in this encoding. */
const FALLBACK_ENCODING = "windows-1252";

interface Body {
  text: string;
  encoding: string;
  size: number;
  downloadUrl: string;
}

function decode(bytes: ArrayBuffer, encodings: string[]): Pick<Body, "text" | "encoding"> {
  const [encoding = FALLBACK_ENCODING, ...alternatives] = encodings;
  try {
    // In streaming mode, a character that is cut off at the limit is not an error.
    const stream = bytes.byteLength > MAX_DISPLAYED_BYTES;
    const text = new TextDecoder(encoding, {fatal: true}).decode(bytes.slice(0, MAX_DISPLAYED_BYTES), {stream});
    return {text, encoding};
  } catch {
    return decode(bytes, alternatives);
  }
}

/** Shows a body exactly as it was sent, and offers its bytes as a download. */
export function SignalBody({signal: {id, contentType}}: {signal: SignalDetails}) {
  const [body, setBody] = useState<Body>();
  const [error, setError] = useState("");
  useEffect(() => {
    if (error) return;
    const charset = contentType?.match(/charset="?([\w-]+)/i)?.[1] ?? FALLBACK_ENCODING;
    const loading = requestBytes(`signals/${id}/body`).then(
      bytes => {
        const downloadUrl = URL.createObjectURL(new Blob([bytes], {type: "application/octet-stream"}));
        setBody({...decode(bytes, ["UTF-8", charset]), size: bytes.byteLength, downloadUrl});
        return downloadUrl;
      },
      failure => setError(failure.message),
    );
    return () => void loading.then(url => url && URL.revokeObjectURL(url));
  }, [id, error]);

  if (error)
    return (
      <p class="row">
        {error}
        <button type="button" onClick={() => setError("")}>
          Reload
        </button>
      </p>
    );
  if (!body) return <p class="dim">Loading…</p>;
  return (
    <>
      <pre tabIndex={0}>{body.text}</pre>
      <p class="dim">
        {pluralize(body.size, "byte")}, shown as {body.encoding}.{" "}
        {body.size > MAX_DISPLAYED_BYTES && `Only the first ${formatNumber(MAX_DISPLAYED_BYTES)} bytes are shown. `}
        <a href={body.downloadUrl} download={`${id}.${contentType?.includes("json") ? "json" : "bin"}`}>
          Download
        </a>
      </p>
    </>
  );
}
