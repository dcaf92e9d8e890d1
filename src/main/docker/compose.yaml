# A local evaluation setup: four instances behind an HAProxy that routes to the leader. Do not use it in production.
# Anyone who can reach the port can see the status and send, read and claim signals, the stores have no replicas, and
# the password is public.
#   docker compose -f src/main/docker/compose.yaml up -d        (or podman-compose)
#   curl localhost:8080/leadership
#   curl localhost:8080/signals -H 'Idempotency-Key: order-17' -d '{"side": "buy"}'
#   curl localhost:8080/signals
# Override the images and the proxy port with these variables: IMAGE, POSTGRES_IMAGE, REDIS_IMAGE, HAPROXY_IMAGE, PORT.
name: incumbent

x-database: &database
  INCUMBENT_DATABASE_URL: jdbc:postgresql://postgres:5432/incumbent
  INCUMBENT_DATABASE_USERNAME: incumbent
  INCUMBENT_DATABASE_PASSWORD: ${TRIAL_PASSWORD:-only-for-trying}

# Shared by all Incumbent containers. They write no files and need no privileges.
x-program: &program
  image: ${IMAGE:-incumbent:jvm}
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # The minimum for the JVM image under load. The native image needs 128m and uses half of it for the heap.
  mem_limit: ${MEMORY:-384m}

x-instance: &instance
  <<: *program
  environment:
    <<: *database
    INCUMBENT_ELECTION_GROUP: trial
    INCUMBENT_REDIS_HOSTS: redis://redis:6379
    # Authentication is disabled for evaluation only. In production, use `bearer` or `standard-webhooks`.
    INCUMBENT_SIGNALS_AUTHENTICATION: none
    # Requests through HAProxy are remote. Without this setting, the web UI would ask for a viewer token.
    INCUMBENT_DISPATCH_AUTHENTICATION: none
    # Only db-init migrates the schema. The instances just verify that it is up to date.
    INCUMBENT_SCHEMA_MODE: external
  depends_on:
    db-init:
      condition: service_completed_successfully
    redis:
      condition: service_healthy
  # Before it steps down, the leader waits up to 5 s for a standby, 5 s for deliveries and 2 s for fenced transactions.
  stop_grace_period: 25s
  restart: unless-stopped

services:
  postgres:
    image: ${POSTGRES_IMAGE:-docker.io/library/postgres:18}
    environment:
      POSTGRES_DB: incumbent
      POSTGRES_USER: incumbent
      POSTGRES_PASSWORD: ${TRIAL_PASSWORD:-only-for-trying}
    healthcheck:
      test: ["CMD", "pg_isready", "-h", "127.0.0.1", "-U", "incumbent", "-d", "incumbent"]
      interval: 2s
      timeout: 2s
      retries: 30

  redis:
    image: ${REDIS_IMAGE:-docker.io/library/redis:8}
    # The lease must never be evicted. It needs no persistence, because PostgreSQL stores the term.
    command: ["redis-server", "--bind", "0.0.0.0", "--protected-mode", "no", "--maxmemory-policy", "noeviction", "--save", ""]
    healthcheck:
      test: ["CMD", "redis-cli", "ping"]
      interval: 2s
      timeout: 2s
      retries: 30

  db-init:
    <<: *program
    command: [migrate]
    environment:
      <<: *database
      # How long `incumbent migrate` waits for PostgreSQL to become available.
      INCUMBENT_SCHEMA_GIVE_UP_AFTER: 2m
    # This container exits when it is done and listens on no port.
    healthcheck:
      disable: true
    restart: "no"

  instance-1: *instance
  instance-2: *instance
  instance-3: *instance
  instance-4: *instance

  haproxy:
    image: ${HAPROXY_IMAGE:-docker.io/library/haproxy:3.2-alpine}
    volumes:
      - ./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro
    ports:
      - "${PORT:-127.0.0.1:8080}:8080"
    # Healthy as long as there is a leader. depends_on is not needed: HAProxy resolves each instance once it is up.
    healthcheck:
      test: ["CMD", "wget", "-q", "-O", "/dev/null", "http://127.0.0.1:8404/healthy"]
      interval: 2s
      timeout: 2s
      retries: 30
    restart: unless-stopped
