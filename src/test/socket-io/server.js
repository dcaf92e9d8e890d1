// The application of ProxyStepDownTest. Every long-lived response names the term under which it began.
const express = require("express");
const {Server} = require("socket.io");

function trickle(request, response, headers, data) {
  response.set({...headers, Term: request.get("Incumbent-Term")});
  const timer = setInterval(() => response.write(data), 200);
  response.on("close", () => clearInterval(timer));
}

// Short requests take a moment, so that some are always in progress.
function respond(response, id) {
  setTimeout(() => response.send(id), 20);
}

const app = express();
app.get("/items/:id", (request, response) => respond(response, request.params.id));
app.post("/items", express.json(), (request, response) => respond(response, request.body.id));
app.get("/watch", (request, response) => trickle(request, response, {"Content-Type": "application/x-ndjson"}, "{}\n"));
app.get("/download", (request, response) => trickle(request, response, {"Content-Length": 1e9}, Buffer.alloc(16384)));

const server = app.listen(Number(process.argv[2]), "127.0.0.1");
// A graceful stop waits for the open requests, so it is quick only if the proxy has aborted the long ones.
process.on("SIGTERM", () => server.close(() => process.exit()));
new Server(server).on("connection", socket => socket.emit("term", socket.handshake.headers["incumbent-term"]));
