FROM scratch
COPY application /application
COPY --chown=2000 state /state
USER 2000
ENTRYPOINT ["/application"]
ARG VERSION
ENV APPLICATION_VERSION=$VERSION
