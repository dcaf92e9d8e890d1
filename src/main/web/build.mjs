// Bundles each page into a single file, so that it works under any path prefix, and renders the runbooks that they link
// to. The Content Security Policy allows inline scripts and styles by their hashes.
import {createHash} from "node:crypto";
import {existsSync, readdirSync, readFileSync, writeFileSync} from "node:fs";
import {build} from "esbuild";
import {Marked} from "marked";

const OUTPUT_DIRECTORY = "../resources/META-INF";
const RUNBOOKS_FILE = "../../../docs/runbooks.md";
const LICENSES_FILE = "../licenses/web-ui.txt";

const {outputFiles, metafile} = await build({
  entryPoints: ["page.tsx", "page.css", "groups.tsx", "groups.css", "runbooks.css"],
  bundle: true,
  minify: true,
  write: false,
  outdir: "out",
  target: "es2022",
  charset: "utf8",
  legalComments: "none",
  metafile: true,
});
const readBundle = name =>
  outputFiles
    .find(file => file.path.endsWith(name))
    .text.trim()
    .replaceAll("</script", "<\\/script");
const hash = content => `'sha256-${createHash("sha256").update(content).digest("base64")}'`;

// Rewriting an unchanged file would make the next build recompile the application.
function writeIfChanged(file, content) {
  if (!existsSync(file) || readFileSync(file, "utf8") !== content) writeFileSync(file, content);
}

function writePage(name, title, style, directives, body) {
  const policy = [
    "default-src 'none'",
    "img-src data:",
    `style-src ${hash(style)}`,
    "base-uri 'none'",
    "form-action 'none'",
    ...directives,
  ].join("; ");
  const page = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width">
<meta name="color-scheme" content="light dark">
<link rel="icon" href="data:,">
<title>${title}</title>
<style>${style}</style>
</head>
<body>${body}</body>
</html>
`;
  writeIfChanged(`${OUTPUT_DIRECTORY}/${name}`, page);
}

// An instance serves page.html, and the observer serves groups.html.
for (const name of ["page", "groups"]) {
  const script = readBundle(`${name}.js`);
  writePage(
    `${name}.html`,
    "Incumbent",
    readBundle(`${name}.css`),
    ["connect-src 'self'", `script-src ${hash(script)}`],
    `<script type="module">${script}</script>`,
  );
}

const markdown = new Marked({
  renderer: {
    // Use the same anchors as GitHub, because the alerting rules and GET /status refer to them.
    heading({tokens, depth, text}) {
      const id = text
        .toLowerCase()
        .replace(/[^\w -]/g, "")
        .replaceAll(" ", "-");
      return `<h${depth} id="${id}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
    },
    // An instance does not serve the rest of the manual, so a link to another page is replaced with its file name.
    link({tokens, href}) {
      const isOtherPage = !/^(#|https?:)/.test(href);
      return isOtherPage && `${this.parser.parseInline(tokens)} (<code>docs/${href.replace(/#.*/, "")}</code>)`;
    },
  },
});
writePage(
  "runbooks.html",
  "Runbooks | Incumbent",
  readBundle("runbooks.css"),
  [],
  `<main>\n${markdown.parse(readFileSync(RUNBOOKS_FILE, "utf8"))}</main>`,
);

// The licenses of the bundled packages become part of the third-party notices.
function readLicenses(directory) {
  const {name, version} = JSON.parse(readFileSync(`${directory}/package.json`, "utf8"));
  const files = readdirSync(directory).filter(file => /^(licen[sc]e|notice|copying)/i.test(file));
  if (files.length === 0) throw new Error(`The bundled package ${name} has no license file.`);
  const texts = files.sort().map(file => readFileSync(`${directory}/${file}`, "utf8").trim());
  return `--- ${name} ${version} ---\n\n${texts.join("\n\n")}\n`;
}
const packageDirectories = Object.values(metafile.outputs)
  .flatMap(output => Object.keys(output.inputs))
  .flatMap(file => file.match(/.*node_modules\/(?:@[^/]+\/)?[^/]+/) ?? []);
writeIfChanged(LICENSES_FILE, [...new Set(packageDirectories)].sort().map(readLicenses).join("\n"));
