# An application with an Incumbent sidecar. Use the same file on every host. The leader delivers webhooks to the
# application on its own host. If that application fails, another host takes over.
#
# PostgreSQL and Redis are not included; they can run on this host or elsewhere. Requires Linux (network_mode: host).
#
#   export INCUMBENT_DATABASE_URL=... INCUMBENT_DATABASE_PASSWORD=... INCUMBENT_REDIS_HOSTS=...
#   docker compose -f examples/compose.yaml up        (or podman-compose)
#   curl localhost:8080/signals -H 'Idempotency-Key: order-17' -d '{"side": "buy"}'
name: webhooks

services:
  application:
    image: ${APPLICATION_IMAGE:-docker.io/library/python:3.15-slim}
    command: [python3, /examples/webhooks.py, "${APPLICATION_PORT:-3000}"]
    volumes: ["./:/examples:ro"]
    network_mode: host
    # Python ignores SIGTERM when it runs as PID 1 in a container.
    stop_signal: SIGINT
    restart: unless-stopped

  incumbent:
    image: ${IMAGE:-incumbent:jvm} # Built by "make image".
    environment:
      INCUMBENT_DATABASE_URL: ${INCUMBENT_DATABASE_URL:?export it; see docs/operations/installation.md}
      INCUMBENT_DATABASE_PASSWORD: ${INCUMBENT_DATABASE_PASSWORD:?export it; see docs/operations/installation.md}
      INCUMBENT_REDIS_HOSTS: ${INCUMBENT_REDIS_HOSTS:?export it; see docs/operations/installation.md}
      # Each service needs its own name. Keep the name of a running group, because a new one elects a second leader.
      INCUMBENT_ELECTION_GROUP: ${INCUMBENT_ELECTION_GROUP:-webhooks}
      INCUMBENT_DISPATCH_URL: http://localhost:${APPLICATION_PORT:-3000}/
      # An instance is eligible for election only while its application is healthy.
      INCUMBENT_APPLICATION_HEALTH_URL: http://localhost:${APPLICATION_PORT:-3000}/
      # For testing only: webhooks are not authenticated, so the instance listens only on the loopback interface.
      INCUMBENT_SIGNALS_AUTHENTICATION: none
      QUARKUS_HTTP_HOST: 127.0.0.1
      QUARKUS_HTTP_PORT: ${QUARKUS_HTTP_PORT:-8080}
      QUARKUS_MANAGEMENT_HOST: 127.0.0.1
      QUARKUS_MANAGEMENT_PORT: ${QUARKUS_MANAGEMENT_PORT:-9000}
    network_mode: host
    mem_limit: 384m
    # Compose stops Incumbent before the application, so that in-flight deliveries can finish.
    depends_on: [application]
    stop_grace_period: 25s
    restart: unless-stopped
