// A delivery target that uses Node's HTTP server. TargetServer.java describes its responses.
const fs = require("node:fs");
const http = require("node:http");

const [port, journal, maxRequests, idleMillis] = process.argv.slice(2);

function record(request, status) {
  const {"idempotency-key": key, "incumbent-attempt": attempt} = request.headers;
  fs.appendFileSync(journal, `${key} ${attempt} ${status} ${request.socket.remotePort}\n`);
}

function respond(request, response, status) {
  const headers = {};
  if (status === 429 || status === 503) headers["Retry-After"] = "600";
  if (status >= 300 && status < 400) headers.Location = "/elsewhere";
  record(request, status);
  response.writeHead(status, headers).end(status === 204 ? undefined : "done");
}

function sendPartialResponse(request, response) {
  response.writeHead(200, {"Content-Length": 1000});
  response.write("the first.", () => record(request, 0));
}

function handle(request, response, kind) {
  const respondAfter = millis => setTimeout(() => respond(request, response, 200), millis);
  if (request.url === "/elsewhere" || kind === "") respond(request, response, 200);
  else if (kind === "work") respondAfter(20);
  else if (kind === "too-late") respondAfter(4000);
  else if (kind === "late") {
    response.writeProcessing();
    response.writeEarlyHints({link: "</style.css>; rel=preload"});
    respondAfter(150);
  } else if (kind === "half" && request.headers["incumbent-attempt"] === "1") sendPartialResponse(request, response);
  else respond(request, response, kind === "half" ? 200 : Number(kind.slice(1)));
}

const server = http.createServer((request, response) => {
  const chunks = [];
  request.on("data", chunk => chunks.push(chunk));
  request.on("end", () => handle(request, response, JSON.parse(Buffer.concat(chunks)).kind ?? ""));
});
server.maxRequestsPerSocket = Number(maxRequests);
// Node adds one second to keepAliveTimeout, so short idle timeouts use a timer instead.
server.keepAliveTimeout = 60000;
if (idleMillis !== "0") {
  // closeIdleConnections() would also close new connections, whose first request has yet to arrive.
  const timers = new WeakMap();
  server.on("request", ({socket}, response) => {
    clearTimeout(timers.get(socket));
    response.on("finish", () => {
      const timer = setTimeout(() => socket.destroy(), Number(idleMillis));
      timers.set(socket, timer);
    });
  });
}
server.listen(Number(port), "127.0.0.1");
