FROM scratch
COPY . /
USER 1000
ENV PATH=/usr/local/bin HOME=/data PORT=3000
ENTRYPOINT ["node", "/app/node_modules/node-red/red.js", "--userDir", "/data", "/app/flows.json"]
