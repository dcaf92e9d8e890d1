// The clients of ProxyStepDownTest. On SIGTERM, they print a summary and exit with 1 if a short request has failed.
const http = require("node:http");
const {text} = require("node:stream/consumers");
const {io} = require("socket.io-client");

const RATE = 150;
const RECONNECT_MILLIS = 100;
const url = `http://127.0.0.1:${process.argv[2]}`;

// The term of each long-lived request, or 0 while it is not open.
const terms = {poll: 0, watch: 0, download: 0};

function report(name, term) {
  terms[name] = term;
  console.log(`poll=${terms.poll} watch=${terms.watch} download=${terms.download}`);
}

function keepOpen(name) {
  http
    .get(`${url}/${name}`, response => response.once("data", () => report(name, response.headers.term ?? 0)))
    .on("error", () => {})
    .on("close", () => {
      report(name, 0);
      setTimeout(keepOpen, RECONNECT_MILLIS, name);
    });
}

keepOpen("watch");
keepOpen("download");
io(url, {transports: ["polling"]})
  .on("term", term => report("poll", term))
  .on("disconnect", () => report("poll", 0));

// This agent never retries or queues a request.
const agent = new http.Agent({keepAlive: true});
const failures = {};

// Returns the latency, measured from the time at which the request was due.
async function send(id, due) {
  const [method, path, body] = id % 2 ? ["POST", "/items", `{"id":"${id}"}`] : ["GET", `/items/${id}`];
  const options = {agent, method, headers: {"Content-Type": "application/json"}, signal: AbortSignal.timeout(60000)};
  try {
    const response = await new Promise((resolve, reject) => {
      const request = http.request(url + path, options, resolve);
      request.on("error", reject).end(body);
    });
    const result = `${response.statusCode} ${await text(response)}`;
    if (result !== `200 ${id}`) throw new Error(result);
  } catch (error) {
    failures[error.message] = (failures[error.message] ?? 0) + 1;
  }
  return Math.round(performance.now() - due);
}

const requests = [];
const start = performance.now();
const nextDue = () => start + (requests.length * 1000) / RATE;
const timer = setInterval(() => {
  while (nextDue() <= performance.now()) requests.push(send(requests.length, nextDue()));
}, 5);

process.once("SIGTERM", async () => {
  clearInterval(timer);
  const latencies = (await Promise.all(requests)).sort((a, b) => a - b);
  const failed = Object.values(failures).reduce((sum, count) => sum + count, 0);
  const latency = `p99 ${latencies[Math.floor(latencies.length * 0.99)]} ms, maximum ${latencies.at(-1)} ms`;
  const causes = failed ? ` ${JSON.stringify(failures)}` : "";
  console.log(`Short requests: ${requests.length} sent, ${failed} failed, ${latency}${causes}`);
  process.exit(failed ? 1 : 0);
});
